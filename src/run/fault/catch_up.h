// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <span>
#include <vector>

#include "cluster/cluster_probe.h"

namespace raftperf::fault {

/// Decides when the nodes of a removed fault have applied what the leader had committed at its
/// removal. If that took over a second they may have fallen behind again, so the wait is repeated
/// with the leader's new index. An index of 0 counts as not reported: a cluster that has served has
/// applied something.
class CatchUp {
 public:
  using Views = std::span<const cluster::NodeView>;

  /// `before` is the latest status of every node before the removal of the fault.
  CatchUp(Views before, std::vector<int> nodes, std::chrono::steady_clock::time_point healed);

  /// Whether the nodes report an applied index. If not, `is_done` says only that they are back.
  [[nodiscard]] bool is_observable() const { return observable_; }
  /// Adds a node that has joined since. A node that is removed no longer counts.
  void include(int node);
  bool is_done(Views views);

 private:
  std::vector<int> nodes_;
  std::chrono::steady_clock::time_point healed_;
  bool observable_;
  std::uint64_t goal_ = 0;
  std::chrono::steady_clock::time_point goal_set_;
};

}  // namespace raftperf::fault
