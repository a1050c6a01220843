// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstddef>
#include <optional>
#include <vector>

#include "fault/effect.h"

namespace raftperf::fault {

/// An Error unless the nodes make the event known.
Result<void> check_trigger(Trigger trigger, const Controls& controls);

/// Looks for the event that a fault awaits.
class TriggerWatch {
 public:
  /// Earlier events do not count. `controls` is borrowed.
  TriggerWatch(Trigger trigger, const Controls& controls,
               std::chrono::steady_clock::time_point since);

  /// The node to which the event has happened, if it has. Blocks briefly.
  [[nodiscard]] std::optional<int> look() const;

 private:
  const Trigger trigger_;
  const Controls& controls_;
  const std::chrono::steady_clock::time_point since_;
  std::vector<SnapshotWatch> snapshots_;  ///< One for each node.
};

}  // namespace raftperf::fault
