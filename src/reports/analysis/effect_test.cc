// SPDX-License-Identifier: Apache-2.0
//
// The chances of an interval are held against all ways in which the same values could have
// fallen to A and B: the definition, by counting.
#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <random>

#include "analysis/comparison.h"

namespace raftperf::analysis {
namespace {

/// Every split of the values 1, 2, 4, 8, ... (no difference occurs twice) into a of A and b of B.
std::vector<Samples> splits(std::size_t a, std::size_t b) {
  std::vector<bool> is_b(a + b, false);
  std::fill(is_b.begin() + static_cast<std::ptrdiff_t>(a), is_b.end(), true);
  std::vector<Samples> all;
  do {
    Samples samples;
    for (std::size_t i = 0; i < is_b.size(); ++i) {
      (is_b[i] ? samples.b : samples.a).push_back(std::exp2(static_cast<double>(i)));
    }
    all.push_back(std::move(samples));
  } while (std::next_permutation(is_b.begin(), is_b.end()));
  return all;
}

bool sees_a_difference(const std::vector<Samples>& points) {
  const auto interval = shift_of(points, 0.95)->interval;
  return interval && (interval->low > 0 || interval->high < 0);
}

TEST(Shift, OfNothingIsSeenOnceInTwentyAtMost) {
  const auto wrong = [](std::size_t a, std::size_t b) {
    const auto all = splits(a, b);
    return std::pair(std::count_if(all.begin(), all.end(),
                                   [](const Samples& each) { return sees_a_difference({each}); }),
                     all.size());
  };
  EXPECT_EQ(wrong(3, 3), std::pair(0L, 20UL)) << "even 2 of 20 would be too many";
  EXPECT_EQ(wrong(4, 4), std::pair(2L, 70UL));
  EXPECT_EQ(wrong(5, 5), std::pair(8L, 252UL)) << "the next step, 14, would be too many";
  EXPECT_EQ(wrong(3, 5), std::pair(2L, 56UL));
}

TEST(Shift, SeveralPointsAddUp) {
  const std::vector<Samples> all = splits(3, 3);
  std::size_t wrong = 0;
  for (const Samples& one : all) {
    for (const Samples& other : all) {
      wrong += sees_a_difference({one, other}) ? 1U : 0U;
    }
  }
  EXPECT_GT(wrong, 0U) << "one point alone cannot tell";
  EXPECT_LE(wrong, 400U / 20);
}

TEST(Shift, SaysWhatSoFewCanReach) {
  const auto three = shift_of({{{1, 2, 3}, {11, 12, 13}}}, 0.95);
  EXPECT_FALSE(three->interval);
  EXPECT_DOUBLE_EQ(three->estimate, 10);
  EXPECT_NEAR(three->confidence_max, 0.9, 1e-12);
  EXPECT_EQ(repeats_needed(0.95), 4U);
  EXPECT_EQ(repeats_needed(0.90), 3U);
  EXPECT_FALSE(shift_of({{{1, 2}, {}}}, 0.95));
}

TEST(Shift, OneOutlierOfFiveMovesNothing) {
  const auto shift = shift_of({{{10, 11, 12, 13, 14}, {20, 21, 22, 23, 9000}}}, 0.95);
  EXPECT_NEAR(shift->estimate, 10, 1);
  EXPECT_GT(shift->interval->low, 5);
}

TEST(Shift, EqualValuesHaveNoDifference) {
  const auto shift = shift_of({{{5, 5, 5, 5, 5}, {5, 5, 5, 5, 5}}}, 0.95);
  EXPECT_EQ(shift->interval->low, 0);
  EXPECT_EQ(shift->interval->high, 0);
  EXPECT_EQ(shift->interval->high, shift->interval->low);
}

TEST(Shift, ManyValuesAreTakenAsNormal) {
  std::mt19937_64 random(1);
  const auto draw = [&random](double above) {
    std::vector<double> values(75);  // 5,625 pairs
    std::generate(values.begin(), values.end(),
                  [&] { return above + static_cast<double>(random() % 1000) / 1000; });
    return values;
  };
  const auto shift = shift_of({{draw(0), draw(0.3)}}, 0.95);
  EXPECT_LT(shift->interval->low, 0.3);
  EXPECT_GT(shift->interval->high, 0.3);
  // 1.96 standard errors of a rank test on uniform values.
  EXPECT_NEAR((shift->interval->high - shift->interval->low) / 2, 0.1, 0.03);
}

}  // namespace
}  // namespace raftperf::analysis
