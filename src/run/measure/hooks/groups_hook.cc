// SPDX-License-Identifier: Apache-2.0
#include "measure/hooks/groups_hook.h"

#include <algorithm>
#include <thread>

#include "base/collections.h"
#include "host/room.h"
#include "measure/failure_check.h"
#include "measure/hooks/group_start.h"

namespace raftperf::run {
namespace {

/// None unless every node has the value.
template <typename Nodes, typename ValueOf>
std::optional<double> mean_over(const Nodes& nodes, const ValueOf& value_of) {
  double sum = 0;
  for (const auto& node : nodes) {
    const auto value = std::invoke(value_of, node);
    if (!value) {
      return std::nullopt;
    }
    sum += static_cast<double>(*value);
  }
  return nodes.empty() ? std::nullopt : std::optional(sum / static_cast<double>(nodes.size()));
}

}  // namespace

Result<cluster::Probes> GroupsHook::make_probes() const {
  return cluster::make_probes(
      context_.plan.status_protocol,
      cluster::status_endpoints(context_.load.driver.nodes, context_.plan.status_port_offset));
}

Result<void> GroupsHook::start() {
  TRY_ASSIGN(probes_, make_probes());
  GroupStart start(context_, probes_, record_);
  Result<void> done = start.run();
  leaderless_ = start.leaderless();
  return done;
}

Result<void> GroupsHook::before_load() {
  before_ = groups::take_census(probes_, record_.count).leaders;
  for (std::size_t node = 0; node < probes_.size(); ++node) {
    record_.leaders.push_back(static_cast<std::uint64_t>(std::ranges::count(before_, node)));
  }
  if (!context_.plan.faults.schedule.empty()) {
    TRY_ASSIGN(cluster::Probes own, make_probes());
    watch_.emplace(std::move(own));
  }
  return {};
}

void GroupsHook::after_load(const std::vector<record::FaultRecord>& faults,
                            const load::Surroundings& surroundings) {
  for (const auto& node : surroundings.nodes) {
    record_.machine_busy_share =
        std::max(record_.machine_busy_share, node ? node->machine_busy_share : std::nullopt);
  }
  record_.cores = mean_over(surroundings.nodes, [](const auto& node) {
    return node ? std::optional(node->cpu_share) : std::nullopt;
  });
  const auto seconds_of = [this](load::TimePoint time) {
    return context_.window_time(context_.clock.at(time));
  };
  const auto start = std::chrono::steady_clock::now();
  const auto waited_s = [start] { return load::seconds(std::chrono::steady_clock::now() - start); };
  const double limit_s = account_of(context_).is_meant_to_serve()
                             ? std::max(limits_of(context_.plan).after_load_s,
                                        load::seconds(context_.plan.groups.election_limit()))
                             : 0;
  groups::Leaders after = groups::take_census(probes_, record_.count).leaders;
  for (bool is_announced = false; groups::count_leaderless(after) > 0 && waited_s() < limit_s &&
                                  !context_.signals.stopping();) {
    if (!std::exchange(is_announced, true)) {
      context_.callbacks.step("waiting for every group to have a leader");
    }
    std::this_thread::sleep_for(groups::Watch::kInterval);
    after = groups::take_census(probes_, record_.count).leaders;
  }
  record_.without_leader = groups::count_leaderless(after);
  if (!context_.signals.stopping()) {
    leaderless_ = leaderless_of(after, waited_s());
    leaderless_.at_s = seconds_of(start);
  }
  std::uint64_t& changed = record_.changed_leader.emplace(0);
  for (std::size_t group = 0; group < after.size(); ++group) {
    changed += after[group] != before_[group] && after[group] != wire::kNoLeader ? 1U : 0U;
  }
  if (watch_) {
    record_.failovers = groups::failovers_of(watch_->finish(record_.count, seconds_of), faults);
  }
  const auto rooms = to_vector<std::optional<cluster::NodeRoom>>(
      context_.running.keepers.nodes, [](const auto& supervisor) {
        return supervisor ? cluster::ask_for_room(*supervisor) : std::nullopt;
      });
  record_.threads = mean_over(
      rooms, [](const auto& room) { return room ? std::optional(room->threads) : std::nullopt; });
  record_.descriptors = mean_over(rooms, [](const auto& room) {
    return room ? std::optional(room->descriptors) : std::nullopt;
  });
}

void GroupsHook::take_costs(const record::RunRecord& run) {
  using Cost = record::NodeCostRecord;
  record_.memory_bytes = mean_over(run.cost, &Cost::resident_end_bytes);
  if (const auto packets = mean_over(run.cost, &Cost::packets_per_operation)) {
    record_.packets_per_s = *packets * run.window.achieved_per_s;
  }
  record_.entries_per_sync = mean_over(run.cost, &Cost::entries_per_sync);
}

}  // namespace raftperf::run
