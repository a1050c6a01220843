// SPDX-License-Identifier: Apache-2.0
//
// Whether one build is worse than another by more than a margin.
#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "analysis/slice_check.h"
#include "analysis/value_comparison.h"

namespace raftperf::analysis {

/// p99 varies far more than a throughput or a median. With the variance between the published
/// rounds of `bench`, a copy of the noisiest system stays within this margin in 94 % of
/// comparisons, and within half of it in only 61 %.
inline constexpr double kDefaultTailMargin = 2;

struct MarginCheck {
  std::string baseline;   ///< The baseline build, as `ab_side` names it.
  std::string candidate;  ///< The candidate build, as `ab_side` names it.
  double margin = 0;      ///< 0.1 allows 10 % less throughput, or 10 % more latency or failures.
  std::optional<double> p99_margin{};  ///< Set if the user chose a margin for p99.

  /// The margin that the whole confidence interval of p99 must be within.
  [[nodiscard]] double tail_margin() const {
    return p99_margin.value_or(std::max(margin, kDefaultTailMargin));
  }
};

struct MarginResult {
  /// The verdict on the candidate. Anything that is not worse by more than the margin is equal.
  Verdict outcome = Verdict::kUnresolved;
  Metric metric = Metric::kFailed;  ///< The deciding metric; `kFailed` has no ratio.
  std::optional<double> margin{};   ///< The margin that `ratio` was checked against.
  std::optional<Contrast> ratio{};  ///< Candidate / baseline.
  std::size_t repeats = 0;          ///< The number of repeats that both builds have.
  std::optional<double> failed{};   ///< The candidate's mean share of failed operations.
  std::optional<double> failed_baseline{};
  /// Every metric in which the candidate is certainly worse, whether it is judged or not.
  std::map<Metric, Contrast> got_worse{};
  bool fails_more = false;  ///< The candidate certainly fails more, whether that is judged or not.
  std::size_t failed_runs = 0;  ///< Runs in which the candidate failed or violated safety.
  std::size_t failed_runs_baseline = 0;
  SliceCheck slice_check{};
};

/// The candidate is worse if the whole confidence interval of one judged metric is beyond its
/// margin. It is within the margin only if the confidence intervals of all of them, the failed
/// share included, are inside. A candidate that has failed in a way that the baseline has not is
/// worse. Any other failure decides nothing. Neither do time slices that the slice check
/// contradicts, and unchecked time slices pass no build.
/// The judged metrics are p99, and the throughput of a closed loop or the p50 of an open one.
MarginResult check_margin(const std::vector<SweepRow>& rows, const MarginCheck& check);

record::Json to_json(const MarginCheck& check, const MarginResult& result);

}  // namespace raftperf::analysis
