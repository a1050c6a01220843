// SPDX-License-Identifier: Apache-2.0
//
// Confidence intervals from the spread between the passes of a capacity search, by the jackknife: a
// result is computed again without each pass in turn. For a mean, this is Student's interval.
#pragma once

#include <cstdint>
#include <map>
#include <span>

#include "analysis/shift.h"
#include "analysis/student.h"

namespace raftperf::analysis {

/// The confidence level of a result's range.
inline constexpr double kPassConfidence = 0.9;

struct Moments {
  double mean = 0;
  double deviation = 0;  ///< The sample standard deviation; 0 for a single value.
};

/// REQUIRES: at least one value.
Moments moments_of(std::span<const double> values);

/// A positive result, and what it would be without each pass.
struct PassSpread {
  double estimate = 0;
  std::map<std::uint64_t, double> without;  ///< The result without a pass, by that pass's number.

  /// The confidence interval runs from `estimate` / this to `estimate` * this; 1 with fewer than
  /// two passes.
  [[nodiscard]] double factor(double confidence = kPassConfidence) const;
};

/// A throughput, and the loaded time over which it was measured.
struct TimedRate {
  double per_s = 0;
  double seconds = 1;
};

/// All operations over all the time. A mean of logarithms would misjudge a stall that falls into
/// one pass. REQUIRES: at least one pass.
PassSpread pooled(const std::map<std::uint64_t, TimedRate>& passes);

/// The jackknife's pseudo-values: one for each pass of either side, which vary as that pass moves
/// the result, and whose geometric mean is the estimate.
Samples pseudo_values(const PassSpread& a, const PassSpread& b);

}  // namespace raftperf::analysis
