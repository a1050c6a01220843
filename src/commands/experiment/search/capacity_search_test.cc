// SPDX-License-Identifier: Apache-2.0
//
// The search of one system, on simulated time.
#include "experiment/search/capacity_search.h"

#include <gtest/gtest.h>

#include <set>

#include "analysis/findings.h"
#include "experiment/search/joint_search.h"
#include "experiment/search/model_for_test.h"
#include "experiment/simulation_for_test.h"

namespace raftperf::experiment {
namespace {

using analysis::Bound;
using analysis::Capacity;
using analysis::SweepRow;

class LimitSearch : public ExperimentTest {
 protected:
  Capacity search(const Model& model) {
    now_s_ = 0;
    ModelSystem system("x", model, now_s_, 1);
    play(JointSearch({&system}, Series(context_, results_), 0).search(), {&system});
    rows_ = system.rows();
    truth_ = system.true_limit();
    return analysis::capacity_of(rows_, analysis::kDefaultTarget);
  }

  void TearDown() override {
    for (const SweepRow& row : HasFailure() ? rows_ : std::vector<SweepRow>()) {
      fmt::print("{} {}/s for {} s: {:.2f}\n", row.trial, row.offered_per_s.value_or(0),
                 *row.measure_s, *row.tail_excess);
    }
    ExperimentTest::TearDown();
  }

  void expect_truth(const Capacity& found, double tolerance) const {
    EXPECT_NEAR(found.within_target.value().estimate_per_s / truth_, 1, tolerance) << truth_;
    EXPECT_LE(found.held.value().rate_per_s, truth_);
    EXPECT_GE(found.held.value().rate_per_s, 0.75 * truth_);
  }

  static void set_slow(SweepRow& row, bool is_slow) {
    row.tail_excess = is_slow ? 100 : *row.tail_excess;
    row.p99_ns = is_slow ? 100'000'000 : *row.p99_ns;
  }

  double now_s_ = 0;
  double truth_ = 0;
  std::vector<SweepRow> rows_;
};

TEST_F(LimitSearch, GoesOnAfterPeaksInWhichTheClientWasPaused) {
  int peaks = 0;
  const auto pause = [&peaks](SweepRow& row) {
    if (is_closed_peak(row) && ++peaks > 1) {
      row.rig = RigStatus::kInvalid;
      row.rig_reasons.add("client_paused");
    }
  };
  expect_truth(search({.queueing_per_s = 10'000, .change = pause}), 0.05);
  EXPECT_EQ(peaks, 5);
}

TEST_F(LimitSearch, WithoutNoiseBothResultsAreWithinFivePercent) {
  for (const double estimated_limit : {400, 2500, 10'000, 31'000, 50'000}) {
    const Capacity found = search({.queueing_per_s = estimated_limit});
    expect_truth(found, 0.05);
    EXPECT_LE(found.within_target->low_per_s, 1.01 * truth_) << estimated_limit;
    EXPECT_GE(found.within_target->high_per_s, 0.99 * truth_) << estimated_limit;
    EXPECT_EQ(found.throughput.value().estimate_per_s, 40'000);
    EXPECT_EQ(found.bound, Bound::kSystem);
    EXPECT_LT(now_s_, 92) << estimated_limit;
  }
}

TEST_F(LimitSearch, ACeilingThatIsMetIsTheOnlyRate) {
  EXPECT_EQ(search({.ceiling_per_s = 5000}).held.value().rate_per_s, 5000);
  for (const SweepRow& row : std::span(rows_).subspan(1)) {
    EXPECT_EQ(row.offered_per_s, 5000);
  }
}

TEST_F(LimitSearch, NearlyAllOfItsTimeIsNearTheLimit) {
  search({});
  double near_s = 0;
  double all_s = 0;
  for (const SweepRow& row : rows_) {
    const double ratio = row.offered_per_s.value_or(0) / truth_;
    all_s += row.trial == "steady" ? *row.measure_s : 0;
    near_s += row.trial == "steady" && ratio > 0.85 && ratio < 1.15 ? *row.measure_s : 0;
  }
  EXPECT_GT(all_s, 60);
  EXPECT_GT(near_s, 0.9 * all_s);
}

TEST_F(LimitSearch, ABacklogThatOnlyLongerRunsShowSetsTheLimit) {
  const Capacity found = search({.change = [](SweepRow& row) {
    set_slow(row, row.measure_s > 3 && row.offered_per_s > 4000);
  }});
  EXPECT_LE(found.held.value().rate_per_s, 4000);
}

TEST_F(LimitSearch, RunsLastWholeStallCyclesWhereTheTimeAllows) {
  const auto expect_cycles = [this](const auto& cycle_s) {
    for (const SweepRow& row : rows_) {
      if (row.pass > 1U) {
        const double cycles = *row.measure_s / cycle_s(row);
        EXPECT_NEAR(cycles, std::max(1.0, std::round(cycles)), 0.001) << *row.offered_per_s;
      }
    }
  };
  EXPECT_EQ(search({.stall_entries = 30'000}).held.value().spans_snapshot, true);
  expect_cycles([](const SweepRow& row) { return 30'000 / *row.offered_per_s; });
  search({.change = [](SweepRow& row) { row.stall_period_s = 1.3; }});
  expect_cycles([](const SweepRow& /*row*/) { return 1.3; });
  EXPECT_EQ(search({.stall_entries = 9e6, .stalled_share = 0}).held.value().spans_snapshot, false);
}

TEST_F(LimitSearch, OneStallCountsInFull) {
  const auto with_stall = [this](double excess) {
    return search({.change =
                       [excess](SweepRow& row) {
                         row.tail_excess = *row.tail_excess + (row.pass == 9U ? excess : 0);
                         row.p99_ns = row.pass == 9U && excess > 0 ? 100'000'000 : *row.p99_ns;
                       }})
        .within_target.value_or(analysis::RateRange{})
        .estimate_per_s;
  };
  EXPECT_LT(with_stall(5), 0.95 * with_stall(0));
  EXPECT_LT(with_stall(20), 0.95 * with_stall(5));
}

TEST_F(LimitSearch, TooLittleTimeGivesAnIntervalAndNoRateToPlanWith) {
  const Capacity found = search({.within_s = 28});
  EXPECT_TRUE(found.within_target && found.lacks_hold);
  EXPECT_FALSE(found.held);
}

TEST_F(LimitSearch, SaysHowMuchTheThroughputDrifted) {
  search({.deviation = 0.02});
  EXPECT_FALSE(analysis::answer(rows_).systems.at(0).drift);
  search({.deviation = 0.02, .change = [this](SweepRow& row) {
            *row.achieved_per_s *= now_s_ > 50 && !row.offered_per_s ? 0.7 : 1;
          }});
  EXPECT_NEAR(analysis::answer(rows_).systems.at(0).drift.value_or(1), 0.7, 0.03);
}

TEST_F(LimitSearch, FindsACliff) {
  for (const double cliff : {7000, 8000, 9000}) {
    const auto found =
        search({.queueing_per_s = HUGE_VAL,
                .change = [cliff](SweepRow& row) { set_slow(row, row.offered_per_s > cliff); }})
            .within_target.value();
    EXPECT_LE(found.low_per_s, cliff);
    EXPECT_GE(found.high_per_s, cliff);
    EXPECT_LE(found.high_per_s, 1.1 * found.low_per_s);
  }
}

TEST_F(LimitSearch, StallsCountAlthoughSomeRunsMissThem) {
  const Capacity found = search({.queueing_per_s = HUGE_VAL, .stall_period_s = 3});
  ASSERT_NEAR(truth_, 28'000, 10);
  expect_truth(found, 0.1);
}

TEST_F(LimitSearch, FollowsALimitThatTheFirstRunsMisplace) {
  for (const bool is_too_low : {true, false}) {
    expect_truth(search({.queueing_per_s = 3000,
                         .change =
                             [is_too_low](SweepRow& row) {
                               if (row.pass == 0U) {
                                 row.p99_ns = 1'000'000;
                                 row.tail_excess = 0;
                                 set_slow(row, is_too_low);
                               }
                             }}),
                 0.1);
  }
}

TEST_F(LimitSearch, MissesAtLowRatesDoNotHideAPassingRange) {
  expect_truth(search({.change = [](SweepRow& row) { set_slow(row, row.offered_per_s < 2000); }}),
               0.05);
}

TEST_F(LimitSearch, AStallThatLooksLikeSaturationDoesNotLimitTheThroughput) {
  const Capacity found = search({.change = [](SweepRow& row) {
    if (row.pass == 0U && row.offered_per_s == 20'000) {
      row.achieved_per_s = 15'000;
    }
  }});
  EXPECT_GT(found.throughput.value().estimate_per_s, 30'000);
}

TEST_F(LimitSearch, ThroughputThatCollapsesUnderOverloadIsTakenBelowIt) {
  const Capacity found = search({.queueing_per_s = HUGE_VAL, .change = [](SweepRow& row) {
                                   *row.achieved_per_s /= row.offered_per_s > 40'000 ? 4 : 1;
                                 }});
  EXPECT_GT(found.throughput.value().estimate_per_s, 30'000);
}

TEST_F(LimitSearch, DisturbedRunsAreLeftOutAndCounted) {
  const Capacity found = search({.bursts = 0.25});
  std::set<std::uint64_t> disturbed;
  for (const SweepRow& row : rows_) {
    if (row.pass > 0U && row.rig == RigStatus::kSuspect) {
      disturbed.insert(*row.pass);
    }
  }
  EXPECT_GT(found.left_out, 0U);
  EXPECT_EQ(found.left_out, disturbed.size());
  expect_truth(found, 0.05);
  EXPECT_EQ(found.bound, Bound::kSystem);
}

TEST_F(LimitSearch, MostlyDisturbedRunsGiveALowerBound) {
  const Capacity found = search({.bursts = 0.9});
  EXPECT_EQ(found.left_out, 0U);
  EXPECT_EQ(found.bound, Bound::kInterference);
  EXPECT_EQ(found.throughput_bound, Bound::kInterference);
  EXPECT_LT(found.within_target.value().estimate_per_s, truth_);
}

TEST_F(LimitSearch, LongPausesAtEveryRateLowerTheLimitButNotTheThroughput) {
  const Capacity found =
      search({.change = [](SweepRow& row) { set_slow(row, *row.pass % 3 == 2); }});
  EXPECT_LT(found.within_target.value().high_per_s, 0.2 * truth_);
  EXPECT_EQ(found.throughput.value().estimate_per_s, 40'000);
}

TEST_F(LimitSearch, ALateClientPassesWithinTheTargetAndIsNamedBeyondIt) {
  const Capacity found = search({.change = [](SweepRow& row) {
    if (row.offered_per_s > 5000) {
      row.rig = RigStatus::kInvalid;
      row.rig_reasons = conclude::Codes("rig_late");
    }
  }});
  expect_truth(found, 0.05);
  EXPECT_EQ(found.bound, Bound::kClient);
}

TEST_F(LimitSearch, AClientThatIsLateDuringTheSystemsStallsIsNotTheLimit) {
  const Capacity found = search({.change = [](SweepRow& row) {
    if (row.offered_per_s > 5000) {
      row.rig = RigStatus::kInvalid;
      row.rig_reasons = conclude::Codes("rig_late");
      row.bottleneck_code = "stalls";
    }
  }});
  EXPECT_EQ(found.bound, Bound::kSystem);
}

TEST_F(LimitSearch, ABusyClientIsTheLimitOnlyIfItWasLate) {
  for (const bool is_late : {true, false}) {
    const Capacity found = search({.change = [is_late](SweepRow& row) {
      row.bottleneck_code = "client";
      row.rig = is_late ? RigStatus::kSuspect : RigStatus::kValid;
      row.rig_reasons = conclude::Codes(is_late ? "rig_share_p99" : "");
    }});
    EXPECT_EQ(found.bound, is_late ? Bound::kClient : Bound::kSystem);
  }
}

TEST_F(LimitSearch, TheMachineIsNamedWhereTheBaselineMissesToo) {
  for (const bool misses : {true, false}) {
    const Capacity found = search({.change = [misses](SweepRow& row) {
      set_slow(row, true);
      row.floor_p99_ns = row.floor_p99_ns && misses ? row.p99_ns : row.floor_p99_ns;
    }});
    EXPECT_FALSE(found.within_target || found.lacks_hold);
    EXPECT_EQ(found.failing_per_s, 150);
    EXPECT_EQ(found.bound, misses ? Bound::kBaseline : Bound::kSystem);
  }
}

TEST_F(LimitSearch, SaturatedCoresAreTheLimitUnlessTheMissIsFarBelowSaturation) {
  for (const double estimated_limit : {10'000, 1000}) {
    const Capacity found = search({.queueing_per_s = estimated_limit, .change = [](SweepRow& row) {
                                     row.placement = "sharing this machine with the client";
                                     row.bottleneck_code = "cores";
                                   }});
    EXPECT_EQ(found.bound, estimated_limit > 1000 ? Bound::kCores : Bound::kSystem);
  }
}

TEST_F(LimitSearch, BrokenMeasurementsEndItWithoutAFigure) {
  const Capacity found = search({.change = [](SweepRow& row) {
    row.rig = RigStatus::kInvalid;
    row.rig_reasons = conclude::Codes("read_misses");
  }});
  EXPECT_EQ(rows_.size(), 4U);
  EXPECT_FALSE(found.within_target || found.confirmed);
}

TEST_F(LimitSearch, EndsWithALowerBoundWhereEverythingPasses) {
  const Capacity found = search({.throughput_per_s = 1e9, .queueing_per_s = HUGE_VAL});
  EXPECT_EQ(found.bound, Bound::kUntried);
  EXPECT_EQ(found.within_target.value().estimate_per_s, 1e7);
}

TEST_F(LimitSearch, NoticesASystemThatSlowsDown) {
  EXPECT_FALSE(search({.deviation = 0.2}).degrades);
  EXPECT_TRUE(search({.change = [](SweepRow& row) {
                row.achieved_per_s =
                    std::min(*row.achieved_per_s, 40'000 * std::pow(0.9, *row.repeat));
              }}).degrades);
}

TEST_F(LimitSearch, ReferenceRatesStayWithinTheTarget) {
  const SearchOptions options{.target = analysis::kDefaultTarget};
  search({.queueing_per_s = 5000});
  EXPECT_EQ(reference_trials(rows_, options).at(0).rate_per_s, 1000);
  search({.queueing_per_s = 20'000});
  EXPECT_EQ(reference_trials(rows_, options).at(0).rate_per_s, 10'000);
}

}  // namespace
}  // namespace raftperf::experiment
