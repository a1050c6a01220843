// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <filesystem>

#include "record/sweep_row.h"
#include "tests/e2e/etcd_network_test_base.h"

namespace raftperf::e2e {
namespace {

/// The outcomes that are published for Raft with pre-vote and check-quorum.
class EtcdPartitions : public EtcdNetworkTest {
 protected:
  record::RunRecord measure(const std::string& fault, const std::string& window,
                            const Words& more) {
    const Ended ended = run(Words{"run", "etcd", "--port-base", port(), "--out", out(), "--rate",
                                  "100", "--warmup", "0", "--timeout", "2s", "--durability",
                                  "memory", "--fault", fault, "--measure", window} +
                            more);
    said_ = ended.out + ended.err;
    record::RunRecord record = read_record();
    for (const record::FaultRecord& step : record.faults) {
      EXPECT_TRUE(step.confirmed) << step.evidence;
    }
    EXPECT_TRUE(record.failures.empty()) << said_;
    EXPECT_EQ(record.verification.missing.value_or(0), 0U) << said_;
    return record;
  }

  std::string said_;
};

TEST_F(EtcdPartitions, TheChainedPartitionIsStableWithPreVote) {
  // The follower campaigns after 3 to 6 s. A shorter pause of the machine causes no election.
  const auto record = measure("chained@0", "9s", {"--set", "election_timeout=3000"});
  const record::FaultRecord& fault = record.faults.at(0);
  EXPECT_EQ(fault.elections, 0U) << said_;
  EXPECT_EQ(fault.outcome == "stable", fault.outage_s < 0.5) << said_;
  EXPECT_GT(record.books.ok, record.books.scheduled / 2) << said_;
}

TEST_F(EtcdPartitions, AFlappingFollowerCausesRepeatedElectionsWithoutPreVote) {
  // After TCP's backoff the follower is heard again only 5 to 6.5 s after the cut.
  const auto record = measure("isolate-follower@0+3500ms/8s", "24s", {"--set", "pre_vote=false"});
  EXPECT_EQ(std::ranges::count(record.faults, false, &record::FaultRecord::healing), 3) << said_;
  const auto row = analysis::sweep_row(record);
  EXPECT_GE(row.elections, 2U) << said_;
  EXPECT_NE(row.fault_outcome, "stable") << said_;
}

TEST_F(EtcdPartitions, QuorumLossElectsTheFollowerThatReachesAMajority) {
  const auto record = measure("quorum-loss@0", "12s", {});
  ASSERT_EQ(record.cluster.nodes.size(), 5U);
  const record::FaultRecord& fault = record.faults.at(0);
  EXPECT_EQ(fault.outcome, "recovers") << said_;
  EXPECT_GE(fault.elections, 1U) << said_;
  ASSERT_EQ(fault.nodes.size(), 4U);
  for (const record::EventRecord& event : record.cluster.events) {
    if (event.code == "leader_changed" && event.at_s > fault.at_s + 2 && event.at_s < 12) {
      EXPECT_EQ(std::ranges::count(fault.nodes, event.node.value_or(-1)), 0) << event.detail;
    }
  }
}

TEST_F(EtcdPartitions, TheConstrainedElectionStaysDownUntilTheLinksHeal) {
  // Twice the time in which quorum loss is overcome. `measure` fails the test if no leader appears
  // after the fault is removed (`not_recovered`).
  const auto record = measure("constrained-election@1s", "12s", {"--p99", "1m"});
  const record::FaultRecord& fault = record.faults.at(0);
  EXPECT_EQ(fault.outcome, "stays_down") << said_;
  EXPECT_TRUE(fault.outage_open) << said_;
  EXPECT_EQ(std::ranges::count(record.findings, "slow_recovery", &record::FindingRecord::code), 0);
}

TEST_F(EtcdPartitions, AHealedPartitionDoesNotExcuseALaterOutage) {
  const auto record = measure("chained@0+1s,kill-node:1@3s,kill-node:2@3s", "12s", {"--p99", "1m"});
  EXPECT_EQ(std::ranges::count(record.findings, "slow_recovery", &record::FindingRecord::code), 1);
}

using OpenraftPartitions = ToolTest;

// Without check-quorum, which is off upstream, the old leader keeps its one follower from
// campaigning.
TEST_F(OpenraftPartitions, QuorumLossEndsWithAnElection) {
  if (!std::filesystem::exists(
          std::filesystem::path(RAFTPERF_PROGRAM).replace_filename("raftperf-openraft-server"))) {
    GTEST_SKIP() << "openraft is not built; make build SYSTEMS=openraft";
  }
  if (!can_emulate_network()) {
    GTEST_SKIP() << kNeedsNamespaces;
  }
  const Ended ended = run(Words{"run", "openraft", "--port-base", port(), "--out", out(), "--rate",
                                "100", "--warmup", "0", "--timeout", "2s", "--durability", "memory",
                                "--fault", "quorum-loss@0", "--measure", "12s"});
  const record::FaultRecord fault = read_record().faults.at(0);
  EXPECT_TRUE(fault.confirmed) << fault.evidence;
  EXPECT_EQ(fault.outcome, "recovers") << ended.out << ended.err;
  EXPECT_GE(fault.elections, 1U) << ended.out << ended.err;
}

}  // namespace
}  // namespace raftperf::e2e
