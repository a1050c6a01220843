// SPDX-License-Identifier: Apache-2.0
#include "experiment/ab/two_builds.h"

#include <gtest/gtest.h>

#include "conclude/statements.h"
#include "experiment/simulation_for_test.h"
#include "experiment/sweep/strategy.h"
#include "report/value_text.h"

namespace raftperf::experiment {
namespace {

class TwoBuildsTest : public ExperimentTest {
 protected:
  std::string program(const std::string& name) {
    std::string path = write(name, name);
    std::filesystem::permissions(path, std::filesystem::perms::owner_all);
    return path;
  }

  const TwoBuilds builds_{
      .system = "libraft", .baseline = program("old"), .candidate = program("new"), .repeats = 4};
};

TEST_F(TwoBuildsTest, TakeTurnsSoThatASlowingMachineHidesNoRegression) {
  const auto plan = plan_two_builds(builds_, options_, place_);
  ASSERT_TRUE(plan.ok()) << plan.error();
  std::string order;
  measurer_.change = [&](const run::Plan& session, run::SessionResult& result) {
    const bool is_new = session.servers->choice.executable.ends_with("new");
    order += is_new ? 'B' : 'A';
    result.record.window.achieved_per_s =
        (is_new ? 700 : 1000) * std::pow(0.95, static_cast<double>(order.size()));
  };
  run_sweep(*plan, {0, 1, 2, 3, 4, 5, 6, 7}, context_, results_);
  EXPECT_EQ(plan->runs.size(), 8U);
  EXPECT_EQ(order, "ABBAABBA");
  const auto conclude_at = [&](double margin) {
    const analysis::MarginCheck check{builds_.baseline, builds_.candidate, margin};
    return conclude::conclusion_of(
        {report::margin_statement(check, check_margin(results_.rows(), check))});
  };
  EXPECT_EQ(conclude_at(0.1).headline,
            fmt::format("REGRESSION: {} is more than 10 % worse than {}: it has 0.70 times the "
                        "throughput (0.63 to 0.77).",
                        builds_.candidate, builds_.baseline));
  EXPECT_EQ(conclude_at(0.1).status, kSlow);
  EXPECT_TRUE(conclude_at(0.3).headline.starts_with("UNDECIDED whether "));
  EXPECT_EQ(conclude_at(0.3).status, kInvalid);
  EXPECT_TRUE(conclude_at(0.4).headline.starts_with("No regression: "));
  EXPECT_EQ(conclude_at(0.4).status, kDone);
}

TEST_F(TwoBuildsTest, AWorseTailAloneFailsTheJob) {
  const SweepSchedule plan = plan_two_builds(builds_, options_, place_).value();
  measurer_.change = [](const run::Plan& session, run::SessionResult& result) {
    if (session.servers->choice.executable.ends_with("new")) {
      auto& quantiles = result.record.response.quantiles;
      std::fill(quantiles.begin() + 1, quantiles.end(), 5'600'000);
      result.record.if_lost_were_infinite = quantiles;
    }
  };
  run_sweep(plan, {0, 1, 2, 3, 4, 5, 6, 7}, context_, results_);
  analysis::MarginCheck check{builds_.baseline, builds_.candidate, 0.25};
  const auto concluded = [&] {
    return conclude::conclusion_of(
        {report::margin_statement(check, check_margin(results_.rows(), check))});
  };
  EXPECT_EQ(concluded().status, kSlow);
  EXPECT_EQ(concluded().headline,
            fmt::format("REGRESSION: {} is more than 200 % worse than {}: it has 5.60 times the "
                        "p99 (5.60 to 5.60).",
                        builds_.candidate, builds_.baseline));
  check.p99_margin = 5;
  EXPECT_EQ(concluded().status, kDone);
  EXPECT_TRUE(concluded().headline.ends_with("within its margin of 500 %."));
}

TEST_F(TwoBuildsTest, OnlyAJvmWithoutAGivenWarmUpGetsTheAutomaticOne) {
  TwoBuilds builds = builds_;
  const auto warms_up = [&] {
    return plan_two_builds(builds, options_, place_).value().runs.at(0).session.auto_warmup;
  };
  EXPECT_FALSE(warms_up());
  builds.system = write("jvm.toml", read_file(describe("mine")).value() +
                                        "\n[requires.java]\ncommand = 'echo 17'\nminimum = '17'\n");
  EXPECT_TRUE(warms_up());
  ASSERT_TRUE(options_.give("warmup", "10s").ok());
  EXPECT_FALSE(warms_up());
}

TEST_F(TwoBuildsTest, MistakesEndTheCommandBeforeAnyRun) {
  TwoBuilds builds = builds_;
  builds.candidate = "./missing";
  EXPECT_EQ(plan_two_builds(builds, options_, place_).error(),
            "./missing: no such file; give the path of the server's program");
  builds.candidate = builds.baseline;
  EXPECT_TRUE(plan_two_builds(builds, options_, place_).error().starts_with("both builds are "));
  ASSERT_TRUE(options_.give("server-flags", "--id={nod}").ok());
  EXPECT_TRUE(plan_two_builds(builds_, options_, place_).error().starts_with("--server-flags: "));
}

}  // namespace
}  // namespace raftperf::experiment
