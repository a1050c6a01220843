// SPDX-License-Identifier: Apache-2.0
#include "groups/leaders.h"

#include <gtest/gtest.h>

#include "wire/cpp/groups.h"

namespace raftperf::groups {
namespace {

constexpr std::uint8_t kNone = wire::kNoLeader;

TEST(GroupLeaders, ALeaderNamesItselfAndHasAMajority) {
  const std::vector<Leaders> beliefs{
      {0, 0, 1, kNone, 0}, {0, kNone, kNone, 1, 1}, {kNone, 2, 1, 1, 1}};
  EXPECT_EQ(agreed_leaders(beliefs, 6), (Leaders{0, kNone, kNone, 1, 1, kNone}));
}

TEST(GroupLeaders, FollowersThatNameADeadNodeHaveNoLeader) {
  EXPECT_EQ(agreed_leaders(std::vector<Leaders>{{}, {0, 1}, {0, 1}}, 2), (Leaders{kNone, 1}));
}

/// Node 0 leads 200 of 300 groups. From 2 s on, one of them moves to node 1 every 10 ms.
History failover(bool old_leader_answers, std::size_t moving) {
  Leaders leaders(300, 1);
  std::fill_n(leaders.begin(), 200, 0);
  History history{.nodes = 3,
                  .count = 300,
                  .beliefs = {{0, 0, leaders}, {0, 1, leaders}, {0, 2, leaders}},
                  .end_s = 20};
  if (!old_leader_answers) {
    history.beliefs.push_back({0.98, 0, {}});
  }
  for (std::size_t group = 0; group < moving; ++group) {
    leaders[group] = 1;
    for (const std::size_t node : {1U, 2U}) {
      history.beliefs.push_back({2.01 + 0.01 * static_cast<double>(group), node, leaders});
    }
  }
  return history;
}

std::vector<record::FaultRecord> fault_at_1s() {
  return {{.fault = "kill-leader@1s", .at_s = 1, .nodes = {0}, .confirmed = true}};
}

TEST(MassFailover, HasTheTimesOfHalfNinetyNinePercentAndAll) {
  const auto found = failovers_of(failover(false, 200), fault_at_1s()).at(0);
  EXPECT_EQ(found.groups, 200U);
  EXPECT_NEAR(found.half_s.value(), 2.0, 1e-9);
  EXPECT_NEAR(found.p99_s.value(), 2.98, 1e-9);
  EXPECT_NEAR(found.all_s.value(), 3.0, 1e-9);
  EXPECT_EQ(found.without_leader + found.kept_leader, 0U);
}

TEST(MassFailover, OneGroupWithoutALeaderLeavesNoTimeForAll) {
  const auto found = failovers_of(failover(false, 199), fault_at_1s()).at(0);
  EXPECT_TRUE(found.p99_s);
  EXPECT_FALSE(found.all_s);
  EXPECT_EQ(found.without_leader, 1U);
  EXPECT_EQ(found.watched_s, 19);
}

TEST(MassFailover, GroupsThatDoNotNoticeAnIsolatedLeaderAreCounted) {
  const auto found = failovers_of(failover(true, 1), fault_at_1s()).at(0);
  EXPECT_EQ(found.kept_leader, 199U);
  EXPECT_FALSE(found.half_s);
}

TEST(MassFailover, ElectionsAfterTheFaultWasRemovedAreNotItsOwn) {
  auto steps = fault_at_1s();
  steps.push_back(steps.front());
  steps.back().healing = true;
  steps.back().at_s = 1.5;
  const auto found = failovers_of(failover(true, 200), steps);
  ASSERT_EQ(found.size(), 1U);
  EXPECT_EQ(found[0].kept_leader, 200U);
}

}  // namespace
}  // namespace raftperf::groups
