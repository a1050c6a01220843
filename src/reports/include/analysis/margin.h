// SPDX-License-Identifier: Apache-2.0
//
// Whether one build is worse than another by more than a margin.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "analysis/slice_check.h"
#include "analysis/value_comparison.h"

namespace raftperf::analysis {

/// p99 scatters far more than a throughput or a median. With the scatter between the published
/// rounds of `bench`, a copy of the noisiest system stays within this margin in 94 % of
/// comparisons, and within half of it in only 61 %.
inline constexpr double kDefaultTailMargin = 2;

struct MarginCheck {
  std::string baseline;  ///< As `ab_side` names it, and so is the next.
  std::string candidate;
  double margin = 0;  ///< 0.1 allows 10 % less throughput, or 10 % more latency or failures.
  std::optional<double> p99_margin{};  ///< If the user chose one.

  /// What the whole interval of p99 must be within.
  [[nodiscard]] double tail_margin() const {
    return p99_margin.value_or(std::max(margin, kDefaultTailMargin));
  }
};

struct MarginResult {
  /// The verdict on the candidate. Anything that is not worse by more than the margin is equal.
  Verdict outcome = Verdict::kUnresolved;
  Metric metric = Metric::kFailed;  ///< The one that decided; `kFailed` has no ratio.
  std::optional<double> margin{};   ///< That `ratio` was held against.
  std::optional<Contrast> ratio{};  ///< Candidate / baseline.
  std::size_t repeats = 0;          ///< That both builds have.
  std::optional<double> failed{};   ///< The mean share of the candidate's operations.
  std::optional<double> failed_baseline{};
  /// Every metric in which the candidate is certainly worse, whether it is judged or not.
  std::map<Metric, Contrast> got_worse{};
  bool fails_more = false;      ///< Likewise.
  std::size_t failed_runs = 0;  ///< In which the candidate failed or violated safety.
  std::size_t failed_runs_baseline = 0;
  SliceCheck slice_check{};
};

/// Worse if the whole interval of one judged figure is beyond its margin. Within only if the
/// intervals of all of them, the failed share included, are inside. A candidate that has failed
/// in a way that the baseline has not is worse. Any other failure decides nothing. Neither do turns
/// that something contradicts, and turns that were not checked pass no build.
/// The judged figures are p99, and the throughput of a closed loop or the p50 of an open one.
MarginResult check_margin(const std::vector<SweepRow>& rows, const MarginCheck& check);

record::Json to_json(const MarginCheck& check, const MarginResult& result);

}  // namespace raftperf::analysis
