// SPDX-License-Identifier: Apache-2.0
#include "check/chain_audit.h"

#include <gtest/gtest.h>

namespace raftperf::run {
namespace {

/// Two chains. Of five writes of unknown outcome, the totals show that two were applied.
class ChainVerdict : public testing::Test {
 protected:
  ChainVerdict() {
    audit_.add({.ends = {{.key = 3, .value = 30, .open = {31}}, {.key = 5, .value = 50}}}, {});
  }

  record::CheckRecord judge(bool is_shared = false) {
    return audit_.judge(counts_, evidence_, is_shared, "no read succeeded");
  }

  ChainAudit audit_;
  record::VerificationRecord counts_{
      .detail = "totals", .applied = 102, .acknowledged = 100, .unknown = 5, .missing = 0};
  record::SafetyEvidence evidence_;
};

TEST_F(ChainVerdict, IsOkOnlyOnceEveryKeyWasReadAndTheReplicasAgree) {
  EXPECT_EQ(audit_.first_key(), 3U);
  EXPECT_EQ(audit_.key_count(), 3U);
  audit_.read(3, 31);
  audit_.read(4, 99);
  EXPECT_EQ(judge().status, SafetyStatus::kUndecided);
  EXPECT_EQ(judge().detail, "no read succeeded (totals)");
  audit_.read(5, 50);
  evidence_.unconfirmed = "no majority confirmed the writes";
  EXPECT_EQ(judge().status, SafetyStatus::kUndecided);
  EXPECT_FALSE(counts_.checked_writes);
  evidence_.unconfirmed.clear();
  EXPECT_EQ(judge().detail, "none of 100 acknowledged writes was lost; totals");
  EXPECT_EQ(counts_.checked_writes, 100U);
}

TEST_F(ChainVerdict, FindsTheLossOfAKeysLastWrite) {
  audit_.read(5, 49);
  const record::CheckRecord safety = judge(true);
  EXPECT_EQ(safety.status, SafetyStatus::kViolated);
  EXPECT_EQ(safety.detail,
            "lost acknowledged writes: key 5 no longer had its acknowledged value after the load");
  EXPECT_EQ(counts_.violations.at(0).kind, "lost");
}

TEST_F(ChainVerdict, DoesNotAccuseAClusterThatOthersMayHaveWritten) {
  audit_.read(5, 49);
  counts_.applied = 106;
  EXPECT_EQ(judge(true).status, SafetyStatus::kUndecided);
  counts_.applied.reset();
  EXPECT_EQ(judge(true).status, SafetyStatus::kUndecided);
  EXPECT_EQ(judge(false).status, SafetyStatus::kViolated);
}

}  // namespace
}  // namespace raftperf::run
