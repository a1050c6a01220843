// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <span>

#include "metrics/summary.h"

namespace raftperf::load {

/// The standard deviation of a percentile's logarithm from one second to the next; 0 with fewer
/// than three seconds. A trend, a level shift or a rare outlier does not count as noise.
double noise_per_second(std::span<const SecondLatency> seconds,
                        Duration SecondLatency::*percentile);

/// Whether p50 rose in every second, for too long to be chance: the mark of a growing queue.
bool rises_steadily(std::span<const SecondLatency> seconds);

}  // namespace raftperf::load
