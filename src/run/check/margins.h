// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <cmath>
#include <span>

#include "base/verdicts.h"
#include "check/noise.h"

namespace raftperf::load {

// The margins: a problem is SUSPECT if it could change a result by more, and otherwise a note.
inline constexpr double kLatencyMargin = 0.25;
inline constexpr double kThroughputMargin = 0.05;
// The latency margin as a share of the inflated value.
inline constexpr double kLatencyShareMargin = kLatencyMargin / (1 + kLatencyMargin);
inline constexpr double kTailShare = 0.01;  // Fewer delayed operations cannot set p99.
inline constexpr double kStandardErrors = 3;
// Noise excuses no more than this: in a short run the problem itself looks like noise.
inline constexpr double kNoisyShareMax = 0.5;
// A queue at half capacity responds 25 % later if its server loses this share: 0.5 / (0.9 - 0.5).
inline constexpr double kLostTimeLatencyMargin = 0.1;

/// The share of a percentile above which a delay exceeds both the margin and the sampling noise.
inline double share_margin(std::span<const SecondLatency> seconds,
                           Duration SecondLatency::*percentile) {
  const double error = noise_per_second(seconds, percentile) /
                       std::sqrt(std::max(1.0, static_cast<double>(seconds.size())));
  return std::clamp(1 - std::exp(-kStandardErrors * error), kLatencyShareMargin, kNoisyShareMax);
}

/// How much of its time a machine may lose. In an open loop that is sustained, the schedule sets
/// the throughput, and only latency is at stake.
inline double lost_time_margin(LoadMode mode, LoadStatus load) {
  return mode == LoadMode::kClosed || load == LoadStatus::kOverloaded ? kThroughputMargin
                                                                      : kLostTimeLatencyMargin;
}

}  // namespace raftperf::load
