// SPDX-License-Identifier: Apache-2.0
#include "experiment/verify/verify.h"

#include <gtest/gtest.h>

#include <fstream>

#include "experiment/simulation_for_test.h"
#include "record/histogram_log.h"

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

/// Gives the simulated runs the files that verify reads, without any seconds.
void write_empty_run(const run::SessionResult& result) {
  std::filesystem::create_directories(result.folder);
  std::ofstream(result.folder / "timeline.csv") << "second,phase\n";
  ASSERT_TRUE(record::HistogramLog::create(result.folder / "run.hlog", {}));
}

TEST_F(Verify, NamesTheChecksThatOnlyTakes) {
  EXPECT_EQ(parse_verify_checks("admission,stall")->size(), 10U);
  EXPECT_TRUE(parse_verify_checks("")->empty());
  for (const char* text : {"overlord", "stall,", ","}) {
    EXPECT_NE(parse_verify_checks(text).error().find("unknown check; use stall, modes, admission"),
              std::string::npos);
  }
}

TEST_F(Verify, ChecksOverloadAndSyncsOnOneClusterAndLengthensWhatIsUndecided) {
  measurer_.change = [](const run::Plan& /*plan*/, run::SessionResult& result) {
    write_empty_run(result);
  };
  const VerifyOutcome outcome = check("overload,shared-syncs");
  EXPECT_EQ(outcome.headline, "libraft passes 1 of 2 checks; 1 could not be decided.");
  EXPECT_EQ(outcome.status, kInvalid);
  ASSERT_EQ(measurer_.plans.size(), 5U) << outcome.problem;
  EXPECT_EQ(measurer_.clusters, 1);
  EXPECT_FALSE(measurer_.is_running());
  EXPECT_EQ(measurer_.plans.front().durability, "fsync");
  EXPECT_TRUE(measurer_.plans.front().start.faults.sync_delay);
  EXPECT_EQ(measurer_.plans.back().load.schedule.measure, 40s);
  EXPECT_EQ(measurer_.plans.back().out, folder() / "shared-syncs-x8");
}

TEST_F(Verify, DelaysTheSyncsBeforeTheLoadBeginsWhateverTheUsersBurst) {
  ASSERT_TRUE(options_.give("burst", "10").ok());
  measurer_.change = [](const run::Plan& /*plan*/, run::SessionResult& result) {
    write_empty_run(result);
  };
  const VerifyOutcome outcome = check("shared-syncs");
  ASSERT_FALSE(measurer_.plans.empty()) << outcome.problem;
  const run::Plan& plan = measurer_.plans.front();
  EXPECT_TRUE(plan.faults.schedule.at(0).text.ends_with("@0s+4s"));
  EXPECT_EQ(plan.load.schedule.rate.per_second(), 1);
  EXPECT_EQ(plan.load.schedule.highest_rate().per_second(), 500);
  EXPECT_EQ(plan.load.schedule.burst, 1U);
}

TEST_F(Verify, AddsUpWritesAndSnapshotsOnOneCluster) {
  measurer_.change = [](const run::Plan& /*plan*/, run::SessionResult& result) {
    write_empty_run(result);
    result.record.books.ok = 100'000;
    result.record.cluster.nodes.resize(2);
    std::filesystem::create_directory(result.folder / "logs");
    std::ofstream(result.folder / "logs/node1.log") << R"({"event":"snapshot"})" << '\n'
                                                    << R"({"event":"snapshot_installed"})" << '\n';
  };
  const VerifyOutcome outcome = check("snapshot-interval");
  EXPECT_EQ(outcome.status, kDone) << outcome.problem;
  EXPECT_EQ(outcome.checks.at(0).measured, "3 in 300,000 writes");
  EXPECT_EQ(measurer_.clusters, 1);
  EXPECT_EQ(measurer_.plans.front().profile, "uniform");
}

TEST_F(Verify, NeitherRepeatsAFailureNorReusesItsCluster) {
  measurer_.change = [](const run::Plan& plan, run::SessionResult& result) {
    write_empty_run(result);
    if (plan.faults.schedule.empty()) {
      SimulatedMeasurer::fail(result.record, "node_exited");
    }
  };
  const VerifyOutcome outcome = check("overload,shared-syncs");
  EXPECT_EQ(outcome.headline, "libraft fails 1 of 2 checks: overload.");
  EXPECT_EQ(outcome.status, kOverloaded);
  EXPECT_EQ(measurer_.cluster_of_run, (std::vector{1, 2, 2, 2, 2}));
}

TEST_F(Verify, OnlyComparesTheReplicasOfAClusterThatItDidNotStart) {
  ASSERT_TRUE(options_.give("nodes", "127.0.0.1:1,127.0.0.1:2").ok());
  measurer_.change = [](const run::Plan& /*plan*/, run::SessionResult& result) {
    write_empty_run(result);
    result.record.cluster.nodes.resize(2);
    result.record.verification.equal_checksums = 2;
  };
  const VerifyOutcome outcome = check("admission");
  EXPECT_EQ(outcome.headline, "libraft passes 1 of 9 checks; 8 could not be decided.");
  EXPECT_TRUE(outcome.checks.back().remark.ends_with("omit --nodes"));
  ASSERT_EQ(measurer_.plans.size(), 1U);
  EXPECT_TRUE(measurer_.plans.front().faults.schedule.empty());
}

TEST_F(Verify, DoesNotPassWithoutADecidedSafetyCheck) {
  using enum verify::Check::Outcome;
  EXPECT_FALSE(has_passed_safety_check({{.name = "modes", .outcome = kPassed},
                                        {.name = "replicas", .outcome = kUndecided},
                                        {.name = "log", .outcome = kUndecided}}));
  EXPECT_TRUE(has_passed_safety_check({{.name = "log", .outcome = kPassed}}));
}

}  // namespace

}  // namespace raftperf::experiment
