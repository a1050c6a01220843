// SPDX-License-Identifier: Apache-2.0
#include "measure/replica_access.h"

#include <algorithm>
#include <random>

#include "fault/kind.h"
#include "measure/inquiry.h"
#include "measure/node_logs.h"
#include "plan/run_keys.h"
#include "wire/cpp/ledger.h"

namespace raftperf::run {

std::string_view why_not_verified(const SessionState& state) {
  return state.client_lost    ? "skipped: a client process failed"
         : !state.plan.verify ? "switched off"
         : !state.has_cluster ? "there is no cluster"
         : !judge::find_port_conflict(state.events.events()).empty()
             ? "another program has taken a node's port"
             : "";
}

bool is_option_given(const Plan& plan, std::string_view name) {
  return std::ranges::any_of(plan.options, [name](const record::OptionRecord& option) {
    return option.name == name && option.source != "default" && option.source != "system";
  });
}

std::uint64_t new_stream() { return wire::kStreamTag << 32U | std::random_device()(); }

Patience patience_of(SessionState& state) {
  const std::chrono::duration<double> standstill{state.evidence.limits.standstill_s};
  return {
      .standstill = std::chrono::ceil<std::chrono::milliseconds>(standstill),
      .follows_partition = fault::needs(state.plan.faults.schedule, &fault::Needs::packet_filter),
      .should_answer =
          [&state](std::size_t node) {
            // One that has failed already is not waited for again.
            const judge::Account account = account_of(state);
            return node < account.nodes.size() && account.nodes[node].should_answer() &&
                   std::ranges::none_of(state.record.failures, [node](const auto& failure) {
                     return failure.node == static_cast<int>(node) && !failure.log_range;
                   });
          },
      .are_supervised = state.running.keepers.any(),
      .is_interrupted = [&state] { return state.signals.stopping(); },
      .announce = state.callbacks.step};
}

std::size_t follow_members(SessionState& state, Verification& verification) {
  verification.set_patience(patience_of(state));
  const std::size_t unnamed =
      state.members.size() - std::min(state.members.size(), state.first_nodes());
  const auto views = state.monitor ? state.monitor->nodes() : std::vector<cluster::NodeView>();
  if (state.record.cluster.joined.empty() && std::ranges::all_of(views, [](const auto& view) {
        return view.is_voter() && view.votes == cluster::kBothVotes;
      })) {
    return unnamed + state.first_nodes();
  }
  verification.follow(views, state.monitor->addresses());
  return unnamed + views.size() -
         static_cast<std::size_t>(std::ranges::count_if(views, &cluster::NodeView::is_removed));
}

void note_stuck(std::vector<record::StuckReplica> stuck, SessionState& state) {
  state.evidence.stuck = std::move(stuck);
  state.evidence.stuck_at_s = state.window_time(state.clock.now());
  consult_judge(state);
}

RunPlan at_leader(const SessionState& state, RunPlan plan) {
  if (state.monitor) {
    const int leader = state.monitor->current_leader().leader;
    plan.leader = leader < std::ssize(plan.driver.nodes) ? leader : load::kNoNode;
  }
  return plan;
}

Result<void> visit_at_leader(const SessionState& state, const RunPlan& plan, const KeyPass& pass) {
  const auto done = visit_keys(at_leader(state, plan), *state.factory, state.signals, pass);
  return done ? Result<void>() : Error{without_known_credentials(state, done.error())};
}

Result<std::uint64_t> write_own_keys(SessionState& state, const RunPlan& plan, NumberRun keys,
                                     std::uint64_t stream) {
  const auto unknown = visit_keys(
      at_leader(state, plan), *state.factory, state.signals,
      {.first = keys.first,
       .count = keys.end - keys.first,
       .tag = stream,
       .patience = std::max<load::Duration>(patience_of(state).standstill, 2 * plan.timeout),
       .outlasts_stop = state.signals.stopping()});
  return unknown ? unknown : Error{without_known_credentials(state, unknown.error())};
}

std::function<Result<void>()> key_committer(const SessionState& state, const RunPlan& plan) {
  return
      [&state, plan] { return visit_at_leader(state, plan, {.count = 1, .outlasts_stop = true}); };
}

ListedCluster listed_cluster(const SessionState& state, const cluster::StatusSource& source,
                             const RunPlan& plan) {
  auto made = cluster::make_probes(key_source(source, state.plan.protocol), plan.driver.nodes);
  CHECK(made.ok());  // The footprint has made the same.
  const auto probes = std::make_shared<cluster::Probes>(*std::move(made));
  return {.list =
              [probes](std::size_t node, std::chrono::milliseconds timeout) {
                return (*probes)[node]->applied_writes(0, timeout);
              },
          .write =
              [&state, plan](std::uint64_t number) {
                return visit_at_leader(state, plan,
                                       {.first = number, .count = 1, .outlasts_stop = true});
              },
          .nodes = probes->size(),
          .first_marker = plan.numbering.first};
}

}  // namespace raftperf::run
