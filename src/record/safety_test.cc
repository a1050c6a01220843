// SPDX-License-Identifier: Apache-2.0
#include "record/safety.h"

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

namespace raftperf::record {
namespace {

/// Of 100 acknowledged writes and 10 of unknown outcome.
VerificationRecord applied(std::uint64_t count, const std::string& detail = "") {
  return {.status = VerificationStatus::kNone,
          .detail = detail,
          .applied = count,
          .acknowledged = 100,
          .unknown = 10,
          .missing = 100 - std::min<std::uint64_t>(count, 100)};
}

TEST(Safety, IsOkOnlyIfNoLossCanHide) {
  EXPECT_EQ(judge_safety(applied(99), {}).status, SafetyStatus::kViolated);
  EXPECT_EQ(judge_safety(applied(100), {}).status, SafetyStatus::kUndecided);
  EXPECT_EQ(judge_safety(applied(109), {}).status, SafetyStatus::kUndecided);
  EXPECT_EQ(judge_safety(applied(110), {}).status, SafetyStatus::kOk);
  EXPECT_EQ(judge_safety(applied(110), {.replicas_differ = true}).status, SafetyStatus::kViolated);
  EXPECT_EQ(judge_safety(applied(110), {.unconfirmed = "node1 lags"}).status,
            SafetyStatus::kUndecided);
  EXPECT_EQ(judge_safety({}, {}).status, SafetyStatus::kUndecided);
}

TEST(Safety, ExtraWritesAreAViolationOnlyForASoleWriter) {
  EXPECT_EQ(judge_safety(applied(111), {.sole_writer = true}).status, SafetyStatus::kViolated);
  EXPECT_EQ(judge_safety(applied(111), {.sole_writer = false}).status, SafetyStatus::kUndecided);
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
