// SPDX-License-Identifier: Apache-2.0
#include "engine/worker_thread.h"

#include <fmt/format.h>
#include <poll.h>
#include <pthread.h>
#include <sched.h>
#include <sys/prctl.h>

#include <algorithm>
#include <cstring>

#include "base/enum_name.h"

namespace raftperf::run {
namespace {

using load::Duration;
using load::TimePoint;
using std::chrono::microseconds;
using std::chrono::milliseconds;

constexpr Duration kParkStep = microseconds{50};
constexpr Duration kParkAbove = microseconds{150};
// A wake-up from the kernel costs up to some 50 us (docs/MEASUREMENT.md, "Pace").
constexpr Duration kBlockMargin = microseconds{50};
constexpr Duration kSpinBelow = microseconds{100};
// Real-time priority is judged over this time, by looks in between, and then given up for so long.
constexpr Duration kPeriod = milliseconds{10};
constexpr Duration kLookEvery = milliseconds{1};
constexpr Duration kGivenUpFor = milliseconds{200};
// So that a request to stop and word of a new leader are noticed.
constexpr Duration kBlockMax = milliseconds{10};

void pin(int cpu) noexcept {
  cpu_set_t set;
  CPU_ZERO(&set);
  CPU_SET(static_cast<std::size_t>(cpu), &set);
  ::pthread_setaffinity_np(::pthread_self(), sizeof set, &set);
}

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

load::TimePoint turn(load::Worker& worker, drivers::Driver& driver, load::Duration waited) {
  const load::TimePoint start = worker.clock().now();
  worker.begin_turn(start, waited);
  driver.poll();
  // Reading answers took time; their stamp is a later present that costs no clock read.
  load::TimePoint now = std::max(start, worker.last_arrival());
  for (int node = worker.take_reconnect(now); node != load::kNoNode;
       node = worker.take_reconnect(now)) {
    driver.reconnect(static_cast<std::uint32_t>(node));
  }
  auto operations = worker.due(now);
  while (!operations.empty()) {
    const std::size_t taken = driver.submit(operations);
    operations = operations.subspan(taken);
    if (taken == 0 || operations.empty()) {
      worker.accepted(taken);
      break;
    }
    now = worker.clock().now();
    worker.accepted_so_far(taken, now);
  }
  worker.end_turn(now);
  return worker.next_wake();
}

WorkerThread::WorkerThread(const WorkerThreadOptions& options,
                           const load::ArrivalSchedule* schedule,
                           const drivers::DriverFactory& factory, const Signals& signals)
    : options_(options),
      worker_(std::make_unique<load::Worker>(options.worker, schedule, clock_)),
      signals_(signals),
      thread_([this, &factory] {
        try {
          run(factory);
        } catch (...) {  // out of memory, before it has connected: connected() throws it
          connected_.set_exception(std::current_exception());
        }
      }) {}

WorkerThread::~WorkerThread() {
  if (!start_given_) {
    start_.set_value(std::nullopt);
  }
  join();
}

Result<void> WorkerThread::connected() { return connected_.get_future().get(); }

void WorkerThread::start(load::TimePoint start) {
  start_given_ = true;
  start_.set_value(start);
}

void WorkerThread::join() {
  if (thread_.joinable()) {
    thread_.join();
  }
}

void WorkerThread::run(const drivers::DriverFactory& factory) {
  auto driver = factory.create(options_.driver);
  if (!driver) {
    connected_.set_value(Error{driver.error()});
    return;
  }
  load::CompletionSink sink(*worker_);
  auto connected = (*driver)->connect(sink);
  const bool ok = connected.ok();
  report_.transport = (*driver)->transport();
  report_.connections_at_start = report_.transport.connections_live;
  load::Operation sample;
  sample.kind = options_.worker.workload.kind;
  sample.value_size = options_.worker.workload.value_size;
  report_.request_bytes = (*driver)->request_bytes(sample);
  connected_.set_value(std::move(connected));
  if (!ok) {
    return;
  }
  const auto start = start_.get_future().get();
  if (!start) {
    return;
  }
  if (options_.cpu) {
    pin(*options_.cpu);
  }
  worker_->start(*start);
  loop(**driver);
  report_.transport = (*driver)->transport();
  report_.refusal = sink.refusal();
  report_.totals = worker_->totals();
}

void WorkerThread::loop(drivers::Driver& driver) {
  options_.pace.can_be_woken = driver.wait_descriptor() >= 0;
  Pacer pacer(options_.pace);
  Pacer::prepare_thread();
  const load::Duration cpu_start = thread_cpu_time();
  std::uint64_t leader_word = 0;
  bool stopped = false;
  load::Duration waited{0};
  while (true) {
    const load::TimePoint next = turn(*worker_, driver, waited);
    if (worker_->finished()) {
      break;
    }
    if (signals_.stopping() || signals_.leader_word() != leader_word) {
      obey_signals(clock_.now(), leader_word, stopped);
    }
    const int descriptor =
        worker_->answers_may_wait() ? Pacer::kNothingWakes : driver.wait_descriptor();
    waited = pacer.wait(next, descriptor, clock_);
  }
  report_.cpu_time = thread_cpu_time() - cpu_start;
  report_.pace = pacer.describe();
}

void WorkerThread::obey_signals(load::TimePoint now, std::uint64_t& leader_word, bool& stopped) {
  if (signals_.abandoning()) {
    worker_->abandon(now);
  } else if (signals_.stopping() && !stopped) {
    stopped = true;
    worker_->stop(now);
  }
  if (const std::uint64_t word = signals_.leader_word(); word != leader_word) {
    leader_word = word;
    worker_->told_leader(Signals::leader_node(word), Signals::leader_term(word), now);
  }
}

}  // namespace raftperf::run
