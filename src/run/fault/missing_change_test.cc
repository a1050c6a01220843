// SPDX-License-Identifier: Apache-2.0
#include "fault/missing_change.h"

#include <gtest/gtest.h>

namespace raftperf::fault {
namespace {

class MissingChangeTest : public testing::Test {
 protected:
  bool is_lost_at(int seconds, int node, const cluster::NodeStatus& status) {
    return change_.is_lost(MissingChange::Clock::time_point(std::chrono::seconds(seconds)), node,
                           status);
  }

  MissingChange change_{{.leader = 0, .term = 1}};
};

TEST_F(MissingChangeTest, IsLostTwoSecondsAfterItsLeaderHasAppliedIt) {
  EXPECT_FALSE(is_lost_at(0, 0, {.term = 1, .commit_index = 50, .applied_index = 10}));
  EXPECT_FALSE(is_lost_at(9, 0, {.term = 1, .commit_index = 60, .applied_index = 49}));
  EXPECT_FALSE(is_lost_at(10, 0, {.term = 1, .commit_index = 70, .applied_index = 50}));
  EXPECT_FALSE(is_lost_at(11, 0, {.term = 1, .commit_index = 70, .applied_index = 50}));
  EXPECT_TRUE(is_lost_at(12, 0, {.term = 1, .commit_index = 70, .applied_index = 50}));
}

TEST_F(MissingChangeTest, ALaterLeaderProvesNothingUntilItCommits) {
  EXPECT_FALSE(is_lost_at(0, 0, {.term = 1, .commit_index = 50, .applied_index = 50}));
  EXPECT_FALSE(is_lost_at(3, 1, {.term = 2, .commit_index = 40, .applied_index = 40}));
  EXPECT_FALSE(is_lost_at(30, 1, {.term = 2, .commit_index = 40, .applied_index = 40}));
  EXPECT_FALSE(is_lost_at(31, 1, {.term = 2, .commit_index = 51, .applied_index = 51}));
  EXPECT_TRUE(is_lost_at(33, 1, {.term = 2, .commit_index = 51, .applied_index = 51}));
}

}  // namespace
}  // namespace raftperf::fault
