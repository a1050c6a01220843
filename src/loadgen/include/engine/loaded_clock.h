// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <mutex>
#include <vector>

#include "workload/time.h"

namespace raftperf::run {

/// The monotonic clock without the idle periods between a run's time slices. For a continuous run,
/// it is the monotonic clock itself. Thread-safe.
class LoadedClock {
 public:
  /// REQUIRES: the calls of these two alternate, with rising times.
  void begin_idle(load::TimePoint time) {
    const std::scoped_lock lock(mutex_);
    idle_periods_.push_back({.from = time});
  }
  void end_idle(load::TimePoint time) {
    const std::scoped_lock lock(mutex_);
    idle_periods_.back().until = time;
  }

  /// What this clock showed at a monotonic time.
  [[nodiscard]] load::TimePoint at(load::TimePoint time) const {
    const std::scoped_lock lock(mutex_);
    load::Duration rested{0};
    for (const IdlePeriod& idle : idle_periods_) {
      rested += std::clamp(time, idle.from, idle.until) - idle.from;
    }
    return time - rested;
  }
  /// What this clock showed when another process of this machine read CLOCK_MONOTONIC.
  [[nodiscard]] load::Duration at(load::Duration reading) const {
    return at(load::TimePoint{reading}).time_since_epoch();
  }
  [[nodiscard]] load::TimePoint now() const { return at(std::chrono::steady_clock::now()); }

 private:
  struct IdlePeriod {
    load::TimePoint from;
    load::TimePoint until = load::kNever;
  };

  mutable std::mutex mutex_;
  std::vector<IdlePeriod> idle_periods_;  // GUARDED_BY mutex_
};

/// The clock of every continuous run.
inline const LoadedClock kUninterrupted{};

}  // namespace raftperf::run
