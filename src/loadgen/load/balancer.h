// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <vector>

#include "load/in_flight_table.h"
#include "load/leader_tracker.h"
#include "load/worker_options.h"

namespace raftperf::load {

/// Spreads one worker's operations over the nodes in turn. Each node gets a limited share of the
/// slots, so that one that stops responding cannot take them all.
class Balancer {
 public:
  explicit Balancer(const WorkerOptions& options);

  /// The node for the next operation, or kNoNode to leave it to the leader.
  int take(const LeaderTracker& leaders, TimePoint now) noexcept;
  /// The attempt for which `take` returned `node` is over.
  void release(std::uint32_t node) noexcept {
    --nodes_[node].in_flight;
    nodes_[node].silent_since = kNever;
  }
  /// The driver accepts nothing for `node` now: the next operation goes elsewhere.
  void blocked(std::uint32_t node) noexcept { next_ = node + 1; }
  /// `node` responded that it does not lead.
  void redirected(std::uint32_t node, TimePoint now) noexcept;

  void write_offered() noexcept { awaits_write_ = true; }
  /// Notes a success and returns whether it shows that the cluster is in service. An isolated node
  /// may serve a history's reads, so these count only at the leader while its writes succeed too.
  bool shows_service(const Slot& slot) noexcept;

 private:
  struct Node {
    std::uint32_t in_flight = 0;
    TimePoint resume_at = TimePoint::min();
    TimePoint silent_since = kNever;  ///< The first request since an attempt ended.
    TimePoint asked_at;

    [[nodiscard]] bool wants_read(TimePoint now) const noexcept;
  };

  [[nodiscard]] std::uint32_t share(const LeaderTracker& leaders) const noexcept;

  std::vector<Node> nodes_;
  std::uint32_t slots_;
  bool prefers_leader_;
  std::uint32_t next_;
  bool awaits_write_ = false;
};

}  // namespace raftperf::load
