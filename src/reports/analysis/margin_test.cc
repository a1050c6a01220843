// SPDX-License-Identifier: Apache-2.0
#include "analysis/margin.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <cmath>
#include <random>

namespace raftperf::analysis {
namespace {

struct Build {
  double per_s = 1000;
  double p50_ns = 1e6;
  double p99_ns = 3e6;
  double failed = 0;
};

/// Six interleaved repeats of two builds. Each metric of each run has its own noise.
std::vector<SweepRow> runs_of(const Build& old_build, const Build& new_build, bool is_closed,
                              unsigned seed = 1) {
  std::mt19937 random(seed);
  std::lognormal_distribution<double> noise(0, 0.03);
  std::vector<SweepRow> rows;
  for (std::uint64_t run = 0; run < 12; ++run) {
    const Build& build = run % 2 == 0 ? old_build : new_build;
    SweepRow row{{.system = "x", .variant = run % 2 == 0 ? "executable=old" : "executable=new"}};
    row.mode = is_closed ? "closed" : "open";
    row.outstanding = 10;
    row.offered_per_s = is_closed ? std::nullopt : std::optional(1000.0);
    row.repeat = run / 2 + 1;
    row.start_utc = fmt::format("2026-01-01T00:00:{:02}Z", run);
    row.achieved_per_s = build.per_s * noise(random);
    row.p50_ns = std::llround(build.p50_ns * noise(random));
    row.p99_ns = std::llround(build.p99_ns * noise(random));
    row.scheduled = 100'000;
    row.ok = 100'000 - std::llround(1e5 * std::min(1.0, build.failed * noise(random)));
    rows.push_back(row);
  }
  return rows;
}

MarginResult gate(const std::vector<SweepRow>& rows, std::optional<double> p99_margin = {}) {
  return check_margin(
      rows, {.baseline = "old", .candidate = "new", .margin = 0.2, .p99_margin = p99_margin});
}

TEST(Gate, PassesAnEqualBuildAndFailsOneThatRefusesMore) {
  for (const bool is_closed : {false, true}) {
    EXPECT_EQ(gate(runs_of({}, {}, is_closed)).outcome, Verdict::kEqual);
    EXPECT_EQ(gate(runs_of({.failed = 0.005}, {.failed = 0.005}, is_closed)).outcome,
              Verdict::kEqual);
    const MarginResult result = gate(runs_of({.failed = 0.005}, {.failed = 0.5}, is_closed));
    EXPECT_EQ(result.outcome, Verdict::kWorse);
    EXPECT_NEAR(result.failed.value_or(0), 0.5, 0.03);
    const auto values =
        compare_values(runs_of({.failed = 0.005}, {.p50_ns = 5e5, .failed = 0.5}, is_closed)).at(0);
    EXPECT_EQ(values.values.front().label, "old");
    EXPECT_EQ(values.leaders().size(), 1U);
  }
}

TEST(Gate, TheMarginAlsoAppliesToTheShareThatIsServed) {
  auto rows = runs_of({}, {}, false);
  const auto outcome_with = [&rows](std::uint64_t ok_of_new) {
    for (SweepRow& row : rows) {
      row.ok = row.variant.ends_with("new") ? ok_of_new : 20'000;
    }
    return gate(rows).outcome;
  };
  EXPECT_EQ(outcome_with(13'000), Verdict::kWorse) << "35 % less is served, and 9 % more fails";
  EXPECT_EQ(outcome_with(18'000), Verdict::kEqual);
}

TEST(Gate, ABaselineThatFailsDoesNotExcuseASlowCandidate) {
  EXPECT_EQ(gate(runs_of({.failed = 0.002}, {.per_s = 100}, true)).outcome, Verdict::kWorse);
  EXPECT_NE(gate(runs_of({.failed = 0.002}, {.p50_ns = 1e7}, false)).outcome, Verdict::kEqual);
  EXPECT_EQ(gate(runs_of({.failed = 0.002}, {}, false)).outcome, Verdict::kEqual);
}

TEST(Gate, AFewRefusalsOfTheBaselineMakeNoSlowBuildBetter) {
  for (const bool is_closed : {false, true}) {
    const Build slow = is_closed ? Build{.per_s = 100} : Build{.p50_ns = 1e7};
    const ValueComparison values =
        compare_values(runs_of({.failed = 0.002}, slow, is_closed)).at(0);
    EXPECT_EQ(values.pairs.at(0).verdict(values.metrics), Verdict::kUnresolved);
  }
}

TEST(Gate, ACandidateIsWorseOnlyByAFailureThatTheBaselineDoesNotShare) {
  auto rows = runs_of({}, {}, true);
  rows[0].findings.add("stopped_serving");
  rows[1].findings.add("stopped_serving");
  EXPECT_EQ(gate(rows).outcome, Verdict::kUnresolved);
  rows[3].findings.add("node_exited");
  EXPECT_EQ(gate(rows).outcome, Verdict::kWorse);
}

TEST(Gate, FailsABuildWhoseTailAloneIsMuchWorse) {
  for (const bool is_closed : {false, true}) {
    const auto rows = runs_of({}, {.p99_ns = 5.6 * 3e6}, is_closed);
    EXPECT_EQ(gate(rows).outcome, Verdict::kWorse);
    EXPECT_EQ(gate(rows).metric, Metric::kP99);
    EXPECT_EQ(gate(rows, 9).outcome, Verdict::kEqual);
  }
}

TEST(Gate, AClosedLoopNamesATailThatItAllows) {
  const auto rows = runs_of({}, {.p99_ns = 6e6}, true);
  EXPECT_EQ(gate(rows).outcome, Verdict::kEqual);
  EXPECT_EQ(gate(rows).metric, Metric::kAchieved);
  EXPECT_NEAR(*gate(rows).got_worse.at(Metric::kP99).change, 2, 0.2);
  EXPECT_EQ(gate(rows, 0.5).outcome, Verdict::kWorse);
  EXPECT_EQ(gate(runs_of({}, {}, true), 0.5).outcome, Verdict::kEqual);
}

TEST(Gate, AnOpenLoopFailsATailThatIsCertainlyBeyondTheMargin) {
  const MarginResult result = gate(runs_of({}, {.p99_ns = 6e6}, false));
  EXPECT_EQ(result.outcome, Verdict::kWorse);
  EXPECT_EQ(result.margin, 0.2);
}

TEST(Gate, TheTailNeverHasLessRoomThanTheMargin) {
  const MarginCheck check{.baseline = "old", .candidate = "new", .margin = 4};
  EXPECT_EQ(check_margin(runs_of({}, {.p99_ns = 12e6}, false), check).outcome, Verdict::kEqual);
}

/// How many of 200 comparisons pass a build with that multiple of the p99. The logarithm of a run's
/// p99 deviates by 0.37, as that of the noisiest system does between the published rounds.
int passes_with_noisy_tail(double multiple, bool is_closed) {
  int passed = 0;
  for (unsigned seed = 0; seed < 200; ++seed) {
    std::mt19937 random(1000 + seed);
    std::lognormal_distribution<double> noise(0, 0.37);
    auto rows = runs_of({}, {.p99_ns = multiple * 3e6}, is_closed, seed);
    for (SweepRow& row : rows) {
      row.p99_ns = std::llround(static_cast<double>(row.p99_ns.value()) * noise(random));
    }
    passed += gate(rows).outcome == Verdict::kEqual ? 1 : 0;
  }
  return passed;
}

TEST(Gate, ANoisyTailPassesACopyEightTimesInTenAndNeverAMuchWorseBuild) {
  for (const bool is_closed : {false, true}) {
    EXPECT_GE(passes_with_noisy_tail(1, is_closed), 160) << is_closed;
    EXPECT_EQ(passes_with_noisy_tail(5.6, is_closed), 0) << is_closed;
  }
}

TEST(Gate, AWorseCandidateNeverTurnsAFailureIntoAPass) {
  std::mt19937 random(54);
  const auto up_to = [&random](double most) {
    return std::uniform_real_distribution(0.0, most)(random);
  };
  const auto any_build = [&] {
    return Build{.per_s = 800 + up_to(300),
                 .p50_ns = 1e6 + up_to(3e5),
                 .p99_ns = 3e6 + up_to(1e6),
                 .failed = random() % 2 == 0 ? 0 : std::pow(10, -up_to(4))};
  };
  int passed = 0;
  int failed = 0;
  for (unsigned seed = 0; seed < 300; ++seed) {
    const Build baseline = any_build();
    const Build candidate = any_build();
    const auto passes = [&](const Build& build) {
      return gate(runs_of(baseline, build, seed % 2 == 0, seed), 0.2).outcome == Verdict::kEqual;
    };
    if (passes(candidate)) {
      ++passed;
      continue;
    }
    ++failed;
    for (double Build::*number : {&Build::per_s, &Build::p50_ns, &Build::p99_ns, &Build::failed}) {
      Build worse = candidate;
      worse.*number = number == &Build::per_s ? worse.per_s / (1 + up_to(1))
                                              : worse.*number * (1 + up_to(1)) + up_to(0.01);
      EXPECT_FALSE(passes(worse)) << seed;
    }
  }
  EXPECT_GT(passed, 30);
  EXPECT_GT(failed, 30);
}

}  // namespace
}  // namespace raftperf::analysis
