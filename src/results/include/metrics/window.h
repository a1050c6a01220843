// SPDX-License-Identifier: Apache-2.0
//
// The time axis of a run.
#pragma once

#include <chrono>
#include <cstdint>
#include <string_view>

#include "base/enum_name.h"

namespace raftperf::load {

using Duration = std::chrono::nanoseconds;

/// An instant of the monotonic clock, or of the simulated one that stands in for it.
using TimePoint = std::chrono::time_point<std::chrono::steady_clock, Duration>;

constexpr double seconds(Duration duration) noexcept {
  return std::chrono::duration<double>(duration).count();
}

inline constexpr Duration kIntervalLength = std::chrono::seconds{1};

/// A run warms up, measures, and drains. Which phase an operation belongs to is
/// decided by its number, that is by its intended start, never by its answer.
enum class Phase : std::uint8_t {
  kWarmup,       ///< Scheduled before the window; sent and booked, shown apart.
  kMeasurement,  ///< Scheduled inside the window: what the result is made of.
  kDrain,        ///< Nothing is scheduled any more; answers are awaited.
};

constexpr std::string_view to_string(Phase phase) noexcept {
  return enum_name(phase, {"warmup", "measurement", "drain"});
}

/// The measured part of a run, relative to the run's first instant. Half-open.
struct Window {
  Duration start{0};
  Duration end{0};

  [[nodiscard]] bool contains(Duration offset) const noexcept {
    return offset >= start && offset < end;
  }
  [[nodiscard]] Duration middle() const noexcept { return start + (end - start) / 2; }
};

}  // namespace raftperf::load
