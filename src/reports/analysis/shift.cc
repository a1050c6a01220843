// SPDX-License-Identifier: Apache-2.0
#include "analysis/shift.h"

#include <algorithm>
#include <cmath>

#include "analysis/pair_differences.h"
#include "base/check.h"

namespace raftperf::analysis {
namespace {

constexpr std::size_t kExactPairsMax = 5000;

/// Chances of 0, 1, 2, ... as number of pairs in which B has the larger value, if A and B do
/// not differ.
using Distribution = std::vector<double>;

Distribution one_point(std::size_t a, std::size_t b) {
  // The largest of i + j values is B's with the chance j / (i + j); it is above i of A's.
  std::vector<Distribution> fewer(b + 1, Distribution{1.0});
  for (std::size_t i = 1; i <= a; ++i) {
    std::vector<Distribution> row{Distribution{1.0}};
    for (std::size_t j = 1; j <= b; ++j) {
      Distribution chances(i * j + 1, 0.0);
      const double of_b = static_cast<double>(j) / static_cast<double>(i + j);
      for (std::size_t pairs = 0; pairs < row[j - 1].size(); ++pairs) {
        chances[pairs + i] += of_b * row[j - 1][pairs];
      }
      for (std::size_t pairs = 0; pairs < fewer[j].size(); ++pairs) {
        chances[pairs] += (1 - of_b) * fewer[j][pairs];
      }
      row.push_back(std::move(chances));
    }
    fewer = std::move(row);
  }
  return fewer[b];
}

Distribution sum_of(const Distribution& left, const Distribution& right) {
  Distribution sum(left.size() + right.size() - 1, 0.0);
  for (std::size_t i = 0; i < left.size(); ++i) {
    for (std::size_t j = 0; j < right.size(); ++j) {
      sum[i + j] += left[i] * right[j];
    }
  }
  return sum;
}

/// How many of the sorted differences lie outside of the interval, on each side.
struct Outside {
  std::size_t count = 0;
  double confidence_max = 0;
};

Outside exactly(const std::vector<Samples>& points, double chance_outside) {
  Distribution chances{1.0};
  for (const Samples& point : points) {
    chances = sum_of(chances, one_point(point.a.size(), point.b.size()));
  }
  Outside outside{.confidence_max = 1 - 2 * chances.front()};
  // 2 / C(8, 4) is 2 / 70; rounding must not decide where a chance is just the one allowed.
  constexpr double kRounding = 1e-12;
  double below = 0;
  while (outside.count < chances.size() / 2 &&
         below + chances[outside.count] <= chance_outside + kRounding) {
    below += chances[outside.count];
    ++outside.count;
  }
  return outside;
}

/// The point that a standard normal variable stays below with this chance, by halving.
double normal_quantile(double chance) {
  double low = -10;
  double high = 10;
  for (int i = 0; i < 60; ++i) {
    const double middle = (low + high) / 2;
    (0.5 * std::erfc(-middle / std::sqrt(2.0)) < chance ? low : high) = middle;
  }
  return low;
}

Outside nearly(const std::vector<Samples>& points, double chance_outside) {
  double mean = 0;
  double variance = 0;
  for (const Samples& point : points) {
    const auto a = static_cast<double>(point.a.size());
    const auto b = static_cast<double>(point.b.size());
    mean += a * b / 2;
    variance += a * b * (a + b + 1) / 12;
  }
  const double count = mean + normal_quantile(chance_outside) * std::sqrt(variance);
  return {.count = static_cast<std::size_t>(std::max(0.0, count)), .confidence_max = 1};
}

}  // namespace

double median(std::vector<double> values) {
  CHECK(!values.empty());
  std::sort(values.begin(), values.end());
  const std::size_t middle = values.size() / 2;
  return values.size() % 2 == 1 ? values[middle] : (values[middle - 1] + values[middle]) / 2;
}

std::optional<Shift> shift_of(const std::vector<Samples>& points, double confidence) {
  const PairDifferences differences(points);
  if (differences.empty()) {
    return std::nullopt;
  }
  const double chance_outside = (1 - confidence) / 2;
  const Outside outside = differences.size() <= kExactPairsMax ? exactly(points, chance_outside)
                                                               : nearly(points, chance_outside);
  Shift shift{.estimate = differences.median(), .confidence_max = outside.confidence_max};
  if (outside.count > 0) {
    shift.interval = {.low = differences.at(outside.count - 1),
                      .high = differences.at(differences.size() - outside.count)};
  }
  return shift;
}

std::size_t repeats_needed(double confidence) {
  std::size_t repeats = 1;
  while (!shift_of({{std::vector<double>(repeats), std::vector<double>(repeats)}}, confidence)
              ->interval) {
    ++repeats;
  }
  return repeats;
}

}  // namespace raftperf::analysis
