// SPDX-License-Identifier: Apache-2.0
#include "engine/pacer.h"

#include <fmt/format.h>
#include <poll.h>
#include <pthread.h>
#include <sched.h>
#include <sys/prctl.h>

#include <algorithm>
#include <cstring>

#include "base/enum_name.h"
#include "engine/clock.h"

namespace raftperf::run {
namespace {

using load::Duration;
using load::TimePoint;
using std::chrono::microseconds;
using std::chrono::milliseconds;

constexpr Duration kParkStep = microseconds{50};
constexpr Duration kParkAbove = microseconds{150};
// A wake-up from the kernel costs up to some 50 us (docs/MEASUREMENT.md, "Pacing").
constexpr Duration kBlockMargin = microseconds{50};
constexpr Duration kSpinBelow = microseconds{100};
// Real-time priority is judged over this time, by looks in between, and then given up for so long.
constexpr Duration kPeriod = milliseconds{10};
constexpr Duration kLookEvery = milliseconds{1};
constexpr Duration kGivenUpFor = milliseconds{200};
// So that a request to stop and word of a new leader are noticed.
constexpr Duration kBlockMax = milliseconds{10};

timespec to_timespec(Duration duration) noexcept {
  const auto seconds = std::chrono::duration_cast<std::chrono::seconds>(duration);
  return {.tv_sec = seconds.count(), .tv_nsec = (duration - seconds).count()};
}

}  // namespace

bool RealtimeRule::allows(TimePoint now, Duration cpu_time) noexcept {
  if (!period_start_) {
    period_start_ = now;
    cpu_at_start_ = cpu_time;
  }
  const Duration elapsed = now - *period_start_;
  const auto used = static_cast<double>((cpu_time - cpu_at_start_).count());
  const bool allowed = allowed_ ? used <= share_ * static_cast<double>(kPeriod.count())
                                : used <= share_ / 2 * static_cast<double>(elapsed.count());
  if (allowed != allowed_ || elapsed >= kPeriod) {
    period_start_ = now;
    cpu_at_start_ = cpu_time;
  }
  allowed_ = allowed;
  next_look_ = now + (allowed ? kLookEvery : kGivenUpFor);
  return allowed;
}

std::string_view to_string(Pace pace) noexcept {
  return enum_name(pace, {"auto", "spin", "park", "block"});
}

Pacer::Pacer(const PaceOptions& options) noexcept : pace_(options.pace), park_above_(kParkAbove) {
  switch (options.pace) {
    case Pace::kSpin:
    case Pace::kPark:
      break;
    case Pace::kBlock:
      margin_ = options.core_of_its_own ? kBlockMargin : Duration{0};
      break;
    case Pace::kAuto:
      if (options.core_of_its_own) {
        // A closed loop's next instant is an answer: waiting for it in the kernel would
        // add the wake-up to every service time.
        pace_ = options.mode == load::LoadMode::kClosed ? Pace::kSpin : Pace::kBlock;
        margin_ = kBlockMargin;
        spin_below_ = kSpinBelow;
      } else {
        pace_ = Pace::kBlock;
      }
      break;
  }
  if (!options.can_be_woken && options.pace != Pace::kSpin && options.pace != Pace::kPark) {
    // An answer is seen by looking: all the time on a core of its own, else as often as
    // leaves the servers theirs.
    pace_ = options.core_of_its_own ? Pace::kSpin : Pace::kPark;
    margin_ = spin_below_ = park_above_ = Duration{0};
  }
  // A spinning thread of real-time priority would keep everything else off its core.
  if (pace_ == Pace::kBlock && margin_ == Duration{0} && options.realtime_share > 0) {
    realtime_.emplace(options.realtime_share);
  }
}

void Pacer::prepare_thread() noexcept { ::prctl(PR_SET_TIMERSLACK, 1UL, 0UL, 0UL, 0UL); }

std::string Pacer::describe() const {
  std::string text = fmt::format("{}, margin {} us", to_string(pace_),
                                 std::chrono::duration_cast<microseconds>(margin_).count());
  if (spin_below_ > Duration{0}) {
    text += fmt::format(", spinning below {} us",
                        std::chrono::duration_cast<microseconds>(spin_below_).count());
  }
  if (realtime_error_ != 0) {
    text += fmt::format(", SCHED_FIFO not permitted ({})", std::strerror(realtime_error_));
  } else if (realtime_) {
    text += ", SCHED_FIFO 1";
    if (given_up_ > 0) {
      text += given_up_ == 1 ? ", given up once" : fmt::format(", given up {} times", given_up_);
    }
  }
  return text;
}

Duration Pacer::wait(TimePoint next, int descriptor, load::TimeSource& clock) noexcept {
  if (pace_ == Pace::kSpin) {
    return Duration{0};
  }
  const TimePoint now = clock.now();
  if (realtime_ && now >= realtime_->next_look()) {
    choose_priority(now);
  }
  const Duration gap = next - now;
  if (pace_ == Pace::kPark || descriptor == -1) {
    if (gap > park_above_) {
      const timespec step = to_timespec(std::min(gap, kParkStep));
      ::nanosleep(&step, nullptr);
    }
    return Duration{0};
  }
  if (gap <= std::max(spin_below_, margin_)) {
    return Duration{0};
  }
  return block(next, descriptor, now, clock);
}

void Pacer::choose_priority(TimePoint now) noexcept {
  const bool wanted = realtime_->allows(now, thread_cpu_time());
  if (wanted == has_realtime_) {
    return;
  }
  const sched_param priority{.sched_priority = wanted ? 1 : 0};
  realtime_error_ =
      ::pthread_setschedparam(::pthread_self(), wanted ? SCHED_FIFO : SCHED_OTHER, &priority);
  if (realtime_error_ != 0) {
    realtime_.reset();
    return;
  }
  has_realtime_ = wanted;
  given_up_ += wanted ? 0 : 1;
}

Duration Pacer::block(TimePoint next, int descriptor, TimePoint now,
                      load::TimeSource& clock) const noexcept {
  const Duration asked = std::min(next - now - margin_, kBlockMax);
  const timespec timeout = to_timespec(asked);
  // Polls the driver's epoll instance instead of waiting on it: that would take an
  // edge-triggered event away from the driver. A negative descriptor is none.
  pollfd waiting{.fd = descriptor, .events = POLLIN, .revents = 0};
  ::ppoll(&waiting, 1, &timeout, nullptr);
  return std::min(clock.now() - now, asked);
}

}  // namespace raftperf::run
