// SPDX-License-Identifier: Apache-2.0
#include "analysis/pass_spread.h"

#include <cmath>
#include <numeric>
#include <vector>

#include "base/collections.h"

namespace raftperf::analysis {

Moments moments_of(std::span<const double> values) {
  const auto count = static_cast<double>(values.size());
  const double mean = std::accumulate(values.begin(), values.end(), 0.0) / count;
  auto squares =
      sum_of<double>(values, [&](const double value) { return (value - mean) * (value - mean); });
  return {.mean = mean, .deviation = count > 1 ? std::sqrt(squares / (count - 1)) : 0};
}

double PassSpread::factor(double confidence) const {
  if (without.size() < 2) {
    return 1;
  }
  std::vector<double> logarithms;
  logarithms.reserve(without.size());
  for (const auto& [pass, number] : without) {
    logarithms.push_back(std::log(number));
  }
  const auto count = static_cast<double>(without.size());
  const double error = moments_of(logarithms).deviation * (count - 1) / std::sqrt(count);
  return std::exp(student_t(count - 1, confidence) * error);
}

PassSpread pooled(const std::map<std::uint64_t, TimedRate>& passes) {
  double operations = 0;
  double seconds = 0;
  for (const auto& [pass, rate] : passes) {
    operations += rate.per_s * rate.seconds;
    seconds += rate.seconds;
  }
  PassSpread spread{.estimate = operations / seconds, .without = {}};
  for (const auto& [pass, rate] : passes) {
    spread.without[pass] = passes.size() > 1
                               ? (operations - rate.per_s * rate.seconds) / (seconds - rate.seconds)
                               : spread.estimate;
  }
  return spread;
}

Samples pseudo_values(const PassSpread& a, const PassSpread& b) {
  std::map<std::uint64_t, double> passes = a.without;
  passes.insert(b.without.begin(), b.without.end());
  const auto values_of = [&passes](const PassSpread& side) {
    std::vector<double> values;
    values.reserve(passes.size());
    for (const auto& [pass, unused] : passes) {
      values.push_back(
          std::log(side.without.contains(pass) ? side.without.at(pass) : side.estimate));
    }
    const double mean = moments_of(values).mean;
    for (double& value : values) {
      value = side.estimate * std::exp(static_cast<double>(passes.size() - 1) * (mean - value));
    }
    return values;
  };
  return {.a = values_of(a), .b = values_of(b)};
}

}  // namespace raftperf::analysis
