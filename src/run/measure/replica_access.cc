// SPDX-License-Identifier: Apache-2.0
#include "measure/replica_access.h"

#include <algorithm>
#include <random>

#include "fault/kind.h"
#include "measure/failure_check.h"
#include "measure/node_logs.h"
#include "plan/run_keys.h"
#include "wire/cpp/ledger.h"

namespace raftperf::run {
namespace {

std::chrono::milliseconds standstill_of(const ClientPlan& plan) {
  return std::chrono::ceil<std::chrono::milliseconds>(
      std::chrono::duration<double>(limits_of(plan).standstill_s));
}

}  // namespace

std::string_view why_not_verified(const SessionContext& context) {
  return context.client_lost    ? "skipped: a client process failed"
         : !context.plan.verify ? "switched off"
         : !context.has_cluster ? "there is no cluster"
         : !judge::find_port_conflict(context.events.events()).empty()
             ? "another program has taken a node's port"
             : "";
}

bool is_option_given(const ClientPlan& plan, std::string_view name) {
  return std::ranges::any_of(plan.options, [name](const record::OptionRecord& option) {
    return option.name == name && option.source != "default" && option.source != "system";
  });
}

std::uint64_t new_stream() { return wire::kStreamTag << 32U | std::random_device()(); }

Patience patience_of(const SessionContext& context, const FailureCheck& failures) {
  return {
      .standstill = standstill_of(context.plan),
      .follows_partition = fault::needs(context.plan.faults.schedule, &fault::Needs::packet_filter),
      .should_answer =
          [&context, &failures](std::size_t node) {
            // One that has failed already is not waited for again.
            const judge::Account account = account_of(context);
            return node < account.nodes.size() && account.nodes[node].should_answer() &&
                   std::ranges::none_of(failures.failures(), [node](const auto& failure) {
                     return failure.node == static_cast<int>(node) && !failure.log_range;
                   });
          },
      .are_supervised = context.running.keepers.any(),
      .is_interrupted = [&context] { return context.signals.stopping(); },
      .announce = context.callbacks.step};
}

std::size_t follow_members(const SessionContext& context, const FailureCheck& failures,
                           Verification& verification) {
  verification.set_patience(patience_of(context, failures));
  const std::size_t unnamed =
      context.members.size() - std::min(context.members.size(), context.first_nodes());
  const auto views = context.monitor ? context.monitor->nodes() : std::vector<cluster::NodeView>();
  if (context.joined == 0 && std::ranges::all_of(views, [](const auto& view) {
        return view.is_voter() && view.votes == cluster::kBothVotes;
      })) {
    return unnamed + context.first_nodes();
  }
  verification.follow(views, context.monitor->addresses());
  return unnamed + views.size() -
         static_cast<std::size_t>(std::ranges::count_if(views, &cluster::NodeView::is_removed));
}

RunPlan at_leader(const SessionContext& context, RunPlan plan) {
  if (context.monitor) {
    const int leader = context.monitor->current_leader().leader;
    plan.leader = leader < std::ssize(plan.driver.nodes) ? leader : load::kNoNode;
  }
  return plan;
}

Result<void> visit_at_leader(const SessionContext& context, const RunPlan& plan,
                             const KeyPass& pass) {
  const auto done = visit_keys(at_leader(context, plan), *context.factory, context.signals, pass);
  return done ? Result<void>()
              : Error::unavailable(without_known_credentials(context, done.error()));
}

Result<std::uint64_t> write_own_keys(const SessionContext& context, const RunPlan& plan,
                                     NumberRun keys, std::uint64_t stream) {
  const auto unknown = visit_keys(
      at_leader(context, plan), *context.factory, context.signals,
      {.first = keys.first,
       .count = keys.end - keys.first,
       .tag = stream,
       .patience = std::max<load::Duration>(standstill_of(context.plan), 2 * plan.timeout),
       .outlasts_stop = context.signals.stopping()});
  return unknown ? unknown
                 : Error::unavailable(without_known_credentials(context, unknown.error()));
}

std::function<Result<void>()> key_committer(const SessionContext& context, const RunPlan& plan) {
  return [&context, plan] {
    return visit_at_leader(context, plan, {.count = 1, .outlasts_stop = true});
  };
}

ListedCluster listed_cluster(const SessionContext& context, const cluster::StatusSource& source,
                             const RunPlan& plan) {
  auto made = cluster::make_probes(key_source(source, context.plan.protocol), plan.driver.nodes);
  CHECK(made.ok());  // The footprint has made the same.
  const auto probes = std::make_shared<cluster::Probes>(*std::move(made));
  return {.list =
              [probes](std::size_t node, std::chrono::milliseconds timeout) {
                return (*probes)[node]->applied_writes(0, timeout);
              },
          .write =
              [&context, plan](std::uint64_t number) {
                return visit_at_leader(context, plan,
                                       {.first = number, .count = 1, .outlasts_stop = true});
              },
          .nodes = probes->size(),
          .first_marker = plan.numbering.first};
}

}  // namespace raftperf::run
