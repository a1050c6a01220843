// SPDX-License-Identifier: Apache-2.0
#include "analysis/limit_fit.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <vector>

#include "analysis/pass_spread.h"

namespace raftperf::analysis {
namespace {

// Periodic stalls give an exponent of 1, and queueing about 3. Both grow towards saturation.
constexpr std::array kExponents{1.0, 1.75, 3.0, 5.25, 9.0, 16.0};
// The excess of a run in which every operation exceeds a limit of p99.
constexpr double kExcessOfAll = 100;
// Added to each excess, because a run may have no slow operation at all.
constexpr double kExcessOffset = 0.1;
// The prior of the variance: so many runs with this squared coefficient of variation.
constexpr double kPriorRuns = 2;
constexpr double kPriorVariation = 0.3;
// The curve may cross the target from this share of the lowest rate, up to this multiple of the
// rate of saturation.
constexpr double kLowestShare = 0.125;
constexpr double kHighestMultiple = 2;
constexpr std::size_t kCells = 60;
// The share of the probability that the second, finer grid leaves out at each end.
constexpr double kNegligible = 0.0005;

struct WeightedRun {
  double log_rate = 0;
  double excess = 0;
  double weight = 0;  ///< 1 for the longest run.
};

bool keeps_up(const Trial& run) { return !run.saturated() && 2 * run.excess < kExcessOfAll; }

/// The runs up to `highest_per_s`, weighted by their length.
std::vector<WeightedRun> weighted(std::span<const Trial> runs, double highest_per_s) {
  std::vector<WeightedRun> all;
  double longest_s = 0;
  for (const Trial& run : runs) {
    if (run.rate_per_s <= highest_per_s) {
      all.push_back({.log_rate = std::log(run.rate_per_s),
                     .excess = std::min(run.excess, kExcessOfAll),
                     .weight = run.measure_s()});
      longest_s = std::max(longest_s, run.measure_s());
    }
  }
  for (WeightedRun& run : all) {
    run.weight /= longest_s;
  }
  return all;
}

double deviance(const WeightedRun& run, double log_limit, double exponent) {
  const double expected =
      kExcessOfAll / (1 + (kExcessOfAll - 1) * std::exp(exponent * (log_limit - run.log_rate)));
  const double ratio = (run.excess + kExcessOffset) / (expected + kExcessOffset);
  return 2 * run.weight * (ratio - 1 - std::log(ratio));
}

/// The logarithm of the posterior density of this limit, up to a constant.
double log_density(std::span<const WeightedRun> runs, double log_limit) {
  std::array<double, kExponents.size()> below{};
  std::array<double, kExponents.size()> above{};
  for (const WeightedRun& run : runs) {
    auto& side = run.log_rate > log_limit ? above : below;
    for (std::size_t i = 0; i < kExponents.size(); ++i) {
      side[i] += deviance(run, log_limit, kExponents[i]);
    }
  }
  const double power = -(static_cast<double>(runs.size()) + kPriorRuns) / 2;
  double sum = 0;
  // The logarithm of the scale of `sum`, which would underflow with hundreds of runs.
  double scale = -HUGE_VAL;
  for (std::size_t i = 0; i < kExponents.size(); ++i) {
    // The curve may bend upwards at the limit, but hardly downwards.
    const std::size_t first = std::max<std::size_t>(i, 1) - 1;
    const double prior = 1 / static_cast<double>(kExponents.size() - first);
    for (std::size_t j = first; j < kExponents.size(); ++j) {
      const double term = power * std::log(below[i] + above[j] + kPriorRuns * kPriorVariation);
      if (term > scale) {
        sum *= std::exp(scale - term);
        scale = term;
      }
      sum += prior * std::exp(term - scale);
    }
  }
  return scale + std::log(sum);
}

/// The distribution of the logarithm of the rate at which the curve crosses the target, on a grid
/// between two such logarithms.
class LimitPosterior {
 public:
  LimitPosterior(std::span<const WeightedRun> runs, double from, double to)
      : from_(from), width_((to - from) / kCells) {
    for (std::size_t i = 0; i < kCells; ++i) {
      cumulative_[i + 1] = log_density(runs, from + (static_cast<double>(i) + 0.5) * width_);
    }
    const double highest = *std::max_element(cumulative_.begin() + 1, cumulative_.end());
    for (std::size_t i = 0; i < kCells; ++i) {
      cumulative_[i + 1] = cumulative_[i] + std::exp(cumulative_[i + 1] - highest);
    }
  }

  /// REQUIRES: 0 < share < 1.
  [[nodiscard]] double quantile(double share) const {
    const double wanted = share * cumulative_.back();
    const auto end = static_cast<std::size_t>(
        std::lower_bound(cumulative_.begin(), cumulative_.end(), wanted) - cumulative_.begin());
    const double beyond = (cumulative_[end] - wanted) / (cumulative_[end] - cumulative_[end - 1]);
    return from_ + width_ * (static_cast<double>(end) - beyond);
  }

  [[nodiscard]] double share_below(double log_rate) const {
    const double cells = std::clamp((log_rate - from_) / width_, 0.0, double{kCells});
    const std::size_t cell = std::min(static_cast<std::size_t>(cells), kCells - 1);
    return std::lerp(cumulative_[cell], cumulative_[cell + 1], cells - static_cast<double>(cell)) /
           cumulative_.back();
  }

 private:
  double from_;
  double width_;
  std::array<double, kCells + 1> cumulative_{};
};

}  // namespace

RateRange fit_limit(std::span<const Trial> runs, double highest_per_s) {
  double kept_up_per_s = 0;
  for (const Trial& run : runs) {
    kept_up_per_s = std::max(kept_up_per_s, keeps_up(run) ? run.rate_per_s : 0);
  }
  double saturated_per_s = highest_per_s;
  double lowest_per_s = highest_per_s;
  for (const Trial& run : runs) {
    lowest_per_s = std::min(lowest_per_s, run.rate_per_s);
    if (run.rate_per_s > kept_up_per_s) {
      saturated_per_s = std::min(saturated_per_s, run.rate_per_s);
    }
  }
  const double from = std::log(kLowestShare * lowest_per_s);
  const double step_from = std::max(from, std::log(std::max(kept_up_per_s, 1e-9)));
  const double step_to = std::log(saturated_per_s);
  const std::vector<WeightedRun> on_curve = weighted(runs, kept_up_per_s);
  const LimitPosterior coarse(on_curve, from, std::log(kHighestMultiple * saturated_per_s));
  const LimitPosterior curve(on_curve, coarse.quantile(kNegligible),
                             coarse.quantile(1 - kNegligible));
  const auto quantile = [&](double share) {
    constexpr int kHalvings = 24;
    double low = from;
    double high = step_to;
    for (int i = 0; i < kHalvings; ++i) {
      const double middle = (low + high) / 2;
      const double below_step = middle > step_from ? (step_to - middle) / (step_to - step_from) : 1;
      (1 - below_step * (1 - curve.share_below(middle)) < share ? low : high) = middle;
    }
    return std::exp(high);
  };
  constexpr double kTail = (1 - kPassConfidence) / 2;
  return {.estimate_per_s = quantile(0.5),
          .low_per_s = quantile(kTail),
          .high_per_s = quantile(1 - kTail)};
}

}  // namespace raftperf::analysis
