// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <condition_variable>
#include <cstdint>
#include <mutex>
#include <optional>

#include "engine/loaded_clock.h"

namespace raftperf::run {

/// Holds a run's workers and its observer between the time slices of a closed loop. Thread-safe.
class SliceGate {
 public:
  /// One opening of the gate.
  struct Opening {
    std::uint64_t number = 0;  ///< The first opening is number 1.
    load::TimePoint start{};
    load::TimePoint end = load::kNever;  ///< No operation begins after this.
    load::Duration rested{0};            ///< The sum of all idle periods before `start`.

    /// An opening without any time for operations ends the run.
    [[nodiscard]] bool is_final() const { return end == start; }
  };

  /// `clock` must outlive the gate, which tells it of every idle period.
  SliceGate(std::uint32_t workers, LoadedClock& clock) : clock_(clock), workers_(workers) {}

  /// REQUIRES: this is the first opening, or the run is idle.
  void open(load::TimePoint start, load::Duration length) {
    const std::scoped_lock lock(mutex_);
    if (opening_.number > 0) {
      clock_.end_idle(start);
    }
    opening_ = {opening_.number + 1, start, start + length, start - clock_.at(start)};
    loading_ = workers_;
    changed_.notify_all();
  }

  /// Blocks until every worker has its last reply. Returns how many can run another time slice.
  std::uint32_t await_idle() {
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [this] { return loading_ == 0; });
    return workers_;
  }

  /// A worker has nothing in flight any more.
  void rest() {
    const std::scoped_lock lock(mutex_);
    end_loading();
  }
  /// A worker has finished, and runs no further time slice.
  void leave() {
    const std::scoped_lock lock(mutex_);
    --workers_;
    end_loading();
  }

  /// The opening after number `seen`, unless the run is still idle after `timeout`.
  std::optional<Opening> await_opening(std::uint64_t seen, load::Duration timeout) {
    std::unique_lock lock(mutex_);
    const bool is_open = changed_.wait_for(lock, timeout, [&] {
      return opening_.number > seen && (loading_ > 0 || opening_.is_final());
    });
    return is_open ? std::optional(opening_) : std::nullopt;
  }

 private:
  void end_loading() {
    if (--loading_ == 0 && !opening_.is_final()) {
      clock_.begin_idle(std::chrono::steady_clock::now());
      changed_.notify_all();
    }
  }

  LoadedClock& clock_;
  std::mutex mutex_;
  std::condition_variable changed_;
  Opening opening_;            // GUARDED_BY mutex_
  std::uint32_t workers_;      // GUARDED_BY mutex_
  std::uint32_t loading_ = 0;  // GUARDED_BY mutex_; the run is idle while this is 0.
};

}  // namespace raftperf::run
