// SPDX-License-Identifier: Apache-2.0
#include "check/marked_replicas.h"

#include <gtest/gtest.h>

#include <set>

#include "check/verification.h"

namespace raftperf::run {
namespace {

/// Three replicas to which the writes 10 to 19 were acknowledged.
class AuditByMarkers : public ::testing::Test {
 protected:
  record::SafetyRecord audit() {
    const ListedCluster cluster{
        .list = [this](std::size_t node, auto /*timeout*/) -> Result<wire::AppliedWrites> {
          if (node == unlisted_) {
            return Error{"connection refused"};
          }
          wire::AppliedWrites applied{.count = keys_[node].size()};
          for (const std::uint64_t key : keys_[node]) {
            applied.numbers.add(key);
          }
          return applied;
        },
        .write =
            [this](std::uint64_t number) {
              for (std::size_t node = 0; node < applying_; ++node) {
                keys_[node].insert(number);
              }
              return Result<void>();
            },
        .nodes = 3,
        .first_marker = 100};
    record::VerificationRecord found{.acknowledged = 10};
    Verification verification = Verification::begin(cluster::kUnreportedState, {});
    verification.use_markers(cluster);
    verification.set_patience(patience_);
    evidence_ = verification.audit({.run = {{.numbers = {10, 20}, .marks = {{10}}}}}, {}, found, 3);
    return record::judge_safety({record::check_counts(found, evidence_)}, {});
  }

  std::vector<std::set<std::uint64_t>> keys_{3, {10, 11, 12, 13, 14, 15, 16, 17, 18, 19}};
  std::size_t applying_ = 3;  ///< The first nodes, which still apply writes.
  std::optional<std::size_t> unlisted_;
  Patience patience_{.standstill = std::chrono::seconds{1}, .are_supervised = true};
  record::SafetyEvidence evidence_;
};

TEST_F(AuditByMarkers, PassesCompleteLists) {
  EXPECT_EQ(audit().detail, "all 10 acknowledged writes are on 3 nodes");
}

TEST(MarkedReplicas, TakeNoOtherKeyForAMarker) {
  const auto list = [](std::size_t /*node*/, auto /*timeout*/) -> Result<wire::AppliedWrites> {
    wire::AppliedWrites applied{.count = 1};
    applied.numbers.add(5000);
    return applied;
  };
  MarkedReplicas replicas({.list = list,
                           .write = [](std::uint64_t /*number*/) { return Result<void>(); },
                           .nodes = 1,
                           .first_marker = 100});
  EXPECT_EQ(cluster::decide_leader(replicas.look(std::chrono::seconds{1})).leader, -1);
}

TEST_F(AuditByMarkers, AReplicaWithTheMarkerHasLostWhatItLacks) {
  keys_[1].erase(15);
  patience_ = {};
  const record::SafetyRecord safety = audit();
  EXPECT_EQ(safety.status, SafetyStatus::kViolated);
  EXPECT_TRUE(safety.detail.starts_with("node1 lost 1 acknowledged write")) << safety.detail;
}

TEST_F(AuditByMarkers, AReplicaWithoutTheMarkerIsStuckAndHasLostNothing) {
  keys_[2].erase(19);
  applying_ = 2;
  EXPECT_EQ(audit().status, SafetyStatus::kOk);
  ASSERT_EQ(evidence_.stuck.size(), 1U);
  EXPECT_EQ(evidence_.stuck[0].node, 2);
}

TEST_F(AuditByMarkers, ARunningNodeThatGivesNoListIsNotLeftOut) {
  unlisted_ = 2;
  EXPECT_EQ(audit().status, SafetyStatus::kUndecided);
  ASSERT_EQ(evidence_.stuck.size(), 1U);
  EXPECT_EQ(evidence_.stuck[0].state, "does not respond");
}

TEST_F(AuditByMarkers, ANodeThatWasKilledForGoodIsLeftOut) {
  unlisted_ = 2;
  patience_.should_answer = [](std::size_t node) { return node != 2; };
  EXPECT_EQ(audit().detail, "all 10 acknowledged writes are on 2 nodes");
}

TEST_F(AuditByMarkers, DecidesNothingWithoutAMarkerOnAMajority) {
  applying_ = 0;
  EXPECT_EQ(audit().status, SafetyStatus::kUndecided);
  applying_ = 1;
  EXPECT_EQ(audit().status, SafetyStatus::kUndecided);
}

}  // namespace
}  // namespace raftperf::run
