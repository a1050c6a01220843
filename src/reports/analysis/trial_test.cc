// SPDX-License-Identifier: Apache-2.0
#include "analysis/trial.h"

#include <gtest/gtest.h>

#include "analysis/findings.h"
#include "analysis/rows_for_test.h"
#include "analysis/scorecard.h"

namespace raftperf::analysis {
namespace {

SweepRow with_follower_away(double rate, const char* catch_up) {
  SweepRow row = comfortable(rate);
  row.trial = "bracket";
  row.fault = "kill-follower@0s+5s";
  row.load = LoadStatus::kFaulted;
  row.catch_up = catch_up;
  return row;
}

TEST(Trial, WithAFollowerAwayPassesOnlyIfItCatchesUpUnderTheLoad) {
  using enum Trial::Outcome;
  for (const auto& [catch_up, outcome] :
       {std::pair("reached", kPassed), std::pair("after_load", kFailed),
        std::pair("not_reached", kFailed), std::pair("unknown", kInvalid)}) {
    const SweepRow row = with_follower_away(1000, catch_up);
    EXPECT_EQ(judge_trial(row, kDefaultTarget).outcome, outcome) << catch_up;
  }
}

TEST(Trial, ABurstOfStealTimeLeavesOutItsWholePass) {
  std::vector<SweepRow> rows(6, comfortable(1000));
  for (std::size_t i = 0; i < rows.size(); ++i) {
    rows[i].pass = 1 + i / 2;
  }
  rows[0].steal_percent = 1.5;
  rows[2].steal_percent = 5;
  const Counted counted = counted_trials(rows, kDefaultTarget);
  EXPECT_EQ(counted.left_out, 1U);
  EXPECT_EQ(counted.trials.size(), 4U);
}

TEST(Trial, CatchUpLimitsTheAnswerOfASearch) {
  std::vector<SweepRow> rows;
  for (const double rate : {900, 950, 1000, 1050, 1100, 1150}) {
    rows.push_back(with_follower_away(rate, rate <= 1000 ? "reached" : "after_load"));
  }
  const SystemAnswer system = answer(rows, kDefaultTarget).systems.at(0);
  EXPECT_NEAR(system.rate_per_s.value_or(0), 1025, 75);
  EXPECT_EQ(system.missed.at(0).criterion, Criterion::kCatchUp);
  EXPECT_TRUE(scorecard(rows).empty());
}

}  // namespace
}  // namespace raftperf::analysis
