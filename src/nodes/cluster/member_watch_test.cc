// SPDX-License-Identifier: Apache-2.0
#include "cluster/member_watch.h"

#include <gtest/gtest.h>

namespace raftperf::cluster {
namespace {

/// Node 1 leads, and its two followers have reported later indexes.
std::vector<NodeView> leader_behind_its_followers() {
  std::vector<NodeView> views;
  for (const std::uint64_t applied : {102U, 100U, 105U}) {
    NodeStatus status;
    status.role = views.size() == 1 ? NodeStatus::Role::kLeader : NodeStatus::Role::kFollower;
    status.leader = 1;
    status.term = 4;
    status.applied_index = applied;
    views.push_back({.contact = NodeView::Contact::kAnswers, .last = status});
  }
  return views;
}

TEST(NodeToListMembers, IsTheLeaderAlthoughAFollowerSeemsAhead) {
  EXPECT_EQ(node_to_list_members(leader_behind_its_followers()), 1U);
}

TEST(NodeToListMembers, IsNotAFormerLeader) {
  std::vector<NodeView> views = leader_behind_its_followers();
  NodeStatus former;
  former.role = NodeStatus::Role::kLeader;
  former.leader = 0;
  former.term = 3;
  former.applied_index = 101;
  views[0].last = former;
  EXPECT_EQ(node_to_list_members(views), 1U);
}

TEST(NodeToListMembers, IsTheFurthestIfTheLeaderIsSilentOrRemoved) {
  std::vector<NodeView> silent = leader_behind_its_followers();
  silent[1].contact = NodeView::Contact::kSilent;
  EXPECT_EQ(node_to_list_members(silent), 2U);

  std::vector<NodeView> removed = leader_behind_its_followers();
  removed[1].membership = NodeView::Membership::kRemoved;
  EXPECT_EQ(node_to_list_members(removed), 2U);
}

}  // namespace
}  // namespace raftperf::cluster
