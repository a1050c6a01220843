// SPDX-License-Identifier: Apache-2.0
#include "fault/catch_up.h"

#include <gtest/gtest.h>

namespace raftperf::fault {
namespace {

using namespace std::chrono_literals;

constexpr std::chrono::steady_clock::time_point kHealed{1h};

/// Node 0 leads.
std::vector<cluster::NodeView> applied(std::uint64_t by_leader, std::uint64_t by_follower) {
  const auto view = [](cluster::NodeStatus::Role role, std::uint64_t index) {
    return cluster::NodeView{
        .contact = cluster::NodeView::Contact::kAnswers,
        .last = cluster::NodeStatus{.role = role, .term = 2, .applied_index = index},
        .asked = kHealed + 1ms};
  };
  return {view(cluster::NodeStatus::Role::kLeader, by_leader),
          view(cluster::NodeStatus::Role::kFollower, by_follower)};
}

TEST(CatchUp, EndsAtTheLeadersIndexAtTheHealing) {
  CatchUp catch_up(applied(17'000, 1'000), {1}, kHealed);
  EXPECT_TRUE(catch_up.is_observable());
  EXPECT_FALSE(catch_up.is_done(applied(17'352, 0)));
  EXPECT_FALSE(catch_up.is_done(applied(20'000, 17'351)));
  EXPECT_TRUE(catch_up.is_done(applied(21'000, 17'352)));
}

TEST(CatchUp, AFollowerThatKeepsFallingBehindHasNotCaughtUp) {
  CatchUp catch_up(applied(1'000, 500), {1}, kHealed);
  const auto is_done = [&](auto time, std::uint64_t by_leader, std::uint64_t by_follower) {
    auto views = applied(by_leader, by_follower);
    views[0].asked = views[1].asked = kHealed + time;
    return catch_up.is_done(views);
  };
  EXPECT_FALSE(is_done(1ms, 1'000, 500));
  EXPECT_FALSE(is_done(5s, 6'000, 1'000));
  EXPECT_FALSE(is_done(10s, 11'000, 6'000));
  EXPECT_TRUE(is_done(10'500ms, 11'500, 11'000));
}

TEST(CatchUp, CannotBeObservedWithoutAnIndex) {
  CatchUp catch_up(applied(0, 0), {1}, kHealed);
  EXPECT_FALSE(catch_up.is_observable());
  EXPECT_TRUE(catch_up.is_done(applied(0, 0)));
}

TEST(CatchUp, WaitsUntilARestartedLeaderReportsItsIndex) {
  CatchUp catch_up(applied(500, 500), {0, 1}, kHealed);
  EXPECT_FALSE(catch_up.is_done(applied(0, 0)));
  EXPECT_FALSE(catch_up.is_done(applied(501, 0)));
  EXPECT_TRUE(catch_up.is_done(applied(501, 501)));
}

}  // namespace
}  // namespace raftperf::fault
