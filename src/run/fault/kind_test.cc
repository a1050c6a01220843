// SPDX-License-Identifier: Apache-2.0
#include "fault/kind.h"

#include <gtest/gtest.h>

namespace raftperf::fault {
namespace {

/// The fault's targets in a cluster of three that node 1 leads.
Targets targets_of(const std::string& text, int taken = -1, const std::vector<int>& done = {}) {
  const Fault fault = parse_schedule(text)->at(0);
  return fault.kind().choose(fault, {.leader = 1,
                                     .nodes = 3,
                                     .is_free = [taken](int node) { return node != taken; },
                                     .done = done});
}

TEST(Kinds, EachNameParsesWithItsExample) {
  for (const Name& name : names()) {
    const std::string text = std::string(name.name) + (name.example.empty() ? "" : ":") +
                             std::string(name.example) + (name.kind->heals ? "@5s+1s" : "@5s");
    const auto schedule = parse_schedule(text);
    ASSERT_TRUE(schedule.ok()) << schedule.error();
    EXPECT_NE(schedule->at(0).kind().make, nullptr) << text;
  }
}

TEST(Kinds, ChooseFreeNodesByRole) {
  EXPECT_EQ(targets_of("kill-leader@0"), std::vector{1});
  EXPECT_EQ(targets_of("kill-leader@0", 1), std::nullopt);
  EXPECT_EQ(targets_of("kill-follower@0"), std::vector{2});
  EXPECT_EQ(targets_of("transfer-leader@0", 2), std::vector{0});
  EXPECT_EQ(targets_of("cut-link@0", 2), (std::vector{1, 0}));
  EXPECT_EQ(targets_of("restart-all@0"), (std::vector{0, 1, 2}));
  EXPECT_EQ(targets_of("restart-all@0", 0), std::nullopt);
}

TEST(Kinds, ARollingRestartTakesTheLeaderLastAndWaitsWhileANodeIsDown) {
  EXPECT_EQ(targets_of("rolling-restart@0"), std::vector{2});
  EXPECT_EQ(targets_of("rolling-restart@0", -1, {2}), std::vector{0});
  EXPECT_EQ(targets_of("rolling-restart@0", -1, {2, 0}), std::vector{1});
  EXPECT_EQ(targets_of("rolling-restart@0", 2, {2}), std::nullopt);
}

}  // namespace
}  // namespace raftperf::fault
