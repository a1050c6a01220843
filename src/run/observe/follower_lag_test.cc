// SPDX-License-Identifier: Apache-2.0
#include "observe/follower_lag.h"

#include <gtest/gtest.h>

#include <cmath>
#include <functional>

#include "cluster/monitor.h"

namespace raftperf::observe {
namespace {

/// Polls a leader and a follower for 20 s, the follower 30 ms later. `delay_s` is by time.
std::vector<record::FollowerLagRecord> lag_at(double writes_per_s,
                                              const std::function<double(double)>& delay_s) {
  using Role = cluster::NodeStatus::Role;
  using Seconds = std::chrono::duration<double>;
  const auto view = [writes_per_s](Role role, double at_s, double behind_s) {
    // As large as the index of ZooKeeper, which holds the term too.
    const auto applied =
        (std::uint64_t{1} << 60U) + static_cast<std::uint64_t>((at_s - behind_s) * writes_per_s);
    return cluster::NodeView{
        .contact = cluster::NodeView::Contact::kAnswers,
        .last = cluster::NodeStatus{.role = role, .term = 2, .applied_index = applied},
        .answered = std::chrono::steady_clock::time_point(
            std::chrono::round<std::chrono::nanoseconds>(Seconds(at_s)))};
  };
  FollowerLag lag;
  const double interval_s = Seconds(cluster::Monitor::Options().interval).count();
  for (int poll = 0; poll * interval_s < 20; ++poll) {
    const double at_s = 1.0005 + poll * interval_s;
    lag.add(std::vector{view(Role::kLeader, at_s, 0),
                        view(Role::kFollower, at_s + 0.03, delay_s(at_s))});
  }
  return lag.lags();
}

TEST(FollowerLag, FindsAKnownDelayAtAnyRate) {
  for (const double rate : {10.0, 100.0, 100'000.0}) {
    for (const double delay_s : {0.0, 0.005, 0.073, 0.9}) {
      const auto lag = lag_at(rate, [delay_s](double) { return delay_s; }).at(0);
      EXPECT_EQ(lag.node, 1);
      EXPECT_NEAR(lag.mean_us, 1e6 * delay_s, lag.resolution_us) << rate;
      EXPECT_LE(lag.longest_us, 1e6 * delay_s);
    }
  }
}

TEST(FollowerLag, BoundsASingleStallFromBelow) {
  const auto lag =
      lag_at(1000, [](double at_s) { return at_s > 5 && at_s < 7 ? at_s - 5 : 0; }).at(0);
  EXPECT_NEAR(lag.longest_us, 1.9e6, 0.1e6);
  EXPECT_NEAR(lag.mean_us, 0.1e6, 0.01e6);
}

TEST(FollowerLag, IsUnknownWithoutWrites) {
  EXPECT_TRUE(lag_at(0, [](double) { return 0.0; }).empty());
}

}  // namespace
}  // namespace raftperf::observe
