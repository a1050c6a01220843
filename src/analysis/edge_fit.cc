// SPDX-License-Identifier: Apache-2.0
#include "analysis/edge_fit.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <numeric>

namespace raftperf::analysis {
namespace {

// Distances are natural logarithms of a ratio of rates: 0.01 is about 1 %.
constexpr double kStep = 0.005;
constexpr std::array kWidths{0.002, 0.02, 0.07, 0.2};
constexpr double kChanceMiss = 0.08;
constexpr double kChancePass = 0.002;
// How often long trials find another edge than short ones, and how far away it typically is.
constexpr double kMisledShare = 0.3;
constexpr double kMisledDistance = 0.3;

/// Calls `visit` for each edge of the grid, with the probability that the rate `at` is beyond it.
template <typename Visit>
void for_each_edge(double at, int positions, Visit visit) {
  constexpr double kSaturated = 12;
  for (const double width : kWidths) {
    int i = 0;
    for (; i < positions && at - i * kStep > kSaturated * width; ++i) {
      visit(1.0);
    }
    // The odds against it grow by a constant factor from one position to the next.
    const double growth = std::exp(kStep / width);
    double odds = std::exp((i * kStep - at) / width);
    for (; i < positions && at - i * kStep >= -kSaturated * width; ++i) {
      visit(1 / (1 + odds));
      odds *= growth;
    }
    for (; i < positions; ++i) {
      visit(0.0);
    }
  }
}

void normalize(std::vector<double>& weights) {
  const double sum = std::accumulate(weights.begin(), weights.end(), 0.0);
  for (double& weight : weights) {
    weight /= sum;
  }
}

}  // namespace

EdgeFit::EdgeFit(std::span<const Observation> observations) {
  const auto [lowest, highest] = std::ranges::minmax(observations, {}, &Observation::rate_per_s);
  lowest_per_s_ = lowest.rate_per_s / 2;
  positions_ = static_cast<int>(
      (std::log(highest.rate_per_s) - std::log(lowest.rate_per_s) + std::log(2.2)) / kStep);
  posterior_.assign(kWidths.size() * static_cast<std::size_t>(positions_), 1);
  normalize(posterior_);
  for (const Observation& observation : observations) {
    if (!observation.is_long) {
      update(observation);
    }
  }
  widen();
  for (const Observation& observation : observations) {
    if (observation.is_long) {
      update(observation);
    }
  }
}

void EdgeFit::update(const Observation& observation) {
  const double at = std::log(observation.rate_per_s / lowest_per_s_);
  double* weight = posterior_.data();
  for_each_edge(at, positions_, [&](double beyond) {
    const double miss = kChanceMiss + (1 - kChanceMiss - kChancePass) * beyond;
    *weight++ *= observation.passed ? 1 - miss : miss;
  });
  normalize(posterior_);
}

void EdgeFit::widen() {
  const double centre = std::log(rate_failing(0.5) / lowest_per_s_);
  std::vector<double> elsewhere(posterior_.size());
  for (std::size_t i = 0; i < elsewhere.size(); ++i) {
    const double x = (static_cast<int>(i) % positions_ * kStep - centre) / kMisledDistance;
    elsewhere[i] = 1 / (1 + x * x);
  }
  normalize(elsewhere);
  for (std::size_t i = 0; i < posterior_.size(); ++i) {
    posterior_[i] = std::lerp(posterior_[i], elsewhere[i], kMisledShare);
  }
}

double EdgeFit::rate_failing(double probability) const {
  double low = 0;
  double high = positions_ * kStep;
  while (high - low > kStep / 2) {
    const double at = (low + high) / 2;
    const double* weight = posterior_.data();
    double sum = 0;
    for_each_edge(at, positions_, [&](double beyond) { sum += *weight++ * beyond; });
    (sum < probability ? low : high) = at;
  }
  return lowest_per_s_ * std::exp((low + high) / 2);
}

}  // namespace raftperf::analysis
