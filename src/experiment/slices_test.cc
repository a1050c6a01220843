// SPDX-License-Identifier: Apache-2.0
//
// `bench` and `ab` on a simulated machine whose speed changes from one run to the next.
#include "experiment/slices.h"

#include <gtest/gtest.h>

#include <cmath>
#include <nlohmann/json.hpp>
#include <numbers>

#include "analysis/findings.h"
#include "analysis/margin.h"
#include "base/random.h"
#include "experiment/bench.h"
#include "experiment/simulation_for_test.h"
#include "experiment/sweep_runner.h"
#include "experiment/two_builds.h"
#include "report/answer.h"
#include "report/value_text.h"

namespace raftperf::experiment {
namespace {

using analysis::Contrast;
using analysis::Standing;
using SlicedGate = analysis::MarginResult::Outcome;

/// The second system, or the new build, relative to the first.
struct Rival {
  double speed = 1;
  double waits = 0;  ///< The share of its time, all of which elapses while it is frozen.
};

class Slices : public ExperimentTest {
 protected:
  Slices() { options_.replace("warmup", "1s"); }

  /// Unsliced runs deviate by 12 %, and those in the same slices by `sliced_noise`.
  void simulate(Rival rival, double sliced_noise = 0.01) {
    measurer_.capacity_per_s["mine"] = measurer_.capacity_per_s["libraft"];
    const auto change = [this, rival](bool is_sliced, double noise) {
      return [=, this](const run::Plan& plan, run::SessionResult& result) {
        const bool is_rival =
            plan.system == "mine" || plan.servers->choice.executable.ends_with("new");
        const double busy = is_rival && !is_sliced ? 1 - rival.waits : 1;
        if (plan.load.mode == load::LoadMode::kClosed) {
          result.record.window.achieved_per_s *=
              (is_rival ? rival.speed : 1) * busy * std::exp(noise * normal());
          result.record.cluster.server_cpu_share = {2 * busy};
        }
      };
    };
    measurer_.change = change(false, 0.12);
    measurer_.change_sliced = change(true, sliced_noise);
  }

  ExitStatus bench(bool has_passes = false) {
    const SearchGoal goal{.target = analysis::kDefaultTarget,
                          .within = has_passes ? 3min : 1min,
                          .precision = 0.1,
                          .has_passes = has_passes};
    Problems problems;
    const auto plans = plan_bench({"libraft", describe("mine")}, options_, goal, place_).value();
    return conclusion_of(run_bench(plans, context_, results_, problems)).status;
  }

  [[nodiscard]] analysis::Answer stored_answer() const {
    return analysis::answer(sweep::read_rows_of(results_.path()).value());
  }

  /// Six repeats, in a folder of their own.
  std::vector<analysis::SweepRow> ab() {
    const auto plan = plan_two_builds(builds_, options_, place_).value();
    auto results = sweep::SweepFolder::open(folder() / std::to_string(++folders_)).value();
    SweepRunner runner(context_, results);
    if (plan.has_slices) {
      runner.use_slices();
    }
    runner.measure(plan.runs, {0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11});
    return results.rows();
  }

  [[nodiscard]] analysis::MarginResult gate(const std::vector<analysis::SweepRow>& rows) const {
    return check_margin(
        analysis::compare_values(rows),
        {.baseline = builds_.baseline, .candidate = builds_.candidate, .margin = 0.05});
  }

  void throughput_measured(const std::vector<analysis::SweepRow>& rows) override {
    ladder_rows_at_throughput_ = std::ranges::count(rows, "ladder", &analysis::SweepRow::trial);
  }

  std::optional<std::ptrdiff_t> ladder_rows_at_throughput_;

 private:
  double normal() {
    const double radius = std::sqrt(2 * random_exponential(1, ++draws_));
    return radius * std::sin(2 * std::numbers::pi * std::exp(-random_exponential(1, ++draws_)));
  }

  std::string program(const std::string& name) {
    std::string path = write(name, name);
    std::filesystem::permissions(path, std::filesystem::perms::owner_all);
    return path;
  }

  const TwoBuilds builds_{
      .system = "libraft", .baseline = program("old"), .candidate = program("new")};
  std::uint64_t draws_ = 0;
  int folders_ = 0;
};

struct Case {
  const char* name;
  Rival rival;
  double sliced_noise;
  Standing standing;  ///< Of the rival.
  const char* headline;
};

class SlicedVerdict : public Slices, public ::testing::WithParamInterface<Case> {};

TEST_P(SlicedVerdict, OfAQuickBench) {
  simulate(GetParam().rival, GetParam().sliced_noise);
  ASSERT_EQ(bench(), kDone) << notices_;
  const analysis::Answer answer = stored_answer();
  const std::size_t mine = answer.systems.at(0).label == "mine" ? 0 : 1;
  const Contrast found = answer.contrast(mine, 1 - mine, analysis::Question::kThroughput);
  EXPECT_EQ(found.basis, Contrast::Basis::kSlices);
  EXPECT_EQ(found.standing(), GetParam().standing);
  EXPECT_NEAR(found.change.value(), GetParam().rival.speed, GetParam().sliced_noise);
  const std::string headline = report::answer_sentence(answer);
  EXPECT_NE(headline.find(GetParam().headline), std::string::npos) << headline;
  EXPECT_EQ(std::ranges::count(results_.rows(), "ladder", &analysis::SweepRow::trial), 0);
  EXPECT_EQ(measurer_.crowded_runs, 0);
  EXPECT_FALSE(measurer_.is_running());
}

INSTANTIATE_TEST_SUITE_P(
    Each, SlicedVerdict,
    ::testing::Values(
        Case{"Better", {1.06}, 0.01, Standing::kBetter, "mine completes the most writes: 1.0"},
        Case{"Worse", {0.94}, 0.01, Standing::kWorse, "libraft completes the most writes: 1.0"},
        Case{"Equal", {1}, 0.01, Standing::kEqual, " are equal within 5 %."},
        Case{"Unresolved", {1}, 0.1, Standing::kUnresolved, " cannot be told apart."}),
    [](const auto& each) { return each.param.name; });

TEST_F(Slices, ASystemThatWaitsKeepsItsUnslicedIntervalWithANote) {
  simulate({.speed = 2, .waits = 0.3});
  ASSERT_EQ(bench(), kDone) << notices_;
  const auto json = to_json(stored_answer());
  EXPECT_EQ(json["pairs"][0]["max_throughput"]["basis"], "rounds");
  for (const auto& system : json["systems"]) {
    EXPECT_NEAR(system["max_throughput"]["rate_per_s"].get<double>(),
                system["label"] == "mine" ? 28'000 : 20'000, 2500);
  }
  const std::string text = report::answer_text(stored_answer());
  const std::size_t note = text.find("slices favour mine over ");
  ASSERT_NE(note, std::string::npos) << text;
  EXPECT_EQ(text.find(" by 4", note), text.find(" by ", note)) << text;
}

TEST_F(Slices, TheThroughputIsAnnouncedBeforeThePassesAndLeavesNoRecordOfSlices) {
  simulate({});
  ASSERT_EQ(bench(true), kDone) << notices_;
  EXPECT_EQ(ladder_rows_at_throughput_, 0);
  EXPECT_EQ(measurer_.slicings, 10);
  for (const auto& entry : std::filesystem::directory_iterator(results_.path())) {
    EXPECT_EQ(entry.path().filename(), "sweep.csv");
  }
}

TEST_F(Slices, AnUnsettledSystemLosesOnlyIfItHasStoppedCompiling) {
  ASSERT_EQ(bench(), kDone) << notices_;
  auto rows = results_.rows();
  const auto standing = [&rows] {
    return to_json(analysis::answer(rows))["pairs"][0]["max_throughput"]["standing"];
  };
  std::ranges::find(rows, "mine", &analysis::SweepRow::system)->auto_warmup = "unsettled";
  EXPECT_EQ(standing(), "better");
  for (analysis::SweepRow& row : rows) {
    row.rig_reasons = conclude::Codes(row.system == "mine" ? "jit" : "");
  }
  EXPECT_EQ(standing(), "unresolved");
}

TEST_F(Slices, AnElectionCostsOnlyItsRound) {
  measurer_.change_sliced = [this](const run::Plan& /*plan*/, run::SessionResult& result) {
    result.record.cluster.leader_changes = measurer_.slicings == 2 ? 1 : 0;
  };
  ASSERT_EQ(bench(), kDone) << notices_;
  for (const analysis::SweepRow& row : results_.rows()) {
    EXPECT_EQ(row.sliced_per_s.has_value(), row.trial == "peak" && row.repeat != 3U) << row.folder;
  }
}

TEST_F(Slices, AViolationInThemIsKeptAndLeads) {
  measurer_.change_sliced = [](const run::Plan& plan, run::SessionResult& result) {
    result.record.safety.status =
        plan.system == "mine" ? SafetyStatus::kViolated : SafetyStatus::kOk;
  };
  EXPECT_EQ(bench(), kInvalid);
  EXPECT_TRUE(report::answer_sentence(stored_answer()).starts_with("SAFETY VIOLATED: mine"));
  EXPECT_TRUE(std::filesystem::exists(results_.path() / "mine-peak-r1-slices"));
}

TEST_F(Slices, AnInterruptKeepsNoHalfRoundAndStopsAllClusters) {
  measurer_.change_sliced = [this](auto& /*plan*/, auto& /*result*/) { signals_.stop(); };
  EXPECT_EQ(bench(), kInterrupted);
  EXPECT_FALSE(results_.rows().back().sliced_per_s);
  EXPECT_FALSE(measurer_.is_running());
}

TEST_F(Slices, AClusterThatRaftperfDidNotStartIsNeverFrozen) {
  ASSERT_TRUE(options_.give("nodes", "127.0.0.1:1").ok());
  ASSERT_EQ(bench(), kDone) << notices_;
  EXPECT_EQ(measurer_.slicings + measurer_.freezes, 0);
  EXPECT_EQ(to_json(stored_answer())["pairs"][0]["max_throughput"]["basis"], "rounds");
}

TEST_F(Slices, AbPassesACopyAndNoBuildWithATenthLess) {
  constexpr int kComparisons = 5;
  for (const auto& [rival, outcome] : {std::pair(Rival{}, SlicedGate::kWithin),
                                       {Rival{.speed = 0.9}, SlicedGate::kWorse},
                                       {Rival{.waits = 0.09}, SlicedGate::kWorse}}) {
    simulate(rival);
    for (int i = 0; i < kComparisons; ++i) {
      EXPECT_EQ(gate(ab()).outcome, outcome) << rival.speed << " " << rival.waits;
    }
  }
  simulate({.waits = 0.15});
  EXPECT_NE(gate(ab()).outcome, SlicedGate::kWithin);
  EXPECT_EQ(measurer_.crowded_runs, 0);
  EXPECT_FALSE(measurer_.is_running());
}

TEST_F(Slices, AbNamesTheBuildThatSlicesShowToBeBetter) {
  measurer_.change = [this](const run::Plan& plan, run::SessionResult& result) {
    const bool is_new = plan.servers->choice.executable.ends_with("new");
    result.record.window.achieved_per_s *= !is_new ? 1 : measurer_.slicings < 4 ? 0.8 : 1.6;
  };
  measurer_.change_sliced = [](const run::Plan& plan, run::SessionResult& result) {
    result.record.window.achieved_per_s *=
        plan.servers->choice.executable.ends_with("new") ? 1.1 : 1;
  };
  const std::string sentence = report::values_sentence(analysis::compare_values(ab()));
  EXPECT_NE(sentence.find("/new is better, with 1.10 times"), std::string::npos) << sentence;
}

TEST_F(Slices, AbWithARateHasNone) {
  ASSERT_TRUE(options_.give("rate", "1000").ok());
  EXPECT_EQ(ab().size(), 12U);
  EXPECT_EQ(measurer_.slicings + measurer_.freezes, 0);
}

TEST_F(Slices, AbGoesOnWithoutThemIfTwoClustersCannotRunAtOnce) {
  measurer_.change = [this](const run::Plan& /*plan*/, run::SessionResult& result) {
    if (measurer_.is_running()) {
      result.error = {run::SessionFailure::kCluster, "address in use"};
    }
  };
  const auto rows = ab();
  EXPECT_EQ(rows.size(), 12U);
  EXPECT_TRUE(notices_.ends_with(": address in use; continuing with one cluster at a time\n"));
  EXPECT_EQ(gate(rows).ratio.value().basis, Contrast::Basis::kRounds);
}

}  // namespace
}  // namespace raftperf::experiment
