// SPDX-License-Identifier: Apache-2.0
//
// The continuous runs that check the time slices of `ab` and `bench`, on simulated clusters.
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "experiment/slices_for_test.h"

namespace raftperf::experiment {
namespace {

class ContinuousRuns : public InSlices {
 protected:
  /// How the compared system or build differs from the other side.
  struct Behaviour {
    double in_slices = 1;
    double in_continuous_runs = 1;
    double resting_cores = 0;
  };

  void let_compared_system(Behaviour behaviour) {
    measurer_.capacity_per_s["mine"] = measurer_.capacity_per_s["libraft"];
    measurer_.change = [behaviour, this](const run::Plan& plan, run::SessionResult& result) {
      const double speed =
          measurer_.is_in_slices() ? behaviour.in_slices : behaviour.in_continuous_runs;
      const bool is_closed = plan.load.mode == load::LoadMode::kClosed;
      result.record.window.achieved_per_s *= is_compared(plan) && is_closed ? speed : 1;
      result.resting_cores = 0.1 + (is_compared(plan) ? behaviour.resting_cores : 0);
    };
  }

  [[nodiscard]] auto continuous_runs() const {
    return std::ranges::count_if(rows_, analysis::is_continuous_run);
  }

  void expect_in_summary(const analysis::Answer& answer, const std::string& part) const {
    EXPECT_NE(summary(answer).find(part), std::string::npos) << summary(answer);
  }
};

TEST_F(ContinuousRuns, ThatAgreeChangeNoFigureOfAb) {
  let_compared_system({.in_slices = 0.99, .in_continuous_runs = 0.96});
  const analysis::Answer answer = ab();
  EXPECT_EQ(conclusion_of(answer.statements).status, kDone);
  EXPECT_NEAR(gate().ratio.value().change.value(), 0.99, 1e-6);
  EXPECT_EQ(continuous_runs(), 2 * 4);
  EXPECT_EQ(measurer_.crowded_runs, 0);
  EXPECT_EQ(to_json(answer)["turn_check"]["outcome"], "agreed");
}

TEST_F(ContinuousRuns, DecideIfOnlyTheTurnsPutABuildWithinTheMargin) {
  let_compared_system({.in_slices = 0.99, .in_continuous_runs = 0.93});
  const analysis::Answer answer = ab();
  EXPECT_EQ(conclusion_of(answer.statements).status, kSlow);
  EXPECT_NEAR(gate().ratio.value().change.value(), 0.93, 1e-6);
  EXPECT_EQ(to_json(answer)["turn_check"]["outcome"], "overruled");
}

TEST_F(ContinuousRuns, FailABuildThatWorksOffABacklogWhileItRests) {
  let_compared_system({.in_continuous_runs = 0.85});
  const analysis::Answer answer = ab();
  EXPECT_EQ(conclusion_of(answer.statements).status, kSlow);
  EXPECT_NEAR(gate().ratio.value().change.value(), 0.85, 1e-6);
  EXPECT_EQ(measurer_.crowded_runs, 0);
  expect_in_summary(answer, "from plain runs alone, because the turns failed their check");
  expect_in_summary(answer, "new is 18 % higher in turns");
}

TEST_F(ContinuousRuns, DecideIfOneBuildIsBusierAtRestAndMayPassIt) {
  for (const auto& [speed, status] : {std::pair(0.5, kSlow), {0.99, kDone}}) {
    let_compared_system({.in_slices = 0.98, .in_continuous_runs = speed, .resting_cores = 0.3});
    const analysis::Answer answer = ab();
    EXPECT_EQ(conclusion_of(answer.statements).status, status);
    EXPECT_NEAR(gate().ratio.value().change.value(), speed, 1e-6);
    expect_in_summary(answer, "keeps 0.30 more cores busy");
  }
}

TEST_F(ContinuousRuns, DecideAtAFixedRateTooIfOneBuildIsBusierAtRest) {
  ASSERT_TRUE(options_.give("rate", "1000").ok());
  let_compared_system({});
  ab();
  EXPECT_EQ(continuous_runs(), 0);
  let_compared_system({.resting_cores = 1});
  const int crowded_before = measurer_.crowded_runs;
  EXPECT_TRUE(ab().slice_check.overrules);
  EXPECT_EQ(continuous_runs(), 2 * 6);
  EXPECT_EQ(measurer_.crowded_runs, 2 * crowded_before) << "only those that they replace";
}

TEST_F(ContinuousRuns, AcquitABuildThatOnlyTheTurnsCallWorse) {
  let_compared_system({.in_slices = 0.8});
  EXPECT_EQ(conclusion_of(ab().statements).status, kDone);
}

TEST_F(ContinuousRuns, ThatScatterLeaveAbUndecided) {
  let_compared_system({});
  int plain = 0;
  measurer_.change = [&, usual = measurer_.change](const auto& plan, run::SessionResult& result) {
    usual(plan, result);
    if (is_compared(plan) && !measurer_.is_in_slices()) {
      ++plain;
      result.record.window.achieved_per_s *= plain <= 4 ? 0.85 : plain % 2 == 0 ? 0.8 : 1.2;
    }
  };
  EXPECT_EQ(conclusion_of(ab().statements).status, kInvalid);
  EXPECT_EQ(gate().outcome, analysis::Verdict::kUnresolved);
}

TEST_F(ContinuousRuns, AreNeededForAPass) {
  let_compared_system({});
  ab();
  std::erase_if(rows_, analysis::is_continuous_run);
  EXPECT_EQ(gate().outcome, analysis::Verdict::kUnresolved);
}

TEST_F(ContinuousRuns, KeepAFailureOfTheirOwn) {
  measurer_.change = [this](const run::Plan& plan, run::SessionResult& result) {
    if (is_compared(plan) && !measurer_.is_in_slices()) {
      SimulatedMeasurer::fail(result.record, "stopped_serving");
    }
  };
  EXPECT_NE(conclusion_of(ab().statements).status, kDone);
  EXPECT_EQ(gate().outcome, analysis::Verdict::kWorse);
}

TEST_F(ContinuousRuns, RankABenchInWhichASystemGainsFromResting) {
  for (const bool finds_limit : {false, true}) {
    let_compared_system({.in_slices = 1.2, .in_continuous_runs = 0.8});
    const auto start = measurer_.now;
    const analysis::Answer answer = bench(finds_limit);
    EXPECT_LE(measurer_.now - start, finds_limit ? 4min + 10s : 2min);
    expect_in_summary(answer, "libraft completes the most writes: 1.25 times mine");
    expect_in_summary(answer, "the ratio of mine is 50 % higher in turns");
  }
}

TEST_F(ContinuousRuns, ThatAgreeChangeNoFigureOfABench) {
  let_compared_system({.in_slices = 1.2, .in_continuous_runs = 1.1});
  const analysis::Answer answer = bench();
  expect_in_summary(answer, "mine completes the most writes: 1.20 times libraft");
  EXPECT_EQ(answer.slice_check.rounds, 4U);
}

/// The compared system is a JVM whose speed in time slices doubles over so many rounds.
class RisingJvm : public ContinuousRuns {
 protected:
  analysis::Answer bench_rising_for(double rounds) {
    quick_within_ = 2min;
    measurer_.capacity_per_s["mine"] = measurer_.capacity_per_s["libraft"];
    measurer_.change = [rounds, this](const run::Plan& plan, run::SessionResult& result) {
      if (is_compared(plan)) {
        result.record.auto_warmup = {.status = "settled", .compiler_share = {0.5}};
        result.record.window.achieved_per_s *=
            std::exp2(std::min(0.0, measurer_.rounds_in_slices / rounds - 1));
      }
    };
    return bench();
  }
};

TEST_F(RisingJvm, CountsOnlyOnceItHasStopped) {
  const analysis::Answer answer = bench_rising_for(3);
  EXPECT_EQ(answer.rising_rounds, 2U);
  for (const analysis::SystemAnswer& system : answer.systems) {
    EXPECT_EQ(system.capacity.value().rounds, 10U);
    EXPECT_NEAR(system.capacity->throughput.value().estimate_per_s, 20'000, 500);
  }
}

TEST_F(RisingJvm, CannotLoseWhileItStillRises) {
  bench_rising_for(12);
  std::erase_if(rows_, [](const auto& row) { return is_continuous_run(row) || row.repeat > 8U; });
  const analysis::Answer answer = analysis::answer(rows_);
  EXPECT_FALSE(answer.contrast(0, 1, analysis::Question::kThroughput).decided());
  expect_in_summary(answer, "still rising");
}

}  // namespace
}  // namespace raftperf::experiment
