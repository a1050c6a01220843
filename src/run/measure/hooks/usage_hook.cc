// SPDX-License-Identifier: Apache-2.0
#include "measure/hooks/usage_hook.h"

#include <utility>

namespace raftperf::run {
namespace {

cluster::Keepers without_spares(const cluster::RunningNodes& running) {
  cluster::Keepers members = running.keepers;
  members.nodes.resize(members.nodes.size() - running.spares.size());
  return members;
}

}  // namespace

UsageHook::UsageHook(const SessionContext& context, NodeWatch::Second report)
    : context_(context),
      members_(without_spares(context.running)),
      bystanders_(context.load.driver.nodes),
      cost_(context, std::move(report)),
      watch_(
          members_,
          [this](std::int64_t second, const NodeSeconds& nodes) {
            cost_.add_second(second, nodes);
          },
          context.clock) {}

void UsageHook::window_started() {
  watch_.window_started();
  cost_.window_started();
  bystanders_.read_usage();
}

void UsageHook::sampled() {
  // Clients on other machines are sampled before their load starts.
  if (!context_.plan.client_hosts && !std::exchange(has_load_, true)) {
    cost_.load_started();
  }
  watch_.sampled();
  cost_.follow_leader();
  cost_.report_ready();
}

void UsageHook::window_ended() {
  watch_.window_ended();
  cost_.window_ended();
  bystanders_.read_usage();
}

UsageResults UsageHook::finish() {
  UsageResults usage{.activity = watch_.whole()};
  usage.cost = cost_.finish(watch_);
  usage.events = cost_.events();
  return usage;
}

std::vector<record::NodeCostRecord> UsageHook::cost(const record::RunRecord& record,
                                                    const load::Summary& summary) const {
  return cost_.per_operation(record, summary);
}

EventList UsageHook::other_clusters() {
  EventList events;
  for (const std::string& other : bystanders_.describe()) {
    events.push_back({.at_s = 0, .node = std::nullopt, .code = "also_here", .detail = other});
  }
  return events;
}

}  // namespace raftperf::run
