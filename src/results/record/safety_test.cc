// SPDX-License-Identifier: Apache-2.0
#include "record/safety.h"

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

namespace raftperf::record {
namespace {

/// The counts after 100 acknowledged writes and 10 of unknown outcome.
VerificationRecord applied(std::uint64_t count, const std::string& detail = "") {
  return {.status = VerificationStatus::kNone,
          .detail = detail,
          .applied = count,
          .acknowledged = 100,
          .unknown = 10,
          .missing = 100 - std::min<std::uint64_t>(count, 100)};
}

SafetyRecord verdict_of_totals(const VerificationRecord& counts, const SafetyEvidence& evidence) {
  return judge_safety({check_counts(counts, evidence)}, {});
}

TEST(Safety, IsOkOnlyIfNoLossCanHide) {
  EXPECT_EQ(verdict_of_totals(applied(99), {}).status, SafetyStatus::kViolated);
  EXPECT_EQ(verdict_of_totals(applied(100), {}).status, SafetyStatus::kUndecided);
  EXPECT_EQ(verdict_of_totals(applied(109), {}).status, SafetyStatus::kUndecided);
  EXPECT_EQ(verdict_of_totals(applied(110), {}).status, SafetyStatus::kOk);
  EXPECT_EQ(verdict_of_totals(applied(110), {.replicas_differ = true}).status,
            SafetyStatus::kViolated);
  EXPECT_EQ(verdict_of_totals(applied(110), {.unconfirmed = "node1 lags"}).status,
            SafetyStatus::kUndecided);
  EXPECT_EQ(verdict_of_totals({}, {}).status, SafetyStatus::kUndecided);
}

TEST(Safety, ExtraWritesAreAViolationOnlyForASoleWriter) {
  EXPECT_EQ(verdict_of_totals(applied(111), {.sole_writer = true}).status, SafetyStatus::kViolated);
  EXPECT_EQ(verdict_of_totals(applied(111), {.sole_writer = false}).status,
            SafetyStatus::kUndecided);
}

const CheckRecord kListed{"keys", SafetyStatus::kOk, "listed", 100, 0, {0, 1, 2}};
const CheckRecord kReadAtLeader{"values", SafetyStatus::kOk, "read", 100, 100};
const CheckRecord kReadEverywhere{"values", SafetyStatus::kOk, "read", 100, 100, {0, 1, 2}};

SafetyRecord verdict_of_checks(const std::vector<CheckRecord>& checks) {
  return judge_safety(checks, {.replicas = 3, .has_payload = true});
}

TEST(Safety, IsNotOkIfNoCheckComparedAWrite) {
  EXPECT_EQ(verdict_of_checks({}).status, SafetyStatus::kUndecided);
  EXPECT_EQ(verdict_of_checks({{"watches", SafetyStatus::kOk, "in order"}}).status,
            SafetyStatus::kUndecided);
  EXPECT_EQ(verdict_of_checks({{"totals", SafetyStatus::kNone, "equal", 100}}).status,
            SafetyStatus::kUndecided);
}

TEST(Safety, NamesWhatNoCheckCovered) {
  EXPECT_EQ(verdict_of_checks({kListed, kReadEverywhere}).detail, "listed; read");
  EXPECT_EQ(verdict_of_checks({kListed}).detail, "listed; not checked: contents");
  EXPECT_EQ(verdict_of_checks({kReadAtLeader}).not_checked, "followers");
  EXPECT_EQ(verdict_of_checks({kListed, kReadAtLeader}).not_checked, "contents on followers");
  CheckRecord sample = kReadEverywhere;
  sample.is_sample = true;
  EXPECT_EQ(verdict_of_checks({sample}).not_checked, "the measured writes");
  EXPECT_EQ(judge_safety({kReadAtLeader}, {.replicas = 1, .has_payload = true}).not_checked, "");
}

TEST(Safety, AHistorySettlesUnknownWritesButNotReplicas) {
  const CheckRecord history{"history", SafetyStatus::kOk, "linearizable", 100};
  EXPECT_EQ(judge_safety({check_counts(applied(104), {}), history}, {}).detail, "linearizable");
  const SafetyRecord lagging =
      verdict_of_checks({check_counts(applied(104), {.unconfirmed = "node2 lags"}), history});
  EXPECT_EQ(lagging.status, SafetyStatus::kUndecided);
  EXPECT_TRUE(lagging.detail.starts_with("node2 lags")) << lagging.detail;
}

TEST(Safety, AViolationStandsAloneAndAnUnfinishedCheckIsNoPass) {
  const CheckRecord unfinished{"values", SafetyStatus::kUndecided, "unread"};
  EXPECT_EQ(verdict_of_checks({kListed, unfinished}).status, SafetyStatus::kUndecided);
  EXPECT_EQ(verdict_of_checks({kListed, unfinished}).detail, "unread; listed");
  const SafetyRecord violated =
      verdict_of_checks({kListed, unfinished, {"history", SafetyStatus::kViolated, "stale"}});
  EXPECT_EQ(violated.status, SafetyStatus::kViolated);
  EXPECT_EQ(violated.detail, "stale");
}

SafetyStatus derived(const VerificationRecord& counts, const std::string& nodes = "") {
  RunRecord record;
  record.options = {{"nodes", nodes, "flag"}};
  record.cluster.nodes = {"a", "b", "c"};
  record.verification = counts;
  Json json = to_json(record);
  json.erase("safety");
  return from_json(json)->safety.status;
}

TEST(Safety, IsDerivedForOlderRecords) {
  EXPECT_EQ(derived(applied(110, "110 applied; 3/3 nodes agree")), SafetyStatus::kOk);
  EXPECT_EQ(derived(applied(110, "110 applied; 1/3 nodes agree")), SafetyStatus::kUndecided);
  EXPECT_EQ(derived(applied(104, "104 applied; 3/3 nodes agree")), SafetyStatus::kUndecided);
  EXPECT_EQ(derived(applied(110, "equally many operations hold different states")),
            SafetyStatus::kViolated);
  EXPECT_EQ(derived(applied(99)), SafetyStatus::kViolated);
  EXPECT_EQ(derived(applied(111)), SafetyStatus::kViolated);
  EXPECT_EQ(derived(applied(111), "a,b,c"), SafetyStatus::kUndecided);
}

}  // namespace
}  // namespace raftperf::record
