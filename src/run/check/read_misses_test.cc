// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>

#include "check/validity.h"
#include "load/hand_driven_for_test.h"

namespace raftperf::load {
namespace {

RigStatus status_with(int percent, const Surroundings& surroundings = {}) {
  HandDriven load({.slots = 10, .workload = {.read_percent = 100}, .leader = 0});
  int reads = 0;
  load.run(4001, [&](const Operation&) { return Completion{.missing = reads++ % 100 < percent}; });
  const Summary summary = load.finish();
  EXPECT_EQ(static_cast<int>(summary.counts.misses), 40 * percent);
  return judge_rig(summary, surroundings).status;
}

TEST(ReadMisses, DecideTheVerdictByTheirShare) {
  EXPECT_EQ(status_with(5), RigStatus::kValid);
  EXPECT_EQ(status_with(6), RigStatus::kSuspect);
  EXPECT_EQ(status_with(50), RigStatus::kSuspect);
  EXPECT_EQ(status_with(51), RigStatus::kInvalid);
  EXPECT_EQ(status_with(51, {.misses_expected = true}), RigStatus::kValid);
}

}  // namespace

}  // namespace raftperf::load
