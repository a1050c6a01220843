// SPDX-License-Identifier: Apache-2.0
#include "analysis/pair_differences.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <numeric>

#include "base/random.h"

namespace raftperf::analysis {
namespace {

TEST(PairDifferences, EqualTheSortedListOfAllPairs) {
  std::uint64_t seed = 0;
  const auto values = [&seed](std::size_t count) {  // The values have ties.
    std::vector<double> drawn(count);
    std::ranges::generate(
        drawn, [&seed] { return std::log(1 + static_cast<double>(scramble(++seed) % 12)); });
    return drawn;
  };
  const std::vector<Samples> points{
      {values(7), values(9)}, {values(1), values(5)}, {values(3), {}}, {values(8), values(8)}};
  std::vector<double> all;
  for (const Samples& point : points) {
    for (const double a : point.a) {
      for (const double b : point.b) {
        all.push_back(b - a);
      }
    }
  }
  std::ranges::sort(all);
  const PairDifferences differences(points);
  ASSERT_EQ(differences.size(), all.size());
  for (std::size_t rank = 0; rank < all.size(); ++rank) {
    EXPECT_EQ(differences.at(rank), all[rank]) << rank;
  }
  EXPECT_EQ(differences.median(), median(all));
}

TEST(PairDifferences, AsManyRepeatsAsATableHoldsCanBeCompared) {
  Samples point{std::vector<double>(50'000), std::vector<double>(50'000)};  // 20 GB of pairs.
  std::iota(point.a.begin(), point.a.end(), 0);
  std::iota(point.b.begin(), point.b.end(), 1000);
  const auto shift = shift_of({point}, 0.95);
  ASSERT_TRUE(shift && shift->interval);
  EXPECT_EQ(shift->estimate, 1000);
  // 1.96 standard deviations of the rank sum, over the 50,000 pairs at each difference.
  EXPECT_NEAR(shift->interval->low, 821, 2);
  EXPECT_NEAR(shift->interval->high, 1179, 2);
}

}  // namespace
}  // namespace raftperf::analysis
