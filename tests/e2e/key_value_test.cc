// SPDX-License-Identifier: Apache-2.0
//
// Profile kv: on each library, and on the stub with planted defects.
#include <algorithm>

#include "host/process.h"
#include "tests/e2e/fixture.h"
#include "tests/e2e/library_test_base.h"

namespace raftperf::e2e {
namespace {

bool has_finding(const record::RunRecord& record, const std::string& code) {
  return std::ranges::count(record.findings, code, &record::FindingRecord::code) > 0;
}

class StubStore : public ToolTest {
 protected:
  /// A second of puts and gets on three nodes that share one state.
  record::RunRecord load(const Words& defect, const Words& more) {
    const stub::StubProcess stub = start_stub(Words{"--followers", "2"} + defect);
    std::filesystem::remove_all(out());
    ended = run(run_against(stub.nodes(), Words{"--profile", "kv", "--rate", "400", "--warmup", "0",
                                                "--measure", "1s", "--reads", "50%"} +
                                              more));
    return read_record();
  }

  Ended ended;
};

TEST_F(StubStore, EveryPutOfAMixedLoadIsComparedWithWhatWasSent) {
  const auto record = load({}, {"--keys", "50", "--key-distribution", "zipfian", "--workers", "2"});
  EXPECT_EQ(record.safety.status, SafetyStatus::kOk) << ended.out;
  EXPECT_TRUE(has(record.safety.detail, "as they were sent")) << record.safety.detail;
  EXPECT_EQ(record.verification.checked_writes, record.writes.value().books.ok);
  EXPECT_GT(record.reads.value().books.ok, 0U);
  EXPECT_EQ(record.counts.misses, 0U);
  EXPECT_EQ(record.workload.value().preloaded, 50U);
}

TEST_F(StubStore, PutsOfUnknownOutcomeCountWithTheirKeysOnlyIfTheyWereApplied) {
  for (const char* defect : {"--apply-then-close-every", "--drop-every"}) {
    const auto record = load({defect, "37"}, {"--keys", "5", "--timeout", "300ms"});
    EXPECT_GT(record.verification.unknown, 0U) << defect;
    EXPECT_TRUE(has(record.safety.detail, "as they were sent")) << defect << record.safety.detail;
  }
}

TEST_F(StubStore, APutUnderAWrongKeyIsAViolation) {
  EXPECT_EQ(load({"--wrong-key-every", "100"}, {"--keys", "5"}).safety.status,
            SafetyStatus::kViolated)
      << ended.out;
}

TEST_F(StubStore, TheHeadlineSaysIfFollowersOnlyRedirect) {
  EXPECT_TRUE(has_finding(load({}, {"--send-to", "all"}), "followers_redirected"));
  EXPECT_TRUE(has(ended.out, "The followers of libraft redirected every request")) << ended.out;
  EXPECT_FALSE(
      has_finding(load({"--follower-reads", "on"}, {"--send-to", "all"}), "followers_redirected"));
}

TEST_F(StubStore, AStaleFollowerReadIsFound) {
  if (!cluster::find_program("go")) {
    GTEST_SKIP() << "needs Go";
  }
  const Words check{"--check", "linearizable", "--value-size", "1000"};
  EXPECT_EQ(load({"--follower-reads", "on"}, check).safety.status, SafetyStatus::kOk) << ended.out;
  const auto record = load({"--follower-reads", "stale"}, check);
  EXPECT_EQ(record.safety.status, SafetyStatus::kViolated) << ended.out;
  EXPECT_TRUE(has(record.linearizability.value().stale_read, "although node0 had acknowledged"));
}

TEST_F(StubStore, TheLargestValuesAreWrittenAndReadBack) {
  const stub::StubProcess stub = start_stub({});
  ended =
      run(run_against(stub.nodes(), {"--value-size", "16MiB", "--reads", "50%", "--threads", "2",
                                     "--warmup", "0", "--measure", "1s", "--timeout", "30s"}));
  const auto record = read_record();
  EXPECT_EQ(record.profile, "kv");
  EXPECT_EQ(record.client.protocol_errors, 0U) << ended.out;
  EXPECT_EQ(record.books.unknown_total(), 0U);
  EXPECT_GT(record.books.ok, 0U);
  EXPECT_EQ(record.counts.misses, 0U);
}

TEST_F(LibraftTest, AStoreThatCannotFitIsRefusedBeforeANodeStarts) {
  const Ended ended =
      run(run_libraft({"--keys", "100000000", "--value-size", "1MiB", "--reads", "1%"}));
  EXPECT_EQ(ended.status, 2) << ended.err;
  EXPECT_TRUE(has(ended.err, "lower --keys")) << ended.err;
  EXPECT_FALSE(has(ended.err, "starting")) << ended.err;
}

using LibraryStore = LibraryTest;

TEST_P(LibraryStore, KeepsEveryPutOfAMixedLoadThroughASlowFollowerAndALeaderCrash) {
  const Ended ended = start({"run",          GetParam(),
                             "--profile",    "kv",
                             "--value-size", "4KiB",
                             "--reads",      "30%",
                             "--keys",       "100",
                             "--rate",       "200",
                             "--warmup",     "0",
                             "--measure",    "7s",
                             "--fault",      "slow-apply-follower:1ms@0s+1500ms,kill-leader@2s+2s",
                             "--out",        out()},
                            {.environment = {{"JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1"}}})
                          .wait(2 * kLong);
  SCOPED_TRACE(ended.out + ended.err);
  const auto record = read_record();
  EXPECT_EQ(record.safety.status, SafetyStatus::kOk);
  EXPECT_GT(record.verification.acknowledged, 0U);
  EXPECT_EQ(record.verification.checked_writes, record.verification.acknowledged);
  EXPECT_GT(record.reads.value().books.ok, 0U);
  EXPECT_EQ(record.counts.misses, 0U);
  EXPECT_NE(record.workload.value().read_mode, "");
  EXPECT_GT(record.faults.at(0).affected, 0U);
}

INSTANTIATE_TEST_SUITE_P(Of, LibraryStore,
                         ::testing::Values("aeron", "braft", "dragonboat", "etcd-raft",
                                           "hashicorp-raft", "libraft", "openraft", "raft-rs",
                                           "ratis", "sofajraft"),
                         name_of_system);

}  // namespace
}  // namespace raftperf::e2e
