// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>

#include "cluster/cluster_probe.h"

namespace raftperf::fault {

/// Tells when an acknowledged membership change has been missing from the leader's membership for
/// too long. A leader that may not have applied the change yet proves nothing.
class MissingChange {
 public:
  using Clock = std::chrono::steady_clock;

  /// A node may show a change a little later than the index at which it has applied it.
  static constexpr std::chrono::seconds kShownWithin{2};

  /// `acknowledger` led when the change was acknowledged.
  explicit MissingChange(cluster::LeaderView acknowledger) : acknowledger_(acknowledger) {}

  /// Takes the status of a leader whose committed membership lacks the change at `now`, and returns
  /// whether the change is lost. REQUIRES: the status was requested after the acknowledgement.
  [[nodiscard]] bool is_lost(Clock::time_point now, int node, const cluster::NodeStatus& status) {
    const cluster::LeaderView leader{.leader = node, .term = status.term};
    const std::uint64_t committed = std::max(status.commit_index, status.applied_index);
    if (leader != watch_.leader) {
      watch_ = {.leader = leader, .first_committed = committed};
    }
    // A later leader knows all that its predecessors committed only once it commits an entry
    // itself.
    if (!watch_.goal && (leader == acknowledger_ || committed > watch_.first_committed)) {
      watch_.goal = committed;
    }
    if (!watch_.applied_at && watch_.goal && status.applied_index >= *watch_.goal) {
      watch_.applied_at = now;
    }
    return watch_.applied_at && now >= *watch_.applied_at + kShownWithin;
  }

 private:
  /// What is known of the present leader.
  struct Watch {
    cluster::LeaderView leader{};
    std::uint64_t first_committed = 0;
    std::optional<std::uint64_t> goal{};  ///< An index that is not below that of the change.
    std::optional<Clock::time_point> applied_at{};  ///< When the leader had applied `goal`.
  };

  cluster::LeaderView acknowledger_;
  Watch watch_;
};

}  // namespace raftperf::fault
