// SPDX-License-Identifier: Apache-2.0
#include "analysis/contrast.h"

#include <gtest/gtest.h>

#include <deque>

#include "analysis/student.h"

namespace raftperf::analysis {
namespace {

TEST(Student, HasTheTabulatedQuantiles) {
  EXPECT_NEAR(student_t(1, 0.95), 12.706, 0.01);
  EXPECT_NEAR(student_t(4, 0.99), 4.604, 0.01);
  EXPECT_NEAR(student_t(30, 0.95), 2.042, 0.01);
}

TEST(Contrast, CancelsADriftThatBothSidesShare) {
  const Contrast found =
      paired_contrast({.a = {100, 200, 50, 150}, .b = {121, 238, 60, 179}}, Metric::kAchieved);
  EXPECT_NEAR(found.change.value(), 1.2, 0.005);
  EXPECT_TRUE(found.interval->low > 1.15 && found.interval->high < 1.25);
  EXPECT_FALSE(paired_contrast({.a = {1}, .b = {2}}, Metric::kAchieved).interval);
}

TEST(Contrast, HasFourStandings) {
  const auto of = [](Metric metric, double low, double high) {
    return Contrast{
        .metric = metric, .change = (low + high) / 2, .interval = Shift::Interval{low, high}};
  };
  EXPECT_EQ(of(Metric::kAchieved, 1.02, 1.3).verdict(), Verdict::kBetter);
  EXPECT_EQ(of(Metric::kAchieved, 1.02, 1.3).reversed().verdict(), Verdict::kWorse);
  EXPECT_EQ(of(Metric::kP50, 1.02, 1.3).verdict(), Verdict::kWorse);
  EXPECT_EQ(of(Metric::kAchieved, 0.96, 1.04).verdict(), Verdict::kEqual);
  EXPECT_EQ(of(Metric::kAchieved, 1.001, 1.003).verdict(), Verdict::kEqual);
  EXPECT_EQ(of(Metric::kAchieved, 0.96, 1.06).verdict(), Verdict::kUnresolved);
  EXPECT_EQ(of(Metric::kFailed, 0.002, 0.004).verdict(), Verdict::kWorse);
  EXPECT_EQ(of(Metric::kFailed, -0.0005, 0.0005).verdict(), Verdict::kEqual);
  EXPECT_EQ(Contrast().verdict(), Verdict::kUnresolved);
}

TEST(Contrast, ASideThatLostItsSlowOperationsCanOnlyBeWorse) {
  const auto verdict = [](double ratio) {
    return Contrast{.metric = Metric::kP99,
                    .change = ratio,
                    .interval = Shift::Interval{ratio - 0.01, ratio + 0.01},
                    .b_is_censored = true}
        .verdict();
  };
  EXPECT_EQ(verdict(0.5), Verdict::kUnresolved);
  EXPECT_EQ(verdict(1), Verdict::kUnresolved);
  EXPECT_EQ(verdict(2), Verdict::kWorse);
}

TEST(ThroughputContrast, IsTheQuotientOfAllOperationsOverAllTheTime) {
  // Every run completes 2,000 operations. One of B's takes 6 s instead of 2, because of a stall.
  std::deque<SweepRow> rows;
  PointRuns point;
  for (std::uint64_t round = 1; round <= 6; ++round) {
    for (const bool is_b : {false, true}) {
      SweepRow& row = rows.emplace_back();
      row.repeat = round;
      row.measure_s = is_b && round == 4 ? 6 : 2;
      row.achieved_per_s = 2000 / *row.measure_s;
      row.sliced_per_s = row.busy_cores = row.sliced_busy_cores = 1;
      (is_b ? point.b : point.a).push_back(&row);
    }
  }
  const Contrast found = compare_sides({point}, Metric::kAchieved, Pairing::kByRound);
  EXPECT_NEAR(found.change.value(), 12.0 / 16, 1e-9);
  EXPECT_EQ(found.verdict(), Verdict::kUnresolved);
}

}  // namespace
}  // namespace raftperf::analysis
