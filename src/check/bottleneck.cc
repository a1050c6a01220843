// SPDX-License-Identifier: Apache-2.0
#include "check/bottleneck.h"

#include <fmt/format.h>

namespace raftperf::load {
namespace {

// Work that arrives at random waits for 4 to 9 times as long as it takes, where whoever does it is
// busy for so much of the time: there the knee is.
constexpr double kExhaustedShare = 0.9;
// Lower, since a disk that syncs one write after another is idle in between.
constexpr double kDiskExhaustedShare = 0.7;
constexpr double kDiskNamedFrom = 0.01;

std::string percent(double share) { return fmt::format("{:.0f} %", 100 * share); }

double had_work(const NodeActivity& node) { return node.thread_share + node.thread_waiting_share; }

/// The node whose limits are the cluster's.
std::optional<std::size_t> decisive_node(const Surroundings& surroundings) {
  const auto& nodes = surroundings.nodes;
  if (surroundings.leader) {
    const auto leader = static_cast<std::size_t>(*surroundings.leader);
    return leader < nodes.size() && nodes[leader] ? std::optional(leader) : std::nullopt;
  }
  std::optional<std::size_t> busiest;
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    if (nodes[i] && (!busiest || had_work(*nodes[i]) > had_work(*nodes[*busiest]))) {
      busiest = i;
    }
  }
  return busiest;
}

/// Nothing where the node could have done more.
std::optional<Bottleneck> used_up(const NodeActivity& node, const std::string& name) {
  if (node.thread_share >= kExhaustedShare) {
    return Bottleneck{"thread", fmt::format("thread \"{}\" of {} was busy {} of the time",
                                            node.thread, name, percent(node.thread_share))};
  }
  const double machine = node.machine_busy_share.value_or(0);
  if (machine >= kExhaustedShare) {
    return Bottleneck{
        "cores",
        fmt::format("the machine of {} had no core free: {} of its CPU time was used, and "
                    "thread \"{}\" waited for a core {} of the time",
                    name, percent(machine), node.thread, percent(node.thread_waiting_share))};
  }
  if (had_work(node) >= kExhaustedShare) {
    return Bottleneck{
        "cores",
        fmt::format("thread \"{}\" of {} ran {} of the time and waited for a core {}", node.thread,
                    name, percent(node.thread_share), percent(node.thread_waiting_share))};
  }
  if (node.disk_written_per_s > 0 && node.disk_wait_share.value_or(0) >= kDiskExhaustedShare) {
    return Bottleneck{
        "disk", fmt::format("{} wrote {:.1f} MB/s, and its machine waited for the disk {} of the "
                            "time",
                            name, node.disk_written_per_s / 1e6, percent(*node.disk_wait_share))};
  }
  return std::nullopt;
}

}  // namespace

std::optional<Bottleneck> find_bottleneck(const Summary& summary,
                                          const Surroundings& surroundings) {
  if (surroundings.fault_planned) {
    return std::nullopt;
  }
  const auto index = decisive_node(surroundings);
  const NodeActivity node = index ? *surroundings.nodes[*index] : NodeActivity{};
  const std::string name =
      fmt::format("node{}{}", index.value_or(0), surroundings.leader ? " (leader)" : "");
  if (auto found = used_up(node, name)) {
    return found;
  }
  // After the nodes: where no core is free, whoever waits for one looks busy.
  if (summary.busy_share > kBusyShareMax) {
    return Bottleneck{"client", fmt::format("the load generator was busy {} of the time",
                                            percent(summary.busy_share))};
  }
  if (!index || surroundings.leader_changes_unplanned > 0) {
    return std::nullopt;  // Nobody looked, or it waited for a leader.
  }
  const double disk_share = node.disk_wait_share.value_or(0);
  const std::string disk =
      node.disk_written_per_s == 0 || disk_share < kDiskNamedFrom
          ? " or batches"
          : fmt::format(", batches or its disk ({} of the time)", percent(disk_share));
  return Bottleneck{
      "none",
      fmt::format("no resource was saturated, so the cluster waited for timers, round trips{}; the "
                  "busiest thread of {}, \"{}\", ran {} of the time",
                  disk, name, node.thread, percent(node.thread_share))};
}

}  // namespace raftperf::load
