// SPDX-License-Identifier: Apache-2.0
#include "analysis/point.h"

#include <gtest/gtest.h>

#include "analysis/rows_for_test.h"

namespace raftperf::analysis {
namespace {

TEST(RateSearch, EachDemandFailsByItself) {      // C87
  const SweepRow good = comfortable(1000, 500);  // p99 is 1 ms
  EXPECT_TRUE(failures(good, {}).empty());
  EXPECT_TRUE(failures(good, {.p99_max_ns = 1'000'000, .p99_over_p50_max = 2}).empty());
  EXPECT_EQ(failures(good, {.p99_max_ns = 999'999}).front().criterion, Criterion::kP99);
  EXPECT_EQ(failures(good, {.p99_over_p50_max = 1.9}).front().criterion, Criterion::kP99OverP50);
  SweepRow behind = good;
  behind.achieved_per_s = 600;
  EXPECT_EQ(failures(behind, {}).front().criterion, Criterion::kAchieved);
}

TEST(Point, AShortRunHasTheSameLimitAsItsVerdict) {
  SweepRow row = comfortable(400);
  row.measure_s = 1;
  row.achieved_per_s = 321;
  EXPECT_TRUE(failures(row, {}).empty());
  row.achieved_per_s = 319;
  EXPECT_EQ(failures(row, {}).at(0).criterion, Criterion::kAchieved);
}

}  // namespace
}  // namespace raftperf::analysis
