// SPDX-License-Identifier: Apache-2.0
#include "measure/inquiry.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <thread>

#include "fault/kind.h"
#include "host/host.h"
#include "measure/liveness.h"
#include "measure/node_logs.h"
#include "record/secrets.h"

namespace raftperf::run {
namespace {

constexpr std::chrono::milliseconds kInquiryStep{50};
constexpr std::chrono::milliseconds kPortTimeout{500};

double in_seconds(load::Duration time) { return std::chrono::duration<double>(time).count(); }

std::chrono::milliseconds reply_timeout(const SessionState& state) {
  return std::chrono::ceil<std::chrono::milliseconds>(std::min<load::Duration>(
      std::max(state.load.timeout, RunPlan().timeout), state.plan.faults.patience / 6));
}

/// The monitor takes a node for silent after half a second, whereas clients wait for --timeout.
bool answers_slowly(const SessionState& state, std::size_t node) {
  const auto probes =
      cluster::make_probes(state.plan.status_protocol, {state.monitor->addresses().at(node)});
  return probes && !state.signals.stopping() && probes->front()->status(reply_timeout(state));
}

/// Logs what a look shows of a node, if the events do not have it yet.
void note_contact(int number, const judge::NodeAccount& node, const cluster::NodeView& view,
                  SessionState& state) {
  using Contact = cluster::NodeView::Contact;
  const auto index = static_cast<std::size_t>(number);
  const bool is_restarting = node.process == judge::NodeAccount::Process::kRestarting;
  // An answer from before the restart or the silence ends neither.
  const double since_s = std::max(is_restarting ? node.restarted_s : -judge::kOpenEnd,
                                  node.silent_since_s.value_or(-judge::kOpenEnd));
  const bool answers =
      view.contact == Contact::kAnswers && state.window_time(state.clock.at(view.asked)) > since_s;
  if (!is_restarting && !node.silent_since_s) {
    if (!answers && !state.monitor) {
      state.events.record(
          cluster::EventCode::kNotReachable, number,
          view.contact == Contact::kGone ? "it accepts no connection" : "it does not reply");
    }
  } else if (answers) {
    state.events.record(cluster::EventCode::kReachable, number, "responds again");
  } else if (state.monitor && view.contact == Contact::kSilent && answers_slowly(state, index)) {
    state.events.record(cluster::EventCode::kReachable, number, "responds, but slowly");
  }
}

void note_closed_ports(const std::vector<cluster::NodeView>& views, SessionState& state) {
  state.evidence.closed.clear();
  for (int node = 0; node < std::ssize(views); ++node) {
    if (views[static_cast<std::size_t>(node)].contact == cluster::NodeView::Contact::kGone &&
        !state.has_supervisor(node)) {
      state.evidence.closed.insert(node);
    }
  }
}

void take_look(SessionState& state) {
  // The account is read last, so that it has the events of what the monitor has seen.
  const std::vector<cluster::NodeView> views = look_at_nodes(state);
  const judge::Account account = account_of(state);
  for (std::size_t node = 0; node < std::min(views.size(), account.nodes.size()); ++node) {
    if (account.nodes[node].should_answer()) {
      note_contact(static_cast<int>(node), account.nodes[node], views[node], state);
    }
  }
  state.evidence.restarts_end_at_port = !state.monitor;
  state.evidence.look = {.at_s = state.window_time(state.clock.now()),
                         .can_serve = cluster::can_serve(views)};
  note_closed_ports(views, state);
}

}  // namespace

judge::Limits limits_of(const Plan& plan) {
  // A replica shows no progress while it receives a snapshot.
  constexpr std::uint64_t kSnapshotBytesPerSecond = 5'000'000;
  // TCP and many leaders double their delay with each failed attempt, so a healed node can be left
  // alone for as long as it was away.
  load::Duration away{0};
  for (const fault::Fault& each : plan.faults.schedule) {
    const load::Duration rest = plan.load.schedule.measure - each.at;
    away = each.kind().heals ? std::max(away, std::min(rest, each.length.value_or(rest))) : away;
  }
  judge::Limits limits{.restart_s = in_seconds(plan.faults.patience)};
  limits.standstill_s +=
      in_seconds(std::chrono::ceil<std::chrono::seconds>(away) +
                 std::chrono::seconds(plan.load.state_bytes / kSnapshotBytesPerSecond));
  return limits;
}

judge::Account account_of(const SessionState& state) {
  return judge::account_of(state.dated_events(),
                           {.nodes = state.has_cluster ? state.first_nodes() : 0,
                            .window_start = state.window_start.value_or(state.clock.now()),
                            .load_start_s = -in_seconds(state.load.schedule.warmup),
                            .were_started = state.plan.starts_nodes});
}

void note_requests(const RunResult& result, SessionState& state) {
  const load::Summary& summary = result.summary;
  load::Books books = summary.books;
  books.add(summary.warmup_books);
  state.has_served = state.has_served || books.ok > 0;
  // A turn lasts until every request has ended, so a hang in it runs into the timeout. A timeout
  // below the default may be meant to cut off slow replies.
  const bool shows_hang = summary.turns > 0 && state.load.timeout >= RunPlan().timeout &&
                          state.record.cluster.leader_changes == 0;
  state.evidence.requests.push_back(
      {.at_s = summary.measure_s(),
       .scheduled = books.scheduled,
       .refused = summary.refused,
       .unanswered = books.dropped_total() + books.count(load::Unknown::kTimeout),
       .has_served = state.has_served,
       .reply = record::server_line(without_known_credentials(state, result.refusal.words)),
       .ignored = shows_hang ? summary.silent_timeouts : 0,
       .slots = summary.slots,
       .timeout = state.load.timeout});
}

std::vector<cluster::NodeView> look_at_nodes(const SessionState& state) {
  using Contact = cluster::NodeView::Contact;
  if (state.monitor) {
    return state.monitor->nodes();
  }
  const cluster::Endpoints& nodes = state.load.driver.nodes;
  auto views = cluster::ClusterProbe::create(cluster::kUntoldState, nodes)->look(kPortTimeout);
  // Without a majority, a correct node may hold a request for ever.
  if (account_of(state).is_meant_to_serve()) {
    const auto contacts = cluster::at_once(nodes.size(), [&](std::size_t i) {
      return views[i].contact == Contact::kAnswers &&
                     ignores_request(state, nodes[i], reply_timeout(state))
                 ? Contact::kSilent
                 : views[i].contact;
    });
    for (std::size_t i = 0; i < views.size(); ++i) {
      views[i].contact = contacts[i];
    }
  }
  return views;
}

judge::Verdict consult_judge(SessionState& state) {
  judge::Verdict verdict = judge::verdict_of(account_of(state), state.evidence);
  auto& kept = state.record.failures;
  for (const record::FailureRecord& failure : verdict.failures) {
    if (std::ranges::none_of(kept, [&failure](const record::FailureRecord& other) {
          return other.code == failure.code && other.node == failure.node &&
                 other.at_s == failure.at_s;
        })) {
      kept.push_back(failure);
    }
  }
  std::ranges::stable_sort(kept, {}, &record::FailureRecord::at_s);
  return verdict;
}

std::string doubt_of(SessionState& state) {
  if (state.monitor) {
    note_closed_ports(state.monitor->nodes(), state);
  }
  const judge::Account account = account_of(state);
  const std::string doubt = judge::verdict_of(account, state.evidence).doubt;
  const std::vector<int> unread =
      is_impaired(state.record) ? std::vector<int>() : account.survivors();
  return doubt.empty() && !unread.empty()
             ? fmt::format("node{} was not restarted after its disk had failed", unread.front())
             : doubt;
}

bool is_impaired(const record::RunRecord& record) {
  return std::ranges::any_of(record.failures, judge::impairs_cluster);
}

void await_verdict(SessionState& state) {
  const auto quiet_until = std::chrono::steady_clock::now() + kPortTimeout;
  for (bool is_announced = false;; std::this_thread::sleep_for(kInquiryStep)) {
    take_look(state);
    if (!judge::verdict_of(account_of(state), state.evidence).waits || state.signals.stopping()) {
      consult_judge(state);
      return;
    }
    if (std::chrono::steady_clock::now() >= quiet_until && !std::exchange(is_announced, true)) {
      state.callbacks.step("waiting for the cluster to recover");
    }
  }
}

void restart_nodes(const std::vector<int>& nodes, SessionState& state) {
  using Action = cluster::NodeControl::Action;
  state.callbacks.step(fmt::format("restarting node{}, to check what its disk holds",
                                   fmt::join(nodes, " and node")));
  const cluster::EventLog::PlannedScope planned(state.events);
  // A node that cannot be killed or started has exited, and that is an event.
  for (const Action action : {Action::kKill, Action::kStart}) {
    for (const int node : nodes) {
      (void)state.nodes.value().act(node, action);
    }
  }
  await_verdict(state);
}

void note_excused(const judge::Verdict& verdict, record::RunRecord& record) {
  std::vector<record::EventRecord>& events = record.cluster.events;
  for (const record::FailureRecord& excused : verdict.excused) {
    if (!judge::impairs_cluster(excused)) {
      events.push_back({.at_s = excused.at_s,
                        .node = excused.node,
                        .code = "slow_stop",
                        .detail = excused.detail});
      continue;
    }
    if (excused.code == "damage_refused") {
      events.push_back({.at_s = excused.at_s,
                        .node = excused.node,
                        .code = excused.code,
                        .detail = excused.detail});
    }
    for (record::EventRecord& event : events) {
      event.planned = event.planned || (event.node == excused.node && event.at_s == excused.at_s);
    }
  }
}

}  // namespace raftperf::run
