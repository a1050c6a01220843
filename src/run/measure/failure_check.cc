// SPDX-License-Identifier: Apache-2.0
#include "measure/failure_check.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <thread>

#include "host/directories.h"
#include "host/host.h"
#include "measure/hooks/preflight.h"
#include "measure/liveness.h"
#include "measure/node_logs.h"
#include "record/secrets.h"

namespace raftperf::run {
namespace {

constexpr std::chrono::milliseconds kLookEvery{50};
constexpr std::chrono::milliseconds kPortTimeout{500};

std::chrono::milliseconds reply_timeout(const SessionContext& context) {
  return std::chrono::ceil<std::chrono::milliseconds>(std::min<load::Duration>(
      std::max(context.load.timeout, RunPlan().timeout), context.plan.faults.patience / 6));
}

/// The monitor takes a node for silent after half a second, whereas clients wait for --timeout.
bool answers_slowly(const SessionContext& context, std::size_t node) {
  const auto probes =
      cluster::make_probes(context.plan.status_protocol, {context.monitor->addresses().at(node)});
  return probes && !context.signals.stopping() && probes->front()->status(reply_timeout(context));
}

/// Logs what a look shows of a node, if the events do not have it yet.
void note_contact(int number, const judge::NodeAccount& node, const cluster::NodeView& view,
                  const SessionContext& context) {
  using Contact = cluster::NodeView::Contact;
  const auto index = static_cast<std::size_t>(number);
  const bool is_restarting = node.process == judge::NodeAccount::Process::kRestarting;
  // An answer from before the restart or the silence ends neither.
  const double since_s = std::max(is_restarting ? node.restarted_s : -judge::kOpenEnd,
                                  node.silent_since_s.value_or(-judge::kOpenEnd));
  const bool answers = view.contact == Contact::kAnswers &&
                       context.window_time(context.clock.at(view.asked)) > since_s;
  if (!is_restarting && !node.silent_since_s) {
    if (!answers && !context.monitor) {
      context.events.record(
          cluster::EventCode::kNotReachable, number,
          view.contact == Contact::kGone ? "it accepts no connection" : "it does not reply");
    }
  } else if (answers) {
    context.events.record(cluster::EventCode::kReachable, number, "responds again");
  } else if (context.monitor && view.contact == Contact::kSilent &&
             answers_slowly(context, index)) {
    context.events.record(cluster::EventCode::kReachable, number, "responds, but slowly");
  }
}

/// Class `memory` keeps its logs there, and Aeron its buffers in every class.
bool is_shared_memory_full() {
  constexpr std::uintmax_t kFreeMin = std::uintmax_t{16} << 20U;
  std::error_code error;
  const std::filesystem::space_info space = std::filesystem::space("/dev/shm", error);
  return !error && space.capacity >= cluster::kFreeBytesMin && space.available < kFreeMin;
}

/// One view for each node. Without a monitor, it shows only whether the node replies to a read, and
/// the call blocks until each has replied or timed out.
std::vector<cluster::NodeView> look_at_nodes(const SessionContext& context) {
  using Contact = cluster::NodeView::Contact;
  if (context.monitor) {
    return context.monitor->nodes();
  }
  const cluster::Endpoints& nodes = context.load.driver.nodes;
  auto views = cluster::ClusterProbe::create(cluster::kUnreportedState, nodes)->look(kPortTimeout);
  // Without a majority, a correct node may hold a request for ever.
  if (account_of(context).is_meant_to_serve()) {
    const auto contacts = cluster::at_once(nodes.size(), [&](std::size_t i) {
      return views[i].contact == Contact::kAnswers &&
                     ignores_request(context, nodes[i], reply_timeout(context))
                 ? Contact::kSilent
                 : views[i].contact;
    });
    for (std::size_t i = 0; i < views.size(); ++i) {
      views[i].contact = contacts[i];
    }
  }
  return views;
}

}  // namespace

judge::Limits limits_of(const ClientPlan& plan) {
  // A replica shows no progress while it receives a snapshot.
  constexpr std::uint64_t kSnapshotBytesPerSecond = 5'000'000;
  // TCP and many leaders double their delay with each failed attempt, so a healed node can be left
  // alone for as long as it was away.
  load::Duration away{0};
  for (const fault::Fault& each : plan.faults.schedule) {
    const load::Duration rest = plan.load.schedule.measure - each.at;
    away = each.kind().heals ? std::max(away, std::min(rest, each.length.value_or(rest))) : away;
  }
  judge::Limits limits{.restart_s = load::seconds(plan.faults.patience)};
  limits.standstill_s +=
      load::seconds(std::chrono::ceil<std::chrono::seconds>(away) +
                    std::chrono::seconds((plan.load.state_bytes + plan.node_bytes.state) /
                                         kSnapshotBytesPerSecond));
  return limits;
}

judge::Account account_of(const SessionContext& context) {
  return judge::account_of(context.dated_events(),
                           {.nodes = context.has_cluster ? context.first_nodes() : 0,
                            .window_start = context.window_start.value_or(context.clock.now()),
                            .load_start_s = -load::seconds(context.load.schedule.warmup),
                            .were_started = context.starts_nodes});
}

void FailureCheck::note_closed_ports(const std::vector<cluster::NodeView>& views) {
  const auto& supervisors = context_.running.keepers.nodes;
  evidence_.closed.clear();
  for (int node = 0; node < std::ssize(views); ++node) {
    if (views[static_cast<std::size_t>(node)].contact == cluster::NodeView::Contact::kGone &&
        !(node < std::ssize(supervisors) && supervisors[static_cast<std::size_t>(node)])) {
      evidence_.closed.insert(node);
    }
  }
}

void FailureCheck::take_look() {
  // The account is read last, so that it has the events of what the monitor has seen.
  const std::vector<cluster::NodeView> views = look_at_nodes(context_);
  const judge::Account account = account_of(context_);
  for (std::size_t node = 0; node < std::min(views.size(), account.nodes.size()); ++node) {
    if (account.nodes[node].should_answer()) {
      note_contact(static_cast<int>(node), account.nodes[node], views[node], context_);
    }
  }
  evidence_.restarts_end_at_port = !context_.monitor;
  evidence_.look = {.at_s = context_.window_time(context_.clock.now()),
                    .can_serve = cluster::can_serve(views)};
  note_closed_ports(views);
}

void FailureCheck::note_requests(const RunResult& result, std::uint64_t leader_changes) {
  const load::Summary& summary = result.summary;
  load::Books books = summary.books;
  books.add(summary.warmup_books);
  has_served_ = has_served_ || books.ok > 0;
  // A time slice lasts until every request has ended, so a hang in it runs into the timeout. A
  // timeout below the default may be meant to cut off slow replies.
  const bool shows_hang =
      summary.turns > 0 && context_.load.timeout >= RunPlan().timeout && leader_changes == 0;
  evidence_.requests.push_back(
      {.at_s = summary.measure_s(),
       .scheduled = books.scheduled,
       .refused = summary.refused,
       .unanswered = books.dropped_total() + books.count(load::Unknown::kTimeout),
       .has_served = has_served_,
       .reply = record::server_line(without_known_credentials(context_, result.refusal.words)),
       .ignored = shows_hang ? summary.silent_timeouts : 0,
       .slots = summary.slots,
       .timeout = context_.load.timeout});
}

judge::Verdict FailureCheck::consult_judge() {
  judge::Verdict verdict = judge::verdict_of(account_of(context_), evidence_);
  for (const record::FailureRecord& failure : verdict.failures) {
    if (std::ranges::none_of(failures_, [&failure](const record::FailureRecord& other) {
          return other.code == failure.code && other.node == failure.node &&
                 other.at_s == failure.at_s;
        })) {
      failures_.push_back(failure);
    }
  }
  std::ranges::stable_sort(failures_, {}, &record::FailureRecord::at_s);
  return verdict;
}

std::string FailureCheck::caveat() {
  if (context_.monitor) {
    note_closed_ports(context_.monitor->nodes());
  }
  const judge::Account account = account_of(context_);
  const std::string caveat = judge::verdict_of(account, evidence_).caveat;
  const std::vector<int> unread = is_impaired() ? std::vector<int>() : account.survivors();
  return caveat.empty() && !unread.empty()
             ? fmt::format("node{} was not restarted after its disk had failed", unread.front())
             : caveat;
}

bool FailureCheck::is_impaired() const {
  return std::ranges::any_of(failures_, judge::impairs_cluster);
}

void FailureCheck::await_verdict() {
  const auto quiet_until = std::chrono::steady_clock::now() + kPortTimeout;
  for (bool is_announced = false;; std::this_thread::sleep_for(kLookEvery)) {
    take_look();
    if (!judge::verdict_of(account_of(context_), evidence_).waits || context_.signals.stopping()) {
      consult_judge();
      return;
    }
    if (std::chrono::steady_clock::now() >= quiet_until && !std::exchange(is_announced, true)) {
      context_.callbacks.step("waiting for the cluster to recover");
    }
  }
}

void FailureCheck::restart_nodes(const std::vector<int>& nodes) {
  using Action = cluster::NodeControl::Action;
  context_.callbacks.step(fmt::format("restarting node{}, to check what its disk holds",
                                      fmt::join(nodes, " and node")));
  const cluster::EventLog::PlannedScope planned(context_.events);
  // A node that cannot be killed or started has exited, and that is an event.
  for (const Action action : {Action::kKill, Action::kStart}) {
    for (const int node : nodes) {
      (void)context_.nodes->act(node, action);
    }
  }
  await_verdict();
}

FindingList FailureCheck::after_load(const RunResult& result, const FaultResults& faults) {
  judge::LoadEvidence& load = evidence_.load = faults.load;
  load.length_s = result.summary.measure_s();
  load.had_faults = faults.leader_changes_before_first.has_value();
  has_port_conflict_ = !judge::find_port_conflict(context_.events.events()).empty();
  if (has_port_conflict_) {
    return {{"port_taken", 1}};  // The cluster lacks that node through no fault of its own.
  }
  const bool is_overloaded =
      std::ranges::any_of(faults.steps, [](const auto& step) { return step.overloaded_s > 0; }) &&
      std::ranges::none_of(faults.steps, &record::FaultRecord::outage_open);
  if (const auto outages = result.summary.outages();
      !is_overloaded && !outages.empty() && outages.back().end >= result.summary.window.end) {
    load.no_service_since_s = context_.window_time(result.start + outages.back().start);
  }
  // Only the load says anything about nodes that have neither a supervisor nor a status.
  if (context_.has_cluster &&
      (context_.monitor || context_.running.keepers.any() || load.no_service_since_s)) {
    await_verdict();
  }
  return {};
}

FindingList FailureCheck::after_verification(const RunResult& result, std::uint64_t leader_changes,
                                             bool is_access_denied) {
  if (!is_access_denied && !evidence_.load.had_faults) {
    note_requests(result, leader_changes);
  }
  consult_judge();
  const std::size_t exits = note_full_shared_memory();
  return exits > 0 ? FindingList{{"shm_full", static_cast<double>(exits)}} : FindingList();
}

void FailureCheck::try_final_write(const load::Summary& summary, bool is_access_denied) {
  const bool is_uncertain = context_.plan.preflight && !is_access_denied && has_served_ &&
                            summary.books.rejected + summary.books.unknown_total() > 0;
  if (!(evidence_.load.had_faults || is_uncertain) || is_impaired() || has_port_conflict_ ||
      summary.interrupted || !context_.has_cluster || context_.load.workload.read_percent == 100 ||
      !account_of(context_).is_meant_to_serve()) {
    return;
  }
  if (const auto done = Preflight(context_).after_load(); !done && !context_.signals.stopping()) {
    evidence_.final_write_error = done.error();
  }
}

void FailureCheck::after_error(const Error& error, bool is_unserving) {
  const auto is_silent = [](const cluster::NodeView& view) {
    return view.contact != cluster::NodeView::Contact::kAnswers;
  };
  if (context_.has_cluster && has_served_ && context_.keeps_own_nodes() &&
      (is_unserving || std::ranges::any_of(look_at_nodes(context_), is_silent))) {
    evidence_.error_before_load = error.problem();
  }
  consult_judge();
  note_full_shared_memory();
}

void FailureCheck::note_stuck(std::vector<record::StuckReplica> stuck) {
  evidence_.stuck = std::move(stuck);
  evidence_.stuck_at_s = context_.window_time(context_.clock.now());
  consult_judge();
}

std::size_t FailureCheck::note_full_shared_memory() {
  std::size_t exits = 0;
  for (record::FailureRecord& failure : failures_) {
    if (failure.log_range && context_.plan.servers_here > 0 && is_shared_memory_full()) {
      failure.detail += ", while /dev/shm was full";
      ++exits;
    }
  }
  return exits;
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
