// SPDX-License-Identifier: Apache-2.0
#include "conclude/conclusion.h"

#include <gtest/gtest.h>

#include "conclude/statements.h"

namespace raftperf::conclude {
namespace {

Conclusion of_codes(std::initializer_list<const char*> codes) {
  Statements statements;
  for (const char* code : codes) {
    statements.push_back(statement(code));
  }
  return conclusion_of(statements);
}

TEST(Conclusion, TheMostSeriousFindingDecidesTheExitStatus) {
  EXPECT_EQ(of_codes({}).status, kDone);
  EXPECT_EQ(of_codes({"steal", "changed", "interrupted"}).status, kDone);
  EXPECT_EQ(of_codes({"command_interrupted", "safety_violated"}).status, kInvalid);
  EXPECT_EQ(of_codes({"node_exited", "safety_violated"}).status, kInvalid);
  EXPECT_TRUE(of_codes({"books"}).has_only_caveats);
  for (const char* worse : {"node_exited", "safety_violated", "check_unfinished", "not_written"}) {
    EXPECT_FALSE(of_codes({"books", worse}).has_only_caveats) << worse;
  }
  EXPECT_EQ(of_codes({"books", "check_timed_out", "node_exited"}).status, kOverloaded);
  EXPECT_EQ(of_codes({"check_unfinished", "command_interrupted"}).status, kInterrupted);
  EXPECT_EQ(of_codes({"dropped", "check_timed_out"}).status, kInvalid);
  EXPECT_EQ(of_codes({"runs_invalid", "no_cluster"}).status, kNoCluster);
  EXPECT_EQ(of_codes({"over_target", "dropped"}).status, kOverloaded);
  EXPECT_EQ(of_codes({"not_written", "over_target"}).status, kSlow);
  EXPECT_EQ(of_codes({"not_written", "steal"}).status, kInvalid);
}

TEST(Conclusion, AdvisesOnTheCauseAndNotOnItsSymptoms) {
  EXPECT_EQ(of_codes({"achieved", "dropped", "cap_bound"}).advice, "raise --max-inflight");
  EXPECT_EQ(of_codes({"steal", "dropped"}).advice, "lower the rate");
  EXPECT_EQ(of_codes({"little", "leader_changed", "neighbour"}).advice,
            of_codes({"neighbour"}).advice);
  EXPECT_EQ(of_codes({"few_scheduled", "interrupted"}).advice, of_codes({"interrupted"}).advice);
  EXPECT_EQ(of_codes({"dropped", "check_unfinished"}).advice, "");
}

record::RunRecord run() {
  record::RunRecord record;
  record.system = "braft";
  record.mode = "open";
  record.options = {{"measure", "20s", "flag"}};
  record.window.measure_s = 20;
  record.rig.status = RigStatus::kValid;
  record.load.status = LoadStatus::kFaulted;
  return record;
}

TEST(Conclusion, SaysOnceThatTheDataWasNotChecked) {
  record::RunRecord record = run();
  record.findings = {{.code = "data_unchecked"}};
  record.safety.detail = "--profile uniform can check every write; 7 acknowledged, 1 unknown";
  const analysis::SweepRow row = analysis::sweep_row(record);
  for (const Statements& statements : {statements_of(record), statements_of({row, row})}) {
    const Conclusion conclusion = conclusion_of(statements, "Result.");
    EXPECT_EQ(
        conclusion.headline,
        "The data of braft was not checked: --profile uniform can check every write. Result.");
    EXPECT_EQ(conclusion.status, kDone);
  }
}

TEST(Conclusion, AFailureLeadsWithItsLogAlsoFromATable) {
  record::RunRecord record = run();
  record.rig = {RigStatus::kSuspect, {{"steal", 20, 10, "%", "another host"}}};
  record.findings = {{.code = "restart_failed"}};
  record.failures = {{"restart_failed", 0, 7, "node0 exited with status 1", {"bad", "worse"}},
                     {"not_recovered", std::nullopt, 7, "there was no service until the end"}};
  const auto table = analysis::read_sweep_csv(analysis::sweep_csv_header() +
                                              sweep_csv_line(analysis::sweep_row(record)));
  ASSERT_TRUE(table.ok()) << table.error();
  for (const Statements& statements : {statements_of(record), statements_of(table->rows)}) {
    const Conclusion conclusion = conclusion_of(statements, "Result.");
    EXPECT_EQ(conclusion.headline,
              "braft FAILED: node0 exited with status 1; there was no service until the end. "
              "Result.");
    EXPECT_EQ(conclusion.evidence, (std::vector<std::string>{"bad", "worse"}));
    EXPECT_NE(conclusion.advice.find("logs/"), std::string::npos);
    EXPECT_EQ(conclusion.status, kOverloaded);
  }
}

TEST(Conclusion, AnExitThatAnEarlierReleaseCalledSuspectIsAFailure) {
  record::RunRecord record = run();
  record.rig = {RigStatus::kSuspect, {{"node_exited", 1, 0, "", "repeat the run"}}};
  const Conclusion conclusion = conclusion_of(statements_of(record));
  EXPECT_EQ(conclusion.headline, "braft FAILED: a node exited.");
  EXPECT_EQ(conclusion.status, kOverloaded);
}

TEST(Conclusion, AStoredInterruptionIsStatedAndFailsNothing) {
  record::RunRecord record = run();
  record.window.measure_s = 1.41;
  record.window.interrupted = true;
  const Conclusion conclusion =
      conclusion_of(statements_of(std::vector{analysis::sweep_row(record)}));
  EXPECT_EQ(conclusion.headline, "The run of braft was interrupted after 1.4 of 20 s.");
  EXPECT_EQ(conclusion.status, kDone);
}

TEST(Conclusion, AnInvalidVerdictWithoutStoredEffectsStillFails) {
  record::RunRecord record = run();
  record.rig = {RigStatus::kInvalid, {{"rig_share_p99", 60, 50, "%", "add workers"}}};
  EXPECT_EQ(conclusion_of(statements_of(record)).status, kInvalid);
  EXPECT_EQ(conclusion_of(statements_of(record)).advice, "add workers");
}

}  // namespace
}  // namespace raftperf::conclude
