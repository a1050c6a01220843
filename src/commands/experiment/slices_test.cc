// SPDX-License-Identifier: Apache-2.0
//
// `bench` and `ab` on a simulated machine whose speed changes from one round to the next.
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "experiment/slices_for_test.h"
#include "report/answer.h"

namespace raftperf::experiment {
namespace {

using analysis::Verdict;

TEST_F(InSlices, AQuickBenchGivesEachVerdictByTheQuotientOfItsThroughputs) {
  for (const auto& [speed, noise, verdict, words] :
       {std::tuple(1.06, 0.01, Verdict::kBetter, "mine completes the most writes: 1.0"),
        {0.94, 0.01, Verdict::kWorse, "libraft completes the most writes: 1.0"},
        {1.0, 0.005, Verdict::kEqual, " are equal within 5 %."},
        {1.0, 0.15, Verdict::kUnresolved, " cannot be told apart."}}) {
    simulate(speed, noise);
    const analysis::Answer answer = bench();
    const std::size_t mine = answer.systems.at(0).label == "mine" ? 0 : 1;
    EXPECT_EQ(answer.contrast(mine, 1 - mine, analysis::Question::kThroughput).verdict(), verdict);
    EXPECT_NE(summary(answer).find(words), std::string::npos) << summary(answer);
    const auto json = to_json(answer);
    EXPECT_DOUBLE_EQ(json["pairs"][0]["max_throughput"]["ratio"].get<double>(),
                     json["systems"][0]["max_throughput"]["rate_per_s"].get<double>() /
                         json["systems"][1]["max_throughput"]["rate_per_s"].get<double>());
  }
  EXPECT_EQ(measurer_.crowded_runs, 0);
}

TEST_F(InSlices, AQuickBenchSpendsMostOfItsTimeOnThroughput) {
  measurer_.change = [](const run::Plan& /*plan*/, run::SessionResult& result) {
    result.record.response.quantiles.fill(25'000'000);  // No rate meets the target.
  };
  bench();
  EXPECT_EQ(std::ranges::count(rows_, "peak", &analysis::SweepRow::trial), 2 * 9);
  EXPECT_EQ(std::ranges::count(rows_, "plain", &analysis::SweepRow::trial), 2 * 4);
  EXPECT_EQ(std::ranges::count(rows_, "bracket", &analysis::SweepRow::trial), 2 * 2);
  EXPECT_EQ(std::ranges::count(rows_, "steady", &analysis::SweepRow::trial), 2 * 2);
}

TEST_F(InSlices, ThreeRoundsArePairedInAnyOrder) {
  bench();
  std::erase_if(rows_, [](const auto& row) { return row.trial == "peak" && row.repeat > 3U; });
  std::iter_swap(rows_.end() - 3, rows_.end() - 4);
  EXPECT_EQ(to_json(analysis::answer(rows_))["pairs"][0]["max_throughput"]["basis"], "rounds");
}

TEST_F(InSlices, AnUnsettledSystemLosesOnlyIfItHasStoppedCompiling) {
  bench();
  const auto verdict = [this] {
    return to_json(analysis::answer(rows_))["pairs"][0]["max_throughput"]["standing"];
  };
  std::ranges::find(rows_, "mine", &analysis::SweepRow::system)->auto_warmup = "unsettled";
  EXPECT_EQ(verdict(), "better");
  for (analysis::SweepRow& row : rows_) {
    row.rig_reasons = conclude::Codes(row.system == "mine" ? "jit" : "");
  }
  EXPECT_EQ(verdict(), "unresolved");
}

TEST_F(InSlices, OneDisturbedTrialDoesNotChangeTheClients) {
  measurer_.change = [](const run::Plan& plan, run::SessionResult& result) {
    result.record.window.achieved_per_s /=
        plan.out.value().filename() == "mine-clients-r1" ? 10 : 1;
  };
  const std::string text = summary(bench());
  EXPECT_NE(text.find("clients: 1,000\n"), std::string::npos) << text;
}

TEST_F(InSlices, ASystemThatStartsSlowlyGetsTheUsualClientsOnceItIsFast) {
  measurer_.capacity_per_s["mine"] = 200;
  measurer_.change = [this](const run::Plan& /*plan*/, run::SessionResult& /*result*/) {
    measurer_.capacity_per_s["mine"] = measurer_.is_in_slices() ? 5000 : 200;
  };
  bench();
  EXPECT_EQ(std::ranges::find(rows_, "mine-peak-r1", &analysis::SweepRow::folder)->outstanding,
            200U);
  EXPECT_EQ(std::ranges::find(rows_, "mine-peak-r2", &analysis::SweepRow::folder)->outstanding,
            1000U);
}

TEST_F(InSlices, ASystemGetsTheClientsThatServeItBetterAndTheResultSaysSo) {
  measurer_.capacity_per_s["mine"] = 100'000;
  for (const std::uint32_t best : {250U, 4000U}) {
    measurer_.change = [best](const run::Plan& plan, run::SessionResult& result) {
      const bool is_closed = plan.load.mode == load::LoadMode::kClosed;
      result.record.window.achieved_per_s /=
          is_compared(plan) && is_closed && plan.load.outstanding != best ? 2 : 1;
    };
    const analysis::Answer answer = bench();
    for (const analysis::SystemAnswer& system : answer.systems) {
      EXPECT_EQ(system.capacity.value().clients, system.label == "mine" ? best : 1000);
    }
    EXPECT_NE(summary(answer).find(best == 250 ? "clients: 250, but 1,000 for libraft"
                                               : "clients: 1,000, but 4,000 for mine"),
              std::string::npos)
        << summary(answer);
  }
}

TEST_F(InSlices, AnInterruptKeepsNoHalfRound) {
  measurer_.change = [this](const run::Plan& plan, run::SessionResult& /*result*/) {
    if (measurer_.is_in_slices() && is_compared(plan)) {
      signals_.stop();
    }
  };
  EXPECT_EQ(conclusion_of(bench().statements).status, kInterrupted);
  EXPECT_EQ(std::ranges::count(rows_, "peak", &analysis::SweepRow::trial), 0);
}

TEST_F(InSlices, ClustersThatRaftperfDidNotStartTakeLongOnesAndAreNeverFrozen) {
  ASSERT_TRUE(options_.give("nodes", "127.0.0.1:1").ok());
  EXPECT_EQ(to_json(bench())["pairs"][0]["max_throughput"]["basis"], "rounds");
  EXPECT_EQ(measurer_.rounds_in_slices + measurer_.freezes, 0);
}

TEST_F(InSlices, AbPassesACopyAndNoBuildWithATenthLess) {
  simulate(1);
  EXPECT_EQ(conclusion_of(ab().statements).status, kDone);
  simulate(0.9);
  EXPECT_EQ(conclusion_of(ab().statements).status, kSlow);
}

TEST_F(InSlices, AbComparesTwoSettingsOfOneProgram) {
  ASSERT_TRUE(options_.give("set", "election_timeout=1s").ok());
  ASSERT_TRUE(take_settings({"set=", "set=batch_max=8"}, builds_).ok());
  measurer_.change = [](const run::Plan& plan, run::SessionResult& result) {
    EXPECT_TRUE(plan.start.knobs.contains("election_timeout"));
    result.record.window.achieved_per_s *= plan.start.knobs.contains("batch_max") ? 0.8 : 1;
  };
  const analysis::Answer answer = ab();
  EXPECT_EQ(conclusion_of(answer.statements).status, kSlow) << summary(answer);
  EXPECT_EQ(answer.slice_check.rounds, 4U);
  EXPECT_EQ(take_settings({"set=a=1", "server_flags=-a"}, builds_).code(), ErrorCode::kInvalid);
}

TEST_F(InSlices, AbStatesOneRatioAgainstTheBaseline) {
  for (const auto& [speed, ratio, inverse] :
       {std::tuple(1.25, "1.25", "0.80"), {0.8, "0.80", "1.25"}}) {
    simulate(speed, 0);
    const analysis::Answer answer = ab();
    for (const std::string& text : {summary(answer), summary(analysis::answer(rows_))}) {
      EXPECT_NE(text.find(fmt::format("{} times the throughput", ratio)), std::string::npos)
          << text;
      EXPECT_EQ(text.find(" times "), text.rfind(" times ")) << text;
      EXPECT_EQ(text.find(inverse), std::string::npos) << text;
      EXPECT_LT(text.find("| baseline |"), text.find(fmt::format("| {} (", ratio))) << text;
    }
  }
}

TEST_F(InSlices, AbMeasuresEachClusterForTwentySecondsInEitherLoop) {
  options_.replace("measure", "5s");
  builds_.repeats = 2;
  for (const int clusters : {2, 4}) {
    ab();
    EXPECT_EQ(measurer_.clusters, clusters);
    EXPECT_EQ(std::ranges::count(rows_, 10.0, &analysis::SweepRow::measure_s), 4);
    EXPECT_EQ(measurer_.rounds_in_slices, 2);
    ASSERT_TRUE(options_.give("rate", "1000").ok());
  }
}

TEST_F(InSlices, AbTakesLongOnesIfTwoClustersCannotRunAtOnce) {
  measurer_.change = [this](const run::Plan& /*plan*/, run::SessionResult& result) {
    if (measurer_.is_running()) {
      result.error = {run::SessionFailure::kCluster, "address in use"};
    }
  };
  ab();
  EXPECT_EQ(rows_.size(), 12U);
  EXPECT_TRUE(notices_.ends_with(": address in use; continuing with one cluster at a time\n"));
  EXPECT_EQ(gate().outcome, analysis::Verdict::kEqual);
}

/// The parameter is the code of a failure that the faster side has once. tests/e2e checks that
/// sessions find such failures in real servers.
class FailureInSlices : public InSlices, public ::testing::WithParamInterface<std::string> {
 protected:
  /// Plants the failure in the compared side's run with this number, from 1; 0 only counts its
  /// runs.
  void plant(std::uint64_t moment) {
    runs_ = 0;
    measurer_.capacity_per_s["mine"] = 40'000;
    measurer_.change = [this, moment](const run::Plan& plan, run::SessionResult& result) {
      if (!is_compared(plan) || ++runs_ != moment) {
        return;
      }
      if (GetParam() == "exit_while_waiting") {
        return measurer_.fail_afterwards("node_exited");
      }
      if (GetParam() == "safety_violated") {
        result.record.safety.status = SafetyStatus::kViolated;
      } else {
        SimulatedMeasurer::fail(result.record, GetParam());
      }
      // Neither a caveat about the measurement nor an election may remove it.
      result.record.rig.status = moment % 2 == 0 ? RigStatus::kInvalid : RigStatus::kValid;
      result.record.cluster.leader_changes = 1;
    };
  }

  void expect_kept(const analysis::Answer& answer,
                   std::initializer_list<const char*> praise) const {
    const std::string text = summary(answer);
    EXPECT_NE(conclusion_of(answer.statements).status, kDone) << text;
    EXPECT_NE(text.find(GetParam() == "safety_violated" ? "SAFETY VIOLATED" : "FAILED: planted"),
              std::string::npos)
        << text;
    EXPECT_EQ(to_json(answer)["findings"][0]["code"],
              GetParam() == "exit_while_waiting" ? "node_exited" : GetParam());
    for (const char* words : praise) {
      EXPECT_EQ(text.find(words), std::string::npos) << text;
    }
  }

  std::uint64_t runs_ = 0;
};

TEST_P(FailureInSlices, IsKeptAtAnyMomentOfABench) {
  plant(0);
  ASSERT_EQ(conclusion_of(bench(true).statements).status, kDone);
  const std::uint64_t last = runs_;
  const auto drawn = [&](std::uint64_t i) {
    return 1 + scramble(GetParam().size() * 8 + i) % last;
  };
  for (const std::uint64_t moment : {std::uint64_t{1}, drawn(0), drawn(1), drawn(2), last}) {
    SCOPED_TRACE(moment);
    plant(moment);
    expect_kept(bench(true), {"mine completes", "mine sustains", "mine has the lowest"});
  }
}

TEST_P(FailureInSlices, IsKeptAtAnyMomentOfAb) {
  for (std::uint64_t moment = 1; moment <= builds_.repeats; ++moment) {
    SCOPED_TRACE(moment);
    plant(moment);
    expect_kept(ab(), {"No regression", "equal"});
    EXPECT_EQ(gate().outcome, analysis::Verdict::kWorse);
  }
}

INSTANTIATE_TEST_SUITE_P(Each, FailureInSlices,
                         ::testing::Values("node_exited", "exit_while_waiting", "stopped_serving",
                                           "refused_requests", "safety_violated"),
                         [](const auto& each) { return each.param; });

}  // namespace
}  // namespace raftperf::experiment
