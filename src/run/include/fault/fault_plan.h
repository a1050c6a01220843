// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <optional>

#include "fault/round_trips.h"
#include "fault/schedule.h"

namespace raftperf::fault {

/// The faults and the emulated distance of a run.
struct FaultPlan {
  Schedule schedule;
  /// The round trip of every pair of nodes; none: the nodes need no emulated network.
  std::optional<RoundTrips> round_trips;
  std::chrono::nanoseconds p99_target{0};  ///< What counts as recovered.
  std::chrono::nanoseconds sync_time{0};   ///< Added to each sync of every node, throughout.
  std::uint64_t sync_concurrency = 0;      ///< The most syncs of a node at once; 0: any number.
  /// A server that acknowledges a write before its sync is measured all the same.
  bool allows_unawaited_syncs = false;
  /// The time that a node has to answer after its restart. Other waits for a system derive from it.
  std::chrono::nanoseconds patience = std::chrono::seconds{60};
  bool has_learners = true;  ///< Otherwise a new member is added as a voter.
};

}  // namespace raftperf::fault
