// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <vector>

#include "analysis/point.h"

namespace raftperf::analysis {

/// The highest rate up to which every measured one is comfortable, from the lowest on. Not
/// the highest comfortable rate: beyond the knee p50 grows towards p99, and their ratio
/// looks healthy again.
struct ComfortZone {
  double p99_over_p50_max = 0;
  std::optional<double> rate_per_s;  ///< None: the lowest rate measured is not comfortable.
  std::optional<double> first_failing_per_s;  ///< None: no rate above the zone was measured.
  /// Rates that fail alone between two that pass, with one run each: not to be told from
  /// noise, so they do not end the zone.
  std::vector<double> noise_per_s;

  /// Whether a rate belongs to the zone.
  [[nodiscard]] bool holds(double offered_per_s) const;
};

/// REQUIRES: points by rising rate, each rate once.
ComfortZone comfort_zone(const std::vector<Point>& points, double p99_over_p50_max);

}  // namespace raftperf::analysis
