// SPDX-License-Identifier: Apache-2.0
#include "check/noise.h"

#include <algorithm>
#include <cmath>
#include <vector>

namespace raftperf::load {

double noise_per_second(std::span<const SecondLatency> seconds,
                        Duration SecondLatency::*percentile) {
  const auto log_at = [&](std::size_t i) {
    return std::log1p(static_cast<double>((seconds[i].*percentile).count()));
  };
  if (seconds.size() < 3) {
    return 0;
  }
  // Second differences cancel a trend and have six times the variance of a sample.
  std::vector<double> sizes(seconds.size() - 2);
  for (std::size_t i = 0; i < sizes.size(); ++i) {
    sizes[i] = std::abs(log_at(i) - 2 * log_at(i + 1) + log_at(i + 2));
  }
  std::sort(sizes.begin(), sizes.end());
  const double median = (sizes[(sizes.size() - 1) / 2] + sizes[sizes.size() / 2]) / 2;
  constexpr double kMedianOfHalfNormal = 0.6745;
  return median / kMedianOfHalfNormal / std::sqrt(6.0);
}

bool rises_steadily(std::span<const SecondLatency> seconds) {
  constexpr std::size_t kSecondsMin = 6;  // Independent values are in order once in 720 runs.
  const auto does_not_rise = [](const SecondLatency& a, const SecondLatency& b) {
    return b.p50 <= a.p50;
  };
  return seconds.size() >= kSecondsMin &&
         std::adjacent_find(seconds.begin(), seconds.end(), does_not_rise) == seconds.end();
}

}  // namespace raftperf::load
