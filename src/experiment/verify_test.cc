// SPDX-License-Identifier: Apache-2.0
#include "experiment/verify.h"

#include <gtest/gtest.h>

#include "experiment/simulation_for_test.h"

namespace raftperf::experiment {
namespace {

class Verify : public ExperimentTest {
 protected:
  VerifyOutcome check(const std::string& only) {
    return run_verify({.system = "libraft",
                       .options = options_,
                       .only = parse_verify_checks(only).value(),
                       .out = folder()},
                      context_);
  }
};

TEST_F(Verify, CombinesItsLoadWithTheUsersOptionsAndEndsAtARefusal) {
  ASSERT_TRUE(options_.give("cluster-size", "5").ok());
  fail_runs_of("libraft", run::SessionFailure::kRefused);
  const VerifyOutcome outcome = check("");
  EXPECT_EQ(outcome.status, kNoCluster);
  EXPECT_EQ(outcome.problem, "permission denied");
  ASSERT_EQ(measurer_.plans.size(), 1U);
  const run::Plan& plan = measurer_.plans.front();
  EXPECT_EQ(plan.nodes(), 5);
  EXPECT_EQ(plan.load.schedule.rate.per_second(), 500);
  EXPECT_TRUE(plan.faults.schedule.at(0).text.starts_with("stop-leader@"));
  EXPECT_EQ(plan.out, folder() / "stall-open");
}

TEST_F(Verify, ReportsASafetyViolationEvenIfInterrupted) {
  measurer_.change = [this](const run::Plan& /*plan*/, run::SessionResult& result) {
    result.record.safety.status = SafetyStatus::kViolated;
    signals_.stop();
  };
  const VerifyOutcome outcome = check("modes");
  EXPECT_EQ(outcome.status, kInvalid);
  ASSERT_EQ(outcome.checks.size(), 1U);
  EXPECT_EQ(outcome.checks.front().name, "safety");
}

TEST_F(Verify, CannotDecideTheStallOfAClusterThatItDidNotStart) {
  ASSERT_TRUE(options_.give("nodes", "127.0.0.1:1").ok());
  const VerifyOutcome outcome = check("stall");
  EXPECT_EQ(outcome.status, kInvalid);
  EXPECT_EQ(outcome.checks.at(0).outcome, verify::Check::Outcome::kUndecided);
  EXPECT_TRUE(measurer_.plans.empty());
}

}  // namespace

}  // namespace raftperf::experiment
