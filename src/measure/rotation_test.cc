// SPDX-License-Identifier: Apache-2.0
#include "measure/rotation.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <set>

namespace raftperf::run {
namespace {

using namespace std::chrono_literals;

/// On simulated time, in which every sleep takes a millisecond too long.
class Rotation : public ::testing::Test {
 protected:
  std::vector<load::Duration> run(std::size_t clusters, load::TimePoint interrupted_at) {
    frozen_since_.assign(clusters, std::nullopt);
    const Rotating rotating{.clusters = clusters,
                            .threads = threads_,
                            .freeze = [this](std::size_t i) { frozen_since_[i] = now_; },
                            .thaw = [this](std::size_t i) { thaw(i); },
                            .sleep_until = [this](load::TimePoint until) { return sleep(until); },
                            .is_interrupted = [&] { return now_ >= interrupted_at; }};
    return rotate(rotating, kStart + 1s, kStart + 13s);
  }

  [[nodiscard]] auto running() const {
    return std::ranges::count(frozen_since_, std::optional<load::TimePoint>());
  }

  static constexpr load::TimePoint kStart{100s};
  load::TimePoint now_ = kStart;
  std::int64_t threads_ = 20;
  load::Duration longest_freeze_{0};
  std::set<load::Duration> lengths_;

 private:
  void thaw(std::size_t i) {
    longest_freeze_ = std::max(longest_freeze_, now_ - frozen_since_[i].value());
    frozen_since_[i].reset();
  }

  load::TimePoint sleep(load::TimePoint until) {
    EXPECT_LE(running(), 1);
    lengths_.insert(until - now_);
    return now_ = std::max(now_, until + 1ms);
  }

  std::vector<std::optional<load::TimePoint>> frozen_since_;
};

TEST_F(Rotation, SharesTheWindowEvenlyInSlicesOfVaryingLength) {
  const auto ran = run(2, load::TimePoint::max());
  EXPECT_EQ(ran[0] + ran[1], 12s);
  EXPECT_LT(std::chrono::abs(ran[0] - ran[1]), 240ms);
  EXPECT_GT(lengths_.size(), 20U);
  EXPECT_EQ(running(), 2);
}

TEST_F(Rotation, OfManyClustersFreezesNoneForAsLongAsALease) {
  for (const load::Duration ran : run(12, load::TimePoint::max())) {
    EXPECT_LT(std::chrono::abs(ran - 1s), 80ms);
  }
  EXPECT_LT(longest_freeze_, 260ms);
}

TEST_F(Rotation, GivesLongerSlicesToManyThreadsAsFarAsLeasesAllow) {
  threads_ = 200;
  run(2, load::TimePoint::max());
  EXPECT_GT(*lengths_.rbegin(), 100ms);
  now_ = kStart;
  run(12, load::TimePoint::max());
  EXPECT_LT(longest_freeze_, 260ms);
}

TEST_F(Rotation, AnInterruptEndsItAtOnceAndThawsAll) {
  run(3, kStart + 2s);
  EXPECT_LT(now_, kStart + 2050ms);
  EXPECT_EQ(running(), 3);
}

}  // namespace
}  // namespace raftperf::run
