// SPDX-License-Identifier: Apache-2.0
//
// Gives clusters the machine in turn, for so short a slice each that its speed hardly changes
// within one rotation.
#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <vector>

#include "workload/time.h"

namespace raftperf::run {

/// What a rotation acts on.
struct Rotating {
  std::size_t clusters = 0;
  std::int64_t threads = 0;  ///< Of the cluster that has most.
  std::function<void(std::size_t)> freeze;
  std::function<void(std::size_t)> thaw;
  /// Returns the time at which it woke.
  std::function<load::TimePoint(load::TimePoint)> sleep_until;
  std::function<bool()> is_interrupted;
};

/// Runs one cluster at a time until `end`, and then thaws all. Returns for how long each ran
/// between `counted_from` and `end`. Blocks. REQUIRES: at least two clusters, none of them frozen.
std::vector<load::Duration> rotate(const Rotating& rotating, load::TimePoint counted_from,
                                   load::TimePoint end);

}  // namespace raftperf::run
