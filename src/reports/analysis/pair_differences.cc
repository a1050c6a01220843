// SPDX-License-Identifier: Apache-2.0
#include "analysis/pair_differences.h"

#include <algorithm>
#include <bit>
#include <cstdint>
#include <limits>
#include <numeric>
#include <utility>

#include "base/check.h"

namespace raftperf::analysis {
namespace {

/// Doubles have the order of their bit patterns, if the sign is taken apart.
double from_ordinal(std::int64_t ordinal) {
  return ordinal < 0 ? -std::bit_cast<double>(-ordinal) : std::bit_cast<double>(ordinal);
}

}  // namespace

PairDifferences::PairDifferences(std::vector<Samples> points) : points_(std::move(points)) {
  for (Samples& point : points_) {
    std::ranges::sort(point.a);
    std::ranges::sort(point.b);
    size_ += point.a.size() * point.b.size();
  }
}

std::size_t PairDifferences::count_up_to(double limit) const {
  std::size_t count = 0;
  for (const Samples& point : points_) {
    std::size_t within = 0;  // It only grows with a.
    for (const double a : point.a) {
      while (within < point.b.size() && point.b[within] - a <= limit) {
        ++within;
      }
      count += within;
    }
  }
  return count;
}

double PairDifferences::at(std::size_t rank) const {
  CHECK(rank < size_);
  // Bisects all doubles in 64 steps. The least one with enough differences at or below it is itself
  // a difference, so the result is exact.
  auto high = std::bit_cast<std::int64_t>(std::numeric_limits<double>::max());
  std::int64_t low = -high;
  while (low < high) {
    const std::int64_t middle = std::midpoint(low, high);
    if (count_up_to(from_ordinal(middle)) > rank) {
      high = middle;
    } else {
      low = middle + 1;
    }
  }
  return from_ordinal(low);
}

double PairDifferences::median() const {
  const double upper = at(size_ / 2);
  return size_ % 2 == 1 ? upper : (at(size_ / 2 - 1) + upper) / 2;
}

}  // namespace raftperf::analysis
