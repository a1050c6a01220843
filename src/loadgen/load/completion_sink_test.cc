// SPDX-License-Identifier: Apache-2.0
#include "load/completion_sink.h"

#include <gtest/gtest.h>

namespace raftperf::load {
namespace {

using namespace std::chrono_literals;

/// Two clocks that a test moves; somebody may set the second one, which changes `distance`.
class TwoClocks final : public TimeSource {
 public:
  TimePoint now() noexcept override { return TimePoint{monotonic += read_takes}; }
  Duration wall() noexcept override { return (monotonic += read_takes) + distance; }

  Duration monotonic = 1h;
  Duration distance = 500'000h;
  Duration read_takes{0};
};

class KernelStampsTest : public testing::Test {
 protected:
  /// What becomes of an answer that comes in now and is read after `delay`, when the wall clock was
  /// set by `step` in between.
  std::optional<Duration> read_after(Duration delay, Duration step = Duration{0}) {
    const Duration came = clocks_.monotonic;
    const Duration stamp = came + clocks_.distance;
    clocks_.monotonic += delay;
    clocks_.distance += step;
    const auto at = stamps_.to_monotonic(stamp, clocks_.now());
    return at ? std::optional(at->time_since_epoch() - came) : std::nullopt;
  }

  TwoClocks clocks_;
  KernelStamps stamps_{clocks_};
};

TEST_F(KernelStampsTest, TellsWhenItCameAndNotWhenItWasRead) {
  EXPECT_EQ(read_after(0ms), Duration{0});
  EXPECT_EQ(read_after(10ms), Duration{0});
  EXPECT_EQ(read_after(70s), Duration{0});
}

TEST_F(KernelStampsTest, BelievesNoStampForASecondAfterTheWallClockWasSet) {
  for (const Duration step : std::initializer_list<Duration>{-1h, 1h, -5ms, 5ms, 2us}) {
    EXPECT_EQ(read_after(10ms, step), std::nullopt) << step.count() << " ns";
    EXPECT_EQ(read_after(10ms), std::nullopt);
    clocks_.monotonic += 1s;
    EXPECT_EQ(read_after(10ms), Duration{0}) << "by the new distance";
  }
}

// The thread lost its core between two reads: the clocks seem to be 3 ms apart.
TEST_F(KernelStampsTest, TakesAPauseBetweenTwoReadsForNoStep) {
  const Duration stamp = clocks_.monotonic + clocks_.distance;
  const TimePoint now = clocks_.now();
  clocks_.monotonic += 3ms;
  EXPECT_EQ(stamps_.to_monotonic(stamp, now), now);
  EXPECT_EQ(read_after(10ms), Duration{0});
}

TEST_F(KernelStampsTest, IsAsExactAsTheReadsAreFast) {
  clocks_.read_takes = 25ns;
  KernelStamps stamps(clocks_);
  const Duration came = clocks_.monotonic;
  clocks_.monotonic += 1ms;
  const auto at = stamps.to_monotonic(came + clocks_.distance, clocks_.now());
  ASSERT_TRUE(at);
  EXPECT_LE(std::chrono::abs(at->time_since_epoch() - came), 25ns);
}

TEST_F(KernelStampsTest, RefusesAStampFromTheFuture) {
  const TimePoint now = clocks_.now();
  const Duration stamp = now.time_since_epoch() + clocks_.distance;
  EXPECT_EQ(stamps_.to_monotonic(stamp + 500ns, now), now) << "the clocks were not read at once";
  EXPECT_EQ(stamps_.to_monotonic(stamp + 1ms, now), std::nullopt);
}

}  // namespace
}  // namespace raftperf::load
