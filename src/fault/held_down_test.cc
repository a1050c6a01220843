// SPDX-License-Identifier: Apache-2.0
#include "fault/held_down.h"

#include <gtest/gtest.h>

namespace raftperf::fault {
namespace {

record::FaultRecord disk_step(double at_s, std::string_view reaction) {
  record::FaultRecord step;
  step.healing = reaction.empty();
  step.at_s = at_s;
  step.nodes = {1};
  step.reaction = reaction;
  return step;
}

TEST(HeldDown, OnlyANodeThatRunsOnIsBlamedForALongOutageOfAHealthyMajority) {
  const Service down{.length_s = 20, .outages = {{2, 10.5}}};
  const std::vector running{disk_step(2, record::kKeptRunning), disk_step(10, "")};
  const auto failures = find_held_down(down, running, 3);
  ASSERT_EQ(failures.size(), 1U);
  EXPECT_EQ(failures[0].node, 1);
  EXPECT_TRUE(failures[0].detail.starts_with("the cluster stayed down for 8.0 s"));

  EXPECT_TRUE(find_held_down(down, running, 2).empty());
  EXPECT_TRUE(find_held_down({.length_s = 20, .outages = {{2, 9}}}, running, 3).empty());
  EXPECT_TRUE(find_held_down({.length_s = 20, .outages = {{5.1, 11}}}, running, 3).empty());
  const std::vector stopped{disk_step(2, record::kStoppedOnDisk), disk_step(10, "")};
  EXPECT_TRUE(find_held_down(down, stopped, 3).empty());
  const std::vector second{disk_step(1, record::kStoppedOnDisk), running[0], running[1]};
  EXPECT_TRUE(find_held_down(down, second, 3).empty());
}

}  // namespace
}  // namespace raftperf::fault
