// SPDX-License-Identifier: Apache-2.0
//
// Estimates the limit: the rate at which an endless run would just meet the latency target.
//
// The share of operations over the target is taken to rise with a power of the rate, with one
// exponent below the limit and one above it. The fit is to the mean of that share, weighted by
// time, so a rare stall counts in full. It is a quasi-likelihood (Wedderburn 1974, Biometrika 61,
// 439) in which a run's standard deviation is in proportion to its mean. The exponents and that
// proportion are unknown, and are integrated out, so that few or noisy runs widen the confidence
// interval.
//
// Saturation is a step and no such curve. It lies between the highest rate at which the system kept
// up and the next that was measured, and the limit is the lower of the two. An overloaded run below
// a rate at which it kept up had a long stall, and belongs to the curve.
#pragma once

#include <span>

#include "analysis/trial.h"

namespace raftperf::analysis {

struct RateRange {
  double estimate_per_s = 0;
  double low_per_s = 0;
  double high_per_s = 0;
};

/// The median and the 90 % confidence interval of the limit, for a system that is saturated at
/// `highest_per_s` at the latest. The result can lie below every rate of `runs`.
/// REQUIRES: at least one run.
RateRange fit_limit(std::span<const Trial> runs, double highest_per_s);

}  // namespace raftperf::analysis
