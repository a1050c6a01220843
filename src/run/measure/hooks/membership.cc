// SPDX-License-Identifier: Apache-2.0
#include "measure/hooks/membership.h"

#include <algorithm>

#include "cluster/member_lists.h"
#include "drivers/protocol.h"
#include "fault/kind.h"

namespace raftperf::run {
namespace {

// With faults, this interval bounds the error of the times of a replacement.
constexpr std::chrono::milliseconds kListEveryWithFaults{50};
constexpr std::chrono::milliseconds kListEvery{500};

bool changes_members(const ClientPlan& plan) {
  return fault::needs(plan.faults.schedule, &fault::Needs::membership);
}

}  // namespace

MembershipWatch::MembershipWatch(const SessionContext& context) : context_(context) {
  watch_.emplace(
      context.plan.status_protocol, context.running.spares, *context.monitor, context.events,
      context.plan.faults.schedule.empty() ? kListEvery : kListEveryWithFaults,
      [this](const cluster::Endpoints& serving) { context_.load_signals->tell_members(serving); });
}

cluster::Endpoints MembershipWatch::finish() {
  if (changes_members(context_.plan) && !context_.signals.stopping() &&
      std::ranges::count(context_.events.events(), cluster::EventCode::kMembersDiffer,
                         &cluster::Event::code) == 0) {
    (void)cluster::compare_member_lists(context_.plan.status_protocol, *context_.monitor,
                                        context_.events);
  }
  watch_.reset();
  context_.load_signals->tell_members({});
  return context_.monitor->addresses();
}

bool may_change_members(const SessionContext& context) {
  const ClientPlan& plan = context.plan;
  // Nobody else changes a cluster that exists for this run only.
  const bool can_change = !context.starts_nodes || !plan.faults.schedule.empty();
  const auto control = drivers::protocol_named(plan.status_protocol.protocol).member_control;
  return !plan.status_protocol.via_proxy &&
         (control == drivers::MemberControl::kAnywhere ? can_change : changes_members(plan));
}

}  // namespace raftperf::run
