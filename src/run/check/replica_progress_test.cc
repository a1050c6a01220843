// SPDX-License-Identifier: Apache-2.0
#include "check/replica_progress.h"

#include <gtest/gtest.h>

#include <functional>

namespace raftperf::run {
namespace {

using Looks = std::function<std::vector<cluster::NodeView>(std::uint64_t second)>;

cluster::NodeView replica_at(std::uint64_t index, std::uint64_t count) {
  cluster::NodeStatus status;
  status.applied_index = index;
  status.operation_count = count;
  return {.contact = cluster::NodeView::Contact::kAnswers, .last = status};
}

/// The state of node1 after one look in each second.
ReplicaState follower_after(std::uint64_t seconds, const Looks& looks) {
  ReplicaProgress progress(std::chrono::seconds{20});
  for (std::uint64_t second = 0; second <= seconds; ++second) {
    progress.observe(looks(second), 0,
                     ReplicaProgress::Clock::time_point(std::chrono::seconds(second)));
  }
  return progress.states().at(1);
}

TEST(ReplicaProgress, ASlowReplicaIsNeverStuck) {
  const Looks slow = [](auto s) {
    return std::vector{replica_at(99, 99), replica_at(s / 19, s / 19)};
  };
  EXPECT_EQ(follower_after(94, slow), ReplicaState::kBehind);
}

TEST(ReplicaProgress, AStandstillCountsFromTheMomentOfFallingBehind) {
  const Looks late = [](auto s) {
    return std::vector{s < 30 ? replica_at(9, 9) : replica_at(10, 10), replica_at(9, 9)};
  };
  EXPECT_EQ(follower_after(29, late), ReplicaState::kLevel);
  EXPECT_EQ(follower_after(49, late), ReplicaState::kBehind);
  EXPECT_EQ(follower_after(50, late), ReplicaState::kStuck);
}

TEST(ReplicaProgress, DivergenceShowsWhileOtherClientsMoveTheIndex) {
  const Looks moving = [](auto s) {
    return std::vector{replica_at(100 + 10 * s, 9), replica_at(105 + 10 * s, 8)};
  };
  EXPECT_EQ(follower_after(2, moving), ReplicaState::kBehind);
  EXPECT_EQ(follower_after(3, moving), ReplicaState::kDiverged);
}

TEST(ReplicaProgress, NodesWithoutAnIndexDoNotDiverge) {
  EXPECT_EQ(follower_after(9,
                           [](auto) {
                             return std::vector{replica_at(0, 9), replica_at(0, 8)};
                           }),
            ReplicaState::kBehind);
}

TEST(ReplicaProgressWait, BeginsAgainWhileTheLeaderIsMissing) {
  const auto second = [](int n) {
    return ReplicaProgress::Clock::time_point(std::chrono::seconds(n));
  };
  const std::vector<cluster::NodeView> views(3);
  ReplicaProgress progress(std::chrono::seconds(20));
  progress.observe(views, 0, second(1));
  progress.observe(views, -1, second(15));
  progress.observe(views, -1, second(16));
  EXPECT_EQ(progress.last_change(), second(15));
  progress.observe(views, 1, second(17));
  EXPECT_EQ(progress.last_change(), second(1));
}

}  // namespace
}  // namespace raftperf::run
