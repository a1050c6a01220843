// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string_view>
#include <variant>

#include "record/sweep_row.h"

namespace raftperf::analysis {

/// A column of a sweep table that says what the load cost the nodes.
struct CostMetric {
  enum class Group : std::uint8_t { kLeader, kFollower, kCluster };
  enum class Quantity : std::uint8_t {
    kCpu,
    kDisk,
    kNetwork,
    kPackets,
    kEntriesPerSync,  ///< The only one of which more is better.
    kSyncTime,
    kMemory,
    kMemoryGrowth,
    kCompactions,
    kDefragmentations,
    kMemberP99,
  };

  std::string_view key;  ///< The column's name, also in JSON.
  Group group;
  Quantity quantity;
  std::variant<std::optional<double> SweepRow::*, std::optional<std::uint64_t> SweepRow::*,
               std::optional<std::int64_t> SweepRow::*>
      member;
  double scale = 1;  ///< Converts the member's unit to the column's.

  [[nodiscard]] std::optional<double> of(const SweepRow& row) const {
    return std::visit(
        [&](auto at) {
          const auto& value = row.*at;
          return value ? std::optional(static_cast<double>(*value) * scale) : std::nullopt;
        },
        member);
  }
};

inline constexpr auto kCostMetrics = [] {
  using enum CostMetric::Group;
  using enum CostMetric::Quantity;
  using Row = SweepRow;
  return std::to_array<CostMetric>({
      {"leader_cpu_us", kLeader, kCpu, &Row::leader_cpu_us},
      {"leader_disk_bytes", kLeader, kDisk, &Row::leader_disk_bytes},
      {"leader_network_bytes", kLeader, kNetwork, &Row::leader_network_bytes},
      {"leader_packets", kLeader, kPackets, &Row::leader_packets},
      {"leader_entries_per_sync", kLeader, kEntriesPerSync, &Row::leader_entries_per_sync},
      {"leader_sync_us", kLeader, kSyncTime, &Row::leader_sync_us},
      {"leader_resident_bytes", kLeader, kMemory, &Row::leader_resident_bytes},
      {"follower_cpu_us", kFollower, kCpu, &Row::follower_cpu_us},
      {"follower_disk_bytes", kFollower, kDisk, &Row::follower_disk_bytes},
      {"follower_network_bytes", kFollower, kNetwork, &Row::follower_network_bytes},
      {"follower_packets", kFollower, kPackets, &Row::follower_packets},
      {"follower_entries_per_sync", kFollower, kEntriesPerSync, &Row::follower_entries_per_sync},
      {"follower_sync_us", kFollower, kSyncTime, &Row::follower_sync_us},
      {"follower_resident_bytes", kFollower, kMemory, &Row::follower_resident_bytes},
      {"resident_growth_bytes", kCluster, kMemoryGrowth, &Row::resident_growth_bytes},
      {"compactions", kCluster, kCompactions, &Row::compactions},
      {"defragmentations", kCluster, kDefragmentations, &Row::defragmentations},
      {"slowest_member_p99_us", kCluster, kMemberP99, &Row::slowest_member_p99_ns, 1e-3},
  });
}();

/// A value for each of `kCostMetrics`, in that order; absent is unknown.
using Costs = std::array<std::optional<double>, kCostMetrics.size()>;

}  // namespace raftperf::analysis
