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
  EXPECT_EQ(of(Metric::kAchieved, 1.02, 1.3).standing(), Standing::kBetter);
  EXPECT_EQ(of(Metric::kAchieved, 1.02, 1.3).reversed().standing(), Standing::kWorse);
  EXPECT_EQ(of(Metric::kP50, 1.02, 1.3).standing(), Standing::kWorse);
  EXPECT_EQ(of(Metric::kAchieved, 0.96, 1.04).standing(), Standing::kEqual);
  EXPECT_EQ(of(Metric::kAchieved, 1.001, 1.003).standing(), Standing::kEqual);
  EXPECT_EQ(of(Metric::kAchieved, 0.96, 1.06).standing(), Standing::kUnresolved);
  EXPECT_EQ(of(Metric::kFailed, 0.002, 0.004).standing(), Standing::kWorse);
  EXPECT_EQ(of(Metric::kFailed, -0.0005, 0.0005).standing(), Standing::kEqual);
  EXPECT_EQ(Contrast().standing(), Standing::kUnresolved);
}

TEST(Contrast, ASideThatLostItsSlowOperationsCanOnlyBeWorse) {
  const auto standing = [](double ratio) {
    return Contrast{.metric = Metric::kP99,
                    .change = ratio,
                    .interval = Shift::Interval{ratio - 0.01, ratio + 0.01},
                    .b_is_censored = true}
        .standing();
  };
  EXPECT_EQ(standing(0.5), Standing::kUnresolved);
  EXPECT_EQ(standing(1), Standing::kUnresolved);
  EXPECT_EQ(standing(2), Standing::kWorse);
}

/// Six rounds in which B has 0.9 times the throughput of A.
class Sliced : public ::testing::Test {
 protected:
  /// The unsliced runs of B deviate by `noise` up and down. In slices it completes `gain` times as
  /// much, and keeps `cores` times as many cores busy.
  Contrast contrast(double noise, double gain, double cores, std::uint64_t sliced_rounds = 6) {
    PointRuns point;
    for (std::uint64_t round = 1; round <= 6; ++round) {
      for (const bool is_b : {false, true}) {
        SweepRow& row = rows_.emplace_back();
        row.repeat = round;
        row.achieved_per_s = is_b ? 900 * (round % 2 == 0 ? noise : 1 / noise) : 1000;
        row.busy_cores = 1.5;
        if (round <= sliced_rounds) {
          row.sliced_per_s = is_b ? 900 * gain : 1000;
          row.sliced_busy_cores = 1.5 * (is_b ? cores : 1);
        }
        (is_b ? point.b : point.a).push_back(&row);
      }
    }
    return contrast_of({point}, Metric::kAchieved, Pairing::kByRound);
  }

  std::deque<SweepRow> rows_;
};

TEST_F(Sliced, DecideWhatUnslicedRunsCannot) {
  EXPECT_EQ(contrast(1.2, 1, 1, 0).standing(), Standing::kUnresolved);
  EXPECT_EQ(contrast(1.2, 1, 1, 3).basis, Contrast::Basis::kRounds) << "most rounds have none";
  EXPECT_EQ(contrast(1.2, 1, 1).basis, Contrast::Basis::kSlices);
  EXPECT_EQ(contrast(1.2, 1, 1).standing(), Standing::kWorse);
}

TEST_F(Sliced, ASmallGainIsTakenOutAgain) {
  const Contrast found = contrast(1.2, 1.08, 1.08);
  EXPECT_EQ(found.basis, Contrast::Basis::kSlices);
  EXPECT_NEAR(found.change.value(), 0.9, 1e-9);
}

TEST_F(Sliced, ALargeGainLeavesTheUnslicedInterval) {
  const Contrast found = contrast(1.2, 1.4, 1.4);
  EXPECT_EQ(found.basis, Contrast::Basis::kRounds);
  EXPECT_NEAR(found.distortion.value(), 1.4, 1e-9);
  EXPECT_NEAR(found.change.value(), 0.9, 1e-9);
  EXPECT_GT(found.interval->high, 1);
}

TEST_F(Sliced, SidesThatBothWaitGetTheNarrowerInterval) {
  PointRuns point;
  for (std::uint64_t round = 1; round <= 6; ++round) {
    for (const bool is_b : {false, true}) {
      SweepRow& row = rows_.emplace_back();
      row.repeat = round;
      row.achieved_per_s = 1000;
      row.sliced_per_s = 2000;
      row.busy_cores = is_b == (round % 2 == 0) ? 0.12 : 0.1;
      row.sliced_busy_cores = 0.22;
      (is_b ? point.b : point.a).push_back(&row);
    }
  }
  const Contrast found = contrast_of({point}, Metric::kAchieved, Pairing::kByRound);
  EXPECT_EQ(found.standing(), Standing::kEqual);
  EXPECT_EQ(found.basis, Contrast::Basis::kRounds);
}

TEST_F(Sliced, UnslicedRunsThatClearlyDisagreeWin) {
  const Contrast found = contrast(1.01, 1.1, 1);  // It waits by spinning.
  EXPECT_EQ(found.basis, Contrast::Basis::kRounds);
  EXPECT_NEAR(found.change.value(), 0.9, 1e-9);
}

}  // namespace
}  // namespace raftperf::analysis
