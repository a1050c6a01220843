// SPDX-License-Identifier: Apache-2.0
#include "diagnose/period.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <random>

namespace raftperf::diagnose {
namespace {

/// The period of stalls of 30 ms in a window of this length; 0 if there is none.
double period_of(std::vector<double> starts, double window_s) {
  std::ranges::sort(starts);
  std::vector<Span> stalls;
  stalls.reserve(starts.size());
  for (const double start : starts) {
    stalls.push_back({start, start + 0.03});
  }
  return find_period(stalls, {0, window_s}).value_or(0);
}

std::vector<double> train_of(const std::vector<double>& offsets) {
  std::vector<double> starts;
  for (int i = 0; i < 11; ++i) {
    for (const double offset : offsets) {
      starts.push_back(0.3 + 1.7 * i + offset + (i % 3) * 0.01);
    }
  }
  return starts;
}

TEST(Period, TakesThreeStalls) {
  EXPECT_NEAR(period_of({0.59, 3.92, 7.26}, 10), 3.335, 0.001);
  EXPECT_EQ(period_of({0.59, 3.92}, 7), 0);
  EXPECT_EQ(period_of({1, 2, 3}, 20), 0) << "they stopped";
}

TEST(Period, IsThatOfOneNodeWhereEachStallsInTurn) {
  EXPECT_NEAR(period_of({0.590, 0.635, 3.923, 3.957, 7.260}, 10), 3.335, 0.001);
  EXPECT_NEAR(period_of(train_of({0, 0.2}), 19), 1.7, 0.01);
  EXPECT_NEAR(period_of(train_of({0, 0.15, 0.3}), 19), 1.7, 0.01);
}

TEST(Period, BearsUnrelatedAndMissingStalls) {
  std::vector<double> starts = train_of({0});
  starts.erase(starts.begin() + 4);
  starts.insert(starts.end(), {1.1, 9.6, 14.5});
  EXPECT_NEAR(period_of(starts, 19), 1.7, 0.01);
}

TEST(Period, IsRarelyFoundInRandomStalls) {
  std::mt19937_64 random(1);
  for (const std::size_t count : {3U, 5U, 10U, 40U}) {
    int found = 0;
    for (int trial = 0; trial < 200; ++trial) {
      std::vector<double> starts(count);
      std::ranges::generate(starts, [&] { return static_cast<double>(random() % 10'000) / 1e3; });
      found += period_of(starts, 10) > 0 ? 1 : 0;
    }
    EXPECT_LE(found, count == 3 ? 10 : 4) << count;
  }
}

}  // namespace
}  // namespace raftperf::diagnose
