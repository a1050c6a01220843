// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "record/run_record.h"

namespace raftperf::record {

inline constexpr const char* kLeaderRole = "leader";
inline constexpr const char* kFollowerRole = "follower";

/// An amount per second of the window as one per operation; nothing if none succeeded.
std::optional<double> per_operation(std::optional<double> per_s, const WindowRecord& window);

/// Each node's role and CPU time, which is all that a record without `cost` holds.
std::vector<NodeCostRecord> derive_cost(const RunRecord& record);

/// The mean of each metric over the nodes that have this role and that metric. Has no latency, no
/// counts and no reasons.
NodeCostRecord mean_cost(const std::vector<NodeCostRecord>& nodes, std::string_view role);

/// etcd's documentation asks for this as the p99; an SSD needs a tenth of it.
inline constexpr double kSlowSyncUs = 10'000;

/// Whether its mean sync time is that or more. A node that wrote nothing to a disk waited for a
/// CPU.
bool has_slow_disk(const NodeCostRecord& node);

}  // namespace raftperf::record
