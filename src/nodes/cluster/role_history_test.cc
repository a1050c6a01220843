// SPDX-License-Identifier: Apache-2.0
#include "cluster/role_history.h"

#include <gtest/gtest.h>

#include <algorithm>

namespace raftperf::cluster {
namespace {

TEST(RoleHistory, ALongRunKeepsAShortElectionWithinItsBound) {
  RoleHistory history;
  const std::chrono::steady_clock::time_point start;
  constexpr std::uint64_t kPolls = 1'000'000;
  constexpr std::uint64_t kElection = 700'001;
  for (std::uint64_t poll = 0; poll < kPolls; ++poll) {
    NodeView view{.contact = NodeView::Contact::kAnswers, .last = NodeStatus()};
    view.last->commit_index = poll;
    view.last->role = poll < kElection       ? NodeStatus::Role::kFollower
                      : poll < kElection + 4 ? NodeStatus::Role::kCandidate
                                             : NodeStatus::Role::kLeader;
    history.add(0, start + std::chrono::milliseconds(25 * poll), view);
  }
  const auto& entries = history.entries();
  EXPECT_LE(entries.size(), RoleHistory::kEntriesMax);
  EXPECT_EQ(entries.front().time, start);
  const auto candidate = std::ranges::find(entries, "candidate", &RoleHistory::Entry::role);
  const auto leader = std::ranges::find(entries, "leader", &RoleHistory::Entry::role);
  ASSERT_TRUE(candidate != entries.end() && leader != entries.end());
  EXPECT_EQ(leader->time - candidate->time, std::chrono::milliseconds{100});
}

}  // namespace
}  // namespace raftperf::cluster
