// SPDX-License-Identifier: Apache-2.0
#include "check/value_audit.h"

#include <gtest/gtest.h>

namespace raftperf::run {
namespace {

class ValueVerdict : public testing::Test {
 protected:
  record::CheckRecord judge(const std::vector<ValuePass>& passes) {
    return judge_values(audit_, passes, found_);
  }

  ValueAudit audit_{.keys = 10, .is_templated = true};
  record::VerificationRecord found_;
};

TEST_F(ValueVerdict, CountsOnlyTheCopiesThatWereRead) {
  const record::CheckRecord proxied = judge({{.intact = 10}, {.node = 1, .intact = 10}});
  EXPECT_EQ(proxied.detail, "10 values read back through 2 nodes as they were sent");
  EXPECT_TRUE(proxied.nodes.empty());
  const record::CheckRecord own =
      judge({{.owner = 0, .intact = 10}, {.node = 2, .owner = 2, .intact = 7}});
  EXPECT_EQ(own.detail,
            "within --check-timeout, 7 of 10 values read back from 2 nodes as they were sent");
  EXPECT_EQ(own.values, 7U);
  EXPECT_EQ(own.nodes, (std::vector{0, 2}));
}

TEST_F(ValueVerdict, AMissingKeyIsALostWriteEvenIfLaterReadsFail) {
  const record::CheckRecord check =
      judge({{.intact = 3, .missing = {8, 7}, .problem = "HTTP 500"}});
  EXPECT_EQ(check.status, SafetyStatus::kViolated);
  EXPECT_EQ(found_.missing, 2U);
  EXPECT_EQ(found_.violations.at(0).kind, "lost");
  EXPECT_EQ(found_.violations.at(0).numbers, "7");
}

TEST_F(ValueVerdict, FailedReadsDecideNothing) {
  const record::CheckRecord check = judge({{.intact = 10}, {.node = 1, .problem = "HTTP 500"}});
  EXPECT_EQ(check.status, SafetyStatus::kUndecided);
  EXPECT_TRUE(check.has_failed);
  EXPECT_EQ(check.detail, "the values could not be read back from node1: HTTP 500");
}

TEST_F(ValueVerdict, ValuesThatAllDifferMayHaveAnotherFormButNotOnOneNode) {
  EXPECT_EQ(judge({{.changed = {1, 2}}}).status, SafetyStatus::kUndecided);
  EXPECT_EQ(judge({{.intact = 2}, {.node = 2, .changed = {1, 2}}}).status, SafetyStatus::kViolated);
  EXPECT_EQ(found_.violations.at(0).nodes, std::vector{2});
  audit_.has_intact_marker = true;
  EXPECT_EQ(judge({{.changed = {1, 2}}}).status, SafetyStatus::kViolated);
  audit_ = {.keys = 10};
  EXPECT_EQ(judge({{.changed = {1, 2}}}).status, SafetyStatus::kViolated);
}

TEST_F(ValueVerdict, RepliesThatAreNotComparedProveNoWrite) {
  audit_.compares_contents = false;
  const record::CheckRecord check = judge({{.intact = 10}});
  EXPECT_EQ(check.writes, 0U);
  EXPECT_EQ(check.values, 0U);
}

}  // namespace
}  // namespace raftperf::run
