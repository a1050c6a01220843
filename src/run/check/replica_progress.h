// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <vector>

#include "cluster/cluster_probe.h"

namespace raftperf::run {

/// Where a replica stands in relation to its leader, after the load.
enum class ReplicaState : std::uint8_t {
  kGone,
  kLevel,     ///< It has applied as many writes.
  kDiverged,  ///< It has applied another number of writes at the same log index.
  kBehind,    ///< It advances, or has not stood still for long. A silent node counts as behind.
  kStuck,     ///< It is behind, and has not advanced within the limit.
  kAhead,     ///< It has applied more of the log, or there is no leader to compare it with.
};

/// Whether the replica has applied the leader's whole log.
inline bool is_caught_up(ReplicaState replica_state) {
  return replica_state == ReplicaState::kLevel || replica_state == ReplicaState::kDiverged;
}

/// Follows the replicas from one look to the next. No I/O and no clock.
class ReplicaProgress {
 public:
  using Clock = std::chrono::steady_clock;

  /// A status may show a new index a moment before the count that belongs to it.
  static constexpr std::chrono::seconds kDivergedAfter{3};

  explicit ReplicaProgress(Clock::duration standstill) : standstill_(standstill) {}

  /// `leader` is the node whose count is final, or -1.
  void observe(const std::vector<cluster::NodeView>& views, int leader, Clock::time_point now);

  [[nodiscard]] const std::vector<ReplicaState>& states() const { return states_; }
  /// When the write count of any node last changed, or else the time of the first look.
  /// While there is no leader, its loss counts as a change, so that the election gets its time.
  [[nodiscard]] Clock::time_point last_change() const {
    return std::max(last_change_, leaderless_since_.value_or(last_change_));
  }

 private:
  struct Replica {
    cluster::NodeStatus status{};         ///< The latest that it gave.
    Clock::time_point still_since{};      ///< Behind a leader, without advancing.
    Clock::time_point differing_since{};  ///< At the leader's index, with another count.
  };

  [[nodiscard]] ReplicaState replica_state_of(const cluster::NodeView& view,
                                              const cluster::NodeStatus* leader,
                                              const Replica& replica, Clock::time_point now) const;

  Clock::duration standstill_;
  Clock::time_point last_change_{};
  std::optional<Clock::time_point> leaderless_since_;
  std::vector<Replica> replicas_;
  std::vector<ReplicaState> states_;
};

}  // namespace raftperf::run
