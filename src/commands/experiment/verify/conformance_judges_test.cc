// SPDX-License-Identifier: Apache-2.0
#include "experiment/verify/conformance_judges.h"

#include <gtest/gtest.h>

#include "base/enum_name.h"

namespace raftperf::verify {
namespace {

/// The outcome in one word; "longer" if a longer run may decide it.
std::string verdict(const Judged& judged) {
  EXPECT_TRUE(judged.outcome == Check::Outcome::kPassed || !judged.remark.empty());
  return std::string(judged.needs_longer_run
                         ? "longer"
                         : enum_name(judged.outcome, {"pass", "FAIL", "undecided"}));
}

/// A second in which all of `count` operations succeeded, with this median.
Second second_of(std::uint64_t count, std::int64_t p50_ms) {
  return {.scheduled = count, .ok_by_completion = count, .ok = count, .p50_ns = p50_ms * 1'000'000};
}

/// Three nodes that agree.
Measured sound_run(const std::vector<Second>& seconds) {
  Measured run{.seconds = seconds};
  for (const Second& second : seconds) {
    run.record.books.ok += second.ok;
  }
  run.record.cluster.nodes.resize(3);
  run.record.safety.status = SafetyStatus::kOk;
  run.record.verification = {.status = VerificationStatus::kPassed,
                             .detail = "counted",
                             .acknowledged = run.record.books.ok,
                             .equal_checksums = 3};
  return run;
}

Measured with_fault(const std::vector<Second>& seconds, double at_s) {
  Measured run = sound_run(seconds);
  run.record.faults.push_back({.at_s = at_s, .nodes = {0, 1, 2}, .confirmed = true});
  return run;
}

Measured crashed_run() {
  Measured run = with_fault({second_of(100, 1), second_of(1, 1), second_of(100, 1)}, 1.01);
  run.record.faults[0].nodes_with_snapshot = 3;
  run.record.linearizability = {.status = SafetyStatus::kOk, .operations = 201};
  return run;
}

const record::FailureRecord kExit{.code = "node_exited", .detail = "node1 exited"};

TEST(JudgeHandover, NeedsASuccessorByTheTimeOfTheExit) {
  const auto judge = [](double exited_s, double replaced_s) {
    Measured run = crashed_run();
    run.record.window.measure_s = 3;
    run.record.cluster.events = {{.at_s = -1, .code = "leader_changed"},
                                 {.at_s = 1, .code = "fault_terminate"},
                                 {.at_s = exited_s, .code = "node_exited"},
                                 {.at_s = replaced_s, .code = "leader_changed"}};
    return verdict(judge_handover(run));
  };
  EXPECT_EQ(judge(1.05, 1.02), "pass");
  EXPECT_EQ(judge(2.2, 2.3), "pass");
  EXPECT_EQ(judge(1.05, 2), "FAIL");
  EXPECT_EQ(judge(2.9, 4), "longer");
}

TEST(JudgeReplicas, PassesOnlyIfAllNodesWereCompared) {
  std::vector runs{sound_run({second_of(100, 1)})};
  EXPECT_EQ(judge_replicas(runs).measured, "3 of 3 nodes");
  runs[0].record.verification.equal_checksums = 2;
  EXPECT_EQ(verdict(judge_replicas(runs)), "longer");
  runs.push_back(sound_run({second_of(100, 1)}));
  EXPECT_EQ(verdict(judge_replicas(runs)), "pass");
  EXPECT_EQ(verdict(judge_replicas({})), "longer");
}

TEST(JudgeReplicas, ADifferenceInAnyRunFails) {
  std::vector runs(2, sound_run({second_of(100, 1)}));
  runs[1].record.verification.replicas_differ = true;
  EXPECT_EQ(verdict(judge_replicas(runs)), "FAIL");
}

TEST(JudgeReplicas, NeedsChecksumsAndASecondNode) {
  std::vector runs{sound_run({second_of(100, 1)})};
  runs[0].record.verification.equal_checksums = 0;
  EXPECT_EQ(judge_replicas(runs).remark, "the nodes do not report a checksum");
  runs[0].record.verification = {.status = VerificationStatus::kNotDone, .detail = "no count"};
  EXPECT_EQ(judge_replicas(runs).remark, "no count");
  runs[0].record.cluster.nodes.resize(1);
  runs[0].record.verification.equal_checksums = 1;
  EXPECT_EQ(verdict(judge_replicas(runs)), "undecided");
}

TEST(JudgeLeaderKill, NeedsAHistoryAroundTheKill) {
  EXPECT_EQ(verdict(judge_leader_kill(crashed_run(), "")), "pass");
  EXPECT_EQ(verdict(judge_leader_kill(crashed_run(), "no reads")), "undecided");
  Measured run = crashed_run();
  run.record.faults[0].confirmed = false;
  EXPECT_EQ(verdict(judge_leader_kill(run, "")), "longer");
  run = crashed_run();
  run.seconds[0].ok_by_completion = 9;
  EXPECT_EQ(verdict(judge_leader_kill(run, "")), "longer");
  run = crashed_run();
  run.record.books.ok = 101;
  EXPECT_EQ(judge_leader_kill(run, "").remark, "no operation succeeded after the fault");
  run = crashed_run();
  run.record.linearizability->status = SafetyStatus::kUndecided;
  run.record.safety.detail = "timed out";
  EXPECT_EQ(verdict(judge_leader_kill(run, "")), "undecided");
}

TEST(JudgeLeaderKill, AViolationOrNoRecoveryFailsEvenWithoutAHistory) {
  Measured run = crashed_run();
  run.record.failures = {kExit};
  EXPECT_EQ(verdict(judge_leader_kill(run, "no reads")), "FAIL");
  run.record.safety = {.status = SafetyStatus::kViolated, .detail = "3 missing"};
  EXPECT_EQ(judge_leader_kill(run, "no reads").remark, "3 missing");
}

TEST(JudgeLog, NeedsTheWritesFromBeforeTheRestart) {
  Measured run = crashed_run();
  run.record.faults[0].nodes_with_snapshot.reset();
  EXPECT_EQ(verdict(judge_log(run)), "pass");
  run.record.linearizability.reset();
  run.record.verification.status = VerificationStatus::kNotDone;
  EXPECT_EQ(verdict(judge_log(run)), "undecided");
  run.record.safety = {.status = SafetyStatus::kViolated, .detail = "100 missing"};
  EXPECT_EQ(verdict(judge_log(run)), "FAIL");
}

TEST(JudgeSnapshotInterval, TellsTheIntervalFromHalfAndTwiceAsMuch) {
  EXPECT_EQ(verdict(judge_snapshot_interval(249'999, 2)), "longer");
  for (std::uint64_t writes = 250'000; writes < 3'000'000; writes += 10'000) {
    for (const std::uint64_t interval : {85'000U, 100'000U, 120'000U}) {
      EXPECT_EQ(verdict(judge_snapshot_interval(writes, writes / interval)), "pass") << writes;
    }
    for (const std::uint64_t interval : {50'000U, 200'000U, 8'000'000U}) {
      EXPECT_EQ(verdict(judge_snapshot_interval(writes, writes / interval)), "FAIL") << writes;
    }
  }
}

TEST(JudgePowerLoss, PassesOnlyAfterASnapshotOnEveryNode) {
  Measured run = crashed_run();
  EXPECT_EQ(verdict(judge_power_loss(run)), "pass");
  run.record.faults[0].nodes_with_snapshot = 2;
  EXPECT_EQ(verdict(judge_power_loss(run)), "longer");
  run.record.faults[0].nodes_with_snapshot.reset();
  EXPECT_EQ(verdict(judge_power_loss(run)), "undecided");
  run.record.safety = {.status = SafetyStatus::kViolated, .detail = "3 missing"};
  EXPECT_EQ(verdict(judge_power_loss(run)), "FAIL");
}

TEST(JudgePowerLoss, WithoutAHistorySaysWhatTheCountCannotShow) {
  Measured run = crashed_run();
  run.record.linearizability.reset();
  run.record.verification.unknown = 16;
  EXPECT_EQ(verdict(judge_power_loss(run)), "pass");
  EXPECT_TRUE(judge_power_loss(run).remark.ends_with("a loss of 16 or fewer"));
  run.record.verification.unknown = 50;
  EXPECT_EQ(verdict(judge_power_loss(run)), "longer");
  run.record.verification.status = VerificationStatus::kNotDone;
  EXPECT_EQ(verdict(judge_power_loss(run)), "undecided");
}

/// A quiet second and three loaded ones with delayed syncs, and one without.
Measured slow_disk_run(const Second& delayed, std::uint64_t syncs, const Second& after) {
  Measured run = with_fault({second_of(1, 1), delayed, delayed, delayed, after}, 0.001);
  run.record.faults[0].affected = syncs;
  run.record.faults.push_back({.healing = true, .at_s = 4.001});
  return run;
}

TEST(JudgeSharedSyncs, ComparesWritesWithTheSyncsOfAllNodes) {
  const Judged shared =
      judge_shared_syncs(slow_disk_run(second_of(500, 150), 90, second_of(500, 1)));
  EXPECT_EQ(verdict(shared), "pass");
  EXPECT_EQ(shared.measured, "1,500 writes, 90 syncs");
  // One case has a backlog, and the other refuses writes instead.
  for (const Second& after : {second_of(500, 900), second_of(100, 5)}) {
    EXPECT_EQ(verdict(judge_shared_syncs(slow_disk_run(second_of(10, 900), 90, after))), "FAIL");
  }
}

TEST(JudgeSharedSyncs, ASlowMachineOrAnElectionIsNoFailure) {
  EXPECT_EQ(verdict(judge_shared_syncs(slow_disk_run(second_of(10, 900), 90, second_of(20, 900)))),
            "longer");
  Measured run = slow_disk_run(second_of(28, 900), 90, second_of(500, 1));
  run.record.faults[1].at_s = 4.9;
  EXPECT_EQ(judge_shared_syncs(run).remark, "writes and syncs are about as many");
  run = slow_disk_run(second_of(10, 900), 90, second_of(500, 1));
  run.record.cluster.leader_changes = 1;
  EXPECT_EQ(verdict(judge_shared_syncs(run)), "longer");
}

TEST(JudgeSharedSyncs, ABacklogFromBeforeTheDelayIsNoFailure) {
  Measured run = slow_disk_run(second_of(6, 900), 90, second_of(500, 1));
  EXPECT_EQ(verdict(judge_shared_syncs(run)), "FAIL");
  run.record.faults[0].at_s = 0.9;
  EXPECT_EQ(verdict(judge_shared_syncs(run)), "longer");
  run.record.faults[0].at_s = 0.001;
  run.seconds[0] = second_of(500, 900);
  EXPECT_EQ(verdict(judge_shared_syncs(run)), "longer");
}

TEST(JudgeSharedSyncs, WritesThatWaitForNoSyncDoNotPass) {
  for (const std::uint64_t syncs : {0U, 5U}) {
    EXPECT_EQ(
        verdict(judge_shared_syncs(slow_disk_run(second_of(500, 1), syncs, second_of(500, 1)))),
        "undecided");
  }
}

/// The medians, in ms, before the delay and in the two seconds that count.
Measured slow_link_run(std::int64_t before, std::int64_t first, std::int64_t second) {
  return with_fault(
      {second_of(50, before), second_of(50, 80), second_of(50, first), second_of(50, second)},
      1.001);
}

TEST(JudgeRoundTrip, OneGoodSecondIsNoPass) {
  EXPECT_EQ(judge_round_trip(slow_link_run(1, 82, 84)).measured, "1.05 round trips");
  EXPECT_EQ(verdict(judge_round_trip(slow_link_run(1, 400, 84))), "longer");
  EXPECT_EQ(verdict(judge_round_trip(slow_link_run(1, 139, 400))), "longer");
  EXPECT_EQ(verdict(judge_round_trip(slow_link_run(1, 161, 162))), "FAIL");
  EXPECT_EQ(verdict(judge_round_trip(slow_link_run(1, 1, 162))), "FAIL") << "a late delay";
}

TEST(JudgeRoundTrip, FailsWithoutAnyRoundTripOrWithoutCommits) {
  EXPECT_EQ(verdict(judge_round_trip(slow_link_run(1, 1, 1))), "FAIL");
  Measured run = slow_link_run(1, 81, 81);
  run.seconds[2].ok = run.seconds[3].ok = 10;
  EXPECT_EQ(verdict(judge_round_trip(run)), "FAIL");
}

TEST(JudgeRoundTrip, ASlowMachineIsNoFailure) {
  EXPECT_EQ(verdict(judge_round_trip(slow_link_run(30, 300, 300))), "longer");
  EXPECT_EQ(verdict(judge_round_trip(slow_link_run(15, 150, 150))), "longer");
}

TEST(JudgeRoundTrip, OnlySecondsBeforeAnElectionCount) {
  Measured run = slow_link_run(1, 81, 1);
  run.record.cluster.events = {{.at_s = 3.2, .code = "leader_changed"}};
  EXPECT_EQ(verdict(judge_round_trip(run)), "pass");
  run.seconds[2] = second_of(50, 900);
  EXPECT_EQ(verdict(judge_round_trip(run)), "longer");
  run = slow_link_run(1, 81, 81);
  run.record.cluster.events = {{.at_s = 2.2, .code = "leader_changed"}};
  EXPECT_EQ(verdict(judge_round_trip(run)), "longer");
}

TEST(JudgeOverload, FailsForAnExitAndNeedsSomeService) {
  Measured run = sound_run({second_of(100, 900)});
  EXPECT_EQ(verdict(judge_overload(run)), "pass");
  run.record.books.ok = 0;
  EXPECT_EQ(verdict(judge_overload(run)), "longer");
  run.record.failures = {kExit};
  EXPECT_EQ(judge_overload(run).remark, "node1 exited");
  EXPECT_EQ(verdict(judge_overload(run)), "FAIL");
}

}  // namespace
}  // namespace raftperf::verify
