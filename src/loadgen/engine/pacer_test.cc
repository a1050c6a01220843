// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>

#include <algorithm>
#include <utility>

#include "base/files.h"
#include "engine/worker_thread.h"

namespace raftperf::run {
namespace {

using load::Duration;

/// Says how often it was asked: a wait in the kernel asks twice.
class CountingClock final : public load::TimeSource {
 public:
  load::TimePoint now() noexcept override {
    ++reads;
    return clock_.now();
  }
  int reads = 0;

 private:
  MonotonicClock clock_;
};

/// Its first reading is `start`, however long the test was held up since.
class HeldClock final : public load::TimeSource {
 public:
  explicit HeldClock(load::TimePoint start) : start_(start) {}
  load::TimePoint now() noexcept override {
    return std::exchange(is_held_, false) ? start_ : clock_.now();
  }

 private:
  MonotonicClock clock_;
  load::TimePoint start_;
  bool is_held_ = true;
};

constexpr Pace kAllPaces[] = {Pace::kAuto, Pace::kSpin, Pace::kPark, Pace::kBlock};

TEST(Pacer, DoesNotWaitForWhatIsPast) {
  const FileDescriptor silent(::eventfd(0, EFD_CLOEXEC));
  for (const Pace pace : kAllPaces) {
    for (const bool own_core : {false, true}) {
      Pacer pacer({.pace = pace, .core_of_its_own = own_core});
      CountingClock clock;
      const auto past = MonotonicClock().now() - std::chrono::seconds{1};
      EXPECT_EQ(pacer.wait(past, silent.get(), clock), Duration{0});
      EXPECT_LE(clock.reads, 1) << to_string(pace) << ": it went to the kernel";
    }
  }
}

TEST(Pacer, SpinNeverWaits) {
  const FileDescriptor silent(::eventfd(0, EFD_CLOEXEC));
  Pacer pacer({.pace = Pace::kSpin});
  CountingClock clock;
  EXPECT_EQ(pacer.wait(load::kNever, silent.get(), clock), Duration{0});
  EXPECT_EQ(clock.reads, 0);
}

TEST(Pacer, BlockEndsWhenTheDescriptorIsReadable) {
  const FileDescriptor readable(::eventfd(1, EFD_CLOEXEC));
  Pacer pacer({.pace = Pace::kBlock});
  MonotonicClock clock;
  Duration shortest = Duration::max();
  for (int i = 0; i < 1000; ++i) {  // a busy machine delays some of them
    const auto start = clock.now();
    (void)pacer.wait(load::kNever, readable.get(), clock);
    shortest = std::min<Duration>(shortest, clock.now() - start);
  }
  EXPECT_LT(shortest, std::chrono::milliseconds{9}) << "a wait to its end takes 10 ms";
}

TEST(Pacer, BlockTellsHowLongItCouldHaveBeenWoken) {
  const FileDescriptor silent(::eventfd(0, EFD_CLOEXEC));
  Pacer pacer({.pace = Pace::kBlock});
  MonotonicClock clock;
  const Duration asked = std::chrono::milliseconds{2};
  const Duration waited = pacer.wait(clock.now() + asked, silent.get(), clock);
  EXPECT_LE(waited, asked) << "what was overslept is not in it";
  const Duration longest = pacer.wait(load::kNever, silent.get(), clock);
  EXPECT_GE(longest, std::chrono::milliseconds{9});
  EXPECT_LE(longest, std::chrono::milliseconds{10}) << "a request to stop must be noticed";
}

TEST(Pacer, LooksInStepsWhereNothingWakesIt) {
  for (const Pace pace : {Pace::kAuto, Pace::kBlock}) {
    Pacer shared({.pace = pace, .can_be_woken = false});
    EXPECT_EQ(shared.describe(), "park, margin 0 us") << "no spinning with real-time priority";
    MonotonicClock clock;
    const auto due = clock.now() + std::chrono::microseconds{30};
    EXPECT_EQ(shared.wait(due, -1, clock), Duration{0});
    EXPECT_GE(clock.now(), due) << "short gaps are slept through too: the core is shared";
    Pacer alone({.pace = pace, .core_of_its_own = true, .can_be_woken = false});
    EXPECT_EQ(alone.describe(), "spin, margin 0 us");
  }
}

TEST(Pacer, LeavesEdgeTriggeredEventsToTheDriver) {
  const FileDescriptor source(::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK));
  const FileDescriptor epoll(::epoll_create1(EPOLL_CLOEXEC));
  epoll_event event{.events = EPOLLIN | EPOLLET, .data = {}};
  ASSERT_EQ(::epoll_ctl(epoll.get(), EPOLL_CTL_ADD, source.get(), &event), 0);
  for (const Pace pace : kAllPaces) {
    Pacer pacer({.pace = pace});
    MonotonicClock clock;
    ASSERT_EQ(::eventfd_write(source.get(), 1), 0);
    for (int i = 0; i < 3; ++i) {
      (void)pacer.wait(clock.now() + std::chrono::milliseconds{1}, epoll.get(), clock);
    }
    EXPECT_EQ(::epoll_wait(epoll.get(), &event, 1, 0), 1) << to_string(pace);
    EXPECT_EQ(::epoll_wait(epoll.get(), &event, 1, 0), 0) << "an edge is told once";
  }
}

TEST(Pacer, WithoutADescriptorPollsAgainSoon) {
  for (const Pace pace : kAllPaces) {
    Pacer pacer({.pace = pace});
    MonotonicClock clock;
    EXPECT_EQ(pacer.wait(load::kNever, -1, clock), Duration{0}) << "it cannot be woken";
  }
}

TEST(Pacer, SleepsWhereAnswersCanWait) {
  Pacer pacer({.pace = Pace::kBlock});
  const auto start = MonotonicClock().now();
  HeldClock clock(start);
  const auto due = start + std::chrono::microseconds{200};
  EXPECT_GT(pacer.wait(due, Pacer::kNothingWakes, clock), Duration{0}) << "it waited on purpose";
  EXPECT_GE(clock.now(), due);
}

/// A worker on a core with servers that always have work, while real-time priority follows the
/// rule: then it runs whenever it wants to, else it gets what the scheduler leaves it.
struct Shared {
  double wanted;  ///< Of a core.
  double left;    ///< Of a core, without real-time priority.
  double limit = 0.25;

  /// CPU time that it took with real-time priority, and how long it had it, in `length`.
  [[nodiscard]] std::pair<Duration, Duration> run(Duration length) const {
    RealtimeRule rule(limit);
    const load::TimePoint start{std::chrono::seconds{1000}};
    constexpr Duration kStep = std::chrono::microseconds{100};
    Duration cpu{0};
    Duration taken{0};
    Duration held{0};
    bool has_it = false;
    for (load::TimePoint now = start; now < start + length; now += kStep) {
      if (now >= rule.next_look()) {
        has_it = rule.allows(now, cpu);
      }
      const double share = has_it ? wanted : std::min(wanted, left);
      const Duration used{static_cast<std::int64_t>(share * static_cast<double>(kStep.count()))};
      cpu += used;
      taken += has_it ? used : Duration{0};
      held += has_it ? kStep : Duration{0};
    }
    return {taken, held};
  }
};

TEST(RealtimeRule, ALightWorkerKeepsIt) {
  constexpr Duration kSecond = std::chrono::seconds{1};
  EXPECT_EQ((Shared{.wanted = 0.2, .left = 0.01}.run(kSecond).second), kSecond)
      << "how little it would get without";
}

TEST(RealtimeRule, ABusyWorkerCannotStarveItsServers) {
  constexpr Duration kSecond = std::chrono::seconds{1};
  for (const double wanted : {0.3, 0.5, 1.0}) {
    for (const double left : {0.0, 0.1, 0.25, 0.5}) {
      EXPECT_LE((Shared{.wanted = wanted, .left = left}.run(kSecond).first), kSecond / 50)
          << wanted << " wanted, " << left << " left";
    }
  }
  EXPECT_LE((Shared{.wanted = 1, .left = 0.3}.run(kSecond).first), kSecond / 100)
      << "who gets more than the limit anyway does not get it back";
}

TEST(RealtimeRule, IsGivenBackAfterABurst) {
  RealtimeRule rule(0.25);
  const load::TimePoint start{std::chrono::seconds{1000}};
  using std::chrono::milliseconds;
  EXPECT_TRUE(rule.allows(start, Duration{0}));
  EXPECT_FALSE(rule.allows(start + milliseconds{3}, milliseconds{3}));
  EXPECT_TRUE(rule.allows(rule.next_look(), milliseconds{4}));
  EXPECT_FALSE(rule.allows(rule.next_look(), milliseconds{7}));
  EXPECT_FALSE(rule.allows(rule.next_look(), milliseconds{47})) << "a fifth of a core is too much";
}

}  // namespace
}  // namespace raftperf::run
