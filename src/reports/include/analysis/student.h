// SPDX-License-Identifier: Apache-2.0
//
// Student's confidence interval of a mean.
#pragma once

#include <algorithm>
#include <array>
#include <cmath>
#include <cstddef>
#include <numbers>
#include <numeric>
#include <optional>
#include <span>

namespace raftperf::analysis {

/// The t for which Student's distribution has `confidence` between -t and t.
/// REQUIRES: degrees >= 1, and 0 < confidence < 1.
inline double student_t(double degrees, double confidence) {
  // With t = sqrt(degrees) * tan(angle), the density is in proportion to cos(angle)^(degrees - 1).
  constexpr std::size_t kSteps = 500;
  constexpr double kStep = std::numbers::pi / 2 / kSteps;
  std::array<double, kSteps + 1> area{};
  for (std::size_t i = 0; i < kSteps; ++i) {
    area[i + 1] = area[i] + std::pow(std::cos((static_cast<double>(i) + 0.5) * kStep), degrees - 1);
  }
  const double wanted = confidence * area.back();
  const auto above =
      static_cast<std::size_t>(std::ranges::lower_bound(area, wanted) - area.begin());
  const double steps =
      static_cast<double>(above) - (area[above] - wanted) / (area[above] - area[above - 1]);
  return std::sqrt(degrees) * std::tan(steps * kStep);
}

struct MeanInterval {
  double mean = 0;
  double low = 0;
  double high = 0;
};

/// The mean of one difference for each round, with Student's confidence interval. None with fewer
/// than two rounds.
inline std::optional<MeanInterval> paired_mean(std::span<const double> differences,
                                               double confidence) {
  if (differences.size() < 2) {
    return std::nullopt;
  }
  const auto count = static_cast<double>(differences.size());
  const double mean = std::accumulate(differences.begin(), differences.end(), 0.0) / count;
  double squares = 0;
  for (const double difference : differences) {
    squares += (difference - mean) * (difference - mean);
  }
  const double margin = student_t(count - 1, confidence) * std::sqrt(squares / (count - 1) / count);
  return MeanInterval{mean, mean - margin, mean + margin};
}

}  // namespace raftperf::analysis
