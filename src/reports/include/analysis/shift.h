// SPDX-License-Identifier: Apache-2.0
//
// The confidence interval for unpaired runs.
#pragma once

#include <cstddef>
#include <optional>
#include <vector>

namespace raftperf::analysis {

/// Repeats of one point: under A, and under B. Two runs are taken to differ by chance and by
/// the change, and by nothing else.
struct Samples {
  std::vector<double> a;
  std::vector<double> b;
};

/// The amount by which values under B lie above those under A.
struct Shift {
  struct Interval {
    double low = 0;
    double high = 0;
  };

  double estimate = 0;
  /// Holds the true shift with at least the confidence asked for; none: so few values do not
  /// reach it, whatever they are.
  std::optional<Interval> interval;
  /// The highest confidence that so many values can reach, with the widest interval.
  double confidence_max = 0;
};

/// The shift of one point, or the common one of several, each compared only with itself.
///
/// Estimate: the median of all differences b - a (Hodges and Lehmann 1963, Ann. Math. Statist.
/// 34, 598). Interval: two of these differences, chosen by the exact distribution of Mann and
/// Whitney's count (1947, Ann. Math. Statist. 18, 50; as interval: Moses 1965, Technometrics 7,
/// 257); over several points their counts are added (van Elteren 1960, Bull. Inst. Int. Statist.
/// 37, 351). Nothing is assumed of how values are distributed, so a tail that varies by factors is
/// no harm, and few repeats are no worse than they are. Ties widen the interval.
/// The count is taken as normally distributed from 5,000 pairs on.
///
/// None if no point has values on both sides. REQUIRES: 0.5 < confidence < 1.
std::optional<Shift> shift_of(const std::vector<Samples>& points, double confidence);

/// The smallest number of repeats, equal for A and B, that gives one point a confidence interval.
std::size_t repeats_needed(double confidence);

/// The middle value, or the mean of the two in the middle. REQUIRES: not empty.
double median(std::vector<double> values);

}  // namespace raftperf::analysis
