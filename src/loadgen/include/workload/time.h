// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "metrics/window.h"

namespace raftperf::load {

inline constexpr TimePoint kNever = TimePoint::max();

/// Where the present comes from. Nothing in `load/` reads a clock: a run hands in
/// the system's (engine/clock.h), a scenario test a simulated one.
class TimeSource {
 public:
  virtual ~TimeSource() = default;
  [[nodiscard]] virtual TimePoint now() noexcept = 0;
  /// The wall clock, since its epoch: only to understand the kernel's stamps (completion_sink.h),
  /// since anybody may set it. On simulated time the two clocks are one.
  [[nodiscard]] virtual Duration wall() noexcept { return now().time_since_epoch(); }
};

}  // namespace raftperf::load
