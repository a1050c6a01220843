// SPDX-License-Identifier: Apache-2.0
#include "analysis/comfort_zone.h"

#include <algorithm>

namespace raftperf::analysis {

bool ComfortZone::holds(double offered_per_s) const {
  return rate_per_s && offered_per_s <= *rate_per_s &&
         std::find(noise_per_s.begin(), noise_per_s.end(), offered_per_s) == noise_per_s.end();
}

ComfortZone comfort_zone(const std::vector<Point>& points, double p99_over_p50_max) {
  ComfortZone zone{.p99_over_p50_max = p99_over_p50_max};
  const auto passes = [&](std::size_t i) { return points[i].failures(p99_over_p50_max).empty(); };
  for (std::size_t i = 0; i < points.size(); ++i) {
    if (passes(i)) {
      zone.rate_per_s = points[i].offered_per_s;
      continue;
    }
    const bool alone = i > 0 && i + 1 < points.size() && passes(i - 1) && passes(i + 1);
    if (!alone || points[i].runs > 1) {
      zone.first_failing_per_s = points[i].offered_per_s;
      break;
    }
    zone.noise_per_s.push_back(points[i].offered_per_s);
  }
  return zone;
}

}  // namespace raftperf::analysis
