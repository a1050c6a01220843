// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>

#include "engine/execution.h"

namespace raftperf::run {

/// The shortest time slice. A longer one cancels less of the machine's changes of speed, and a
/// shorter one lets a cluster defer more of its work into the slices of others.
inline constexpr load::Duration kSlice = std::chrono::milliseconds{200};
/// The shortest time slice of a cluster that is frozen between its slices. A thawed cluster needs
/// time to regain its speed: Aeron loses the work of about 30 ms in each slice.
inline constexpr load::Duration kSliceAfterThaw = 10 * kSlice;

/// A closed loop that runs in time slices and is idle between them, with its connections open and
/// nothing in flight. Its result counts loaded time only, up to the last reply of the last slice.
class SlicedLoad {
 public:
  /// `signals` and `clock` must outlive it.
  SlicedLoad(RunPlan plan, const Signals& signals, LoadedClock& clock);
  ~SlicedLoad();
  SlicedLoad(const SlicedLoad&) = delete;
  SlicedLoad& operator=(const SlicedLoad&) = delete;

  Result<void> connect(const drivers::DriverFactory& factory, ObserverCallbacks callbacks);
  /// Blocks until the last reply of one more slice. REQUIRES: it is connected, and not complete.
  void run_slice(load::Duration shortest = kSlice);

  // The following require a first slice.
  /// The time of all slices so far, including the warm-up. The observer's callbacks may ask too.
  [[nodiscard]] load::Duration loaded() const { return clock_.now() - start_; }
  /// Whether the plan's warm-up and window are over, or a signal has stopped the load.
  [[nodiscard]] bool is_complete() const { return is_stopped_ || loaded() >= planned(); }
  RunResult finish();

 private:
  [[nodiscard]] load::Duration planned() const {
    return plan_.schedule.warmup + plan_.schedule.measure;
  }
  [[nodiscard]] load::Duration longest_slice() const {
    return std::max(kSlice, plan_.schedule.measure);
  }

  const RunPlan plan_;
  LoadedClock& clock_;
  ObserverCallbacks callbacks_;
  SliceGate gate_{plan_.workers, clock_};
  Execution execution_;
  load::TimePoint start_;
  std::uint64_t slices_ = 0;
  bool is_idle_ = false;
  bool is_stopped_ = false;
};

}  // namespace raftperf::run
