// SPDX-License-Identifier: Apache-2.0
#include "workload/recording.h"

#include <gtest/gtest.h>

namespace raftperf::load {
namespace {

using namespace std::chrono_literals;

TEST(Recording, SpacesTheOperationsOfEachRowEvenly) {
  const Recording series({0s, 1s, 2s, 5s}, {0, 4, 4, 7});
  const std::vector<Duration> expected{0s, 250ms, 500ms, 750ms, 2s, 3s, 4s};
  const Recording listed(expected);
  ASSERT_EQ(series.size(), expected.size());
  for (std::size_t k = 0; k < expected.size(); ++k) {
    EXPECT_EQ(series.at(k), expected[k]);
    for (const Duration time : {expected[k], expected[k] + 1ns, expected[k] + 1s}) {
      EXPECT_EQ(series.count_before(time), listed.count_before(time));
    }
  }
  EXPECT_EQ(series.busiest({}, Duration::max()), 4U);
  EXPECT_EQ(listed.busiest({}, Duration::max()), 4U);
  const Recording late_peak({0s, 3s, 4s}, {0, 900, 900'900});
  EXPECT_EQ(late_peak.busiest(0s, 3s), 300U);
  EXPECT_EQ(late_peak.busiest(1s, 4s), 900'000U);
  EXPECT_EQ(series.end(), 5s);
}

TEST(Recording, CountsExactlyTheOperationsBeforeEachOfItsOwn) {
  const Recording series({0s, 333'333'333ns, 24h}, {0, 7, 900'000'000'007});
  for (const std::uint64_t k : {0UL, 1UL, 6UL, 7UL, 8UL, 450'000'000'001UL, series.size() - 1}) {
    EXPECT_EQ(series.count_before(series.at(k)), k);
    EXPECT_EQ(series.count_before(series.at(k) + 1ns), k + 1);
  }
}

}  // namespace
}  // namespace raftperf::load
