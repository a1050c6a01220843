// SPDX-License-Identifier: Apache-2.0
#include "engine/observer.h"

#include <algorithm>
#include <utility>

#include "engine/clock.h"
#include "load/worker.h"

namespace raftperf::run {
namespace {

using load::Duration;
using load::TimePoint;

constexpr Duration kSampleLate = std::chrono::milliseconds{20};
constexpr Duration kProgressEvery = std::chrono::seconds{1};

std::vector<load::LatencyRecorder*> recorders_of(const std::vector<load::Worker*>& workers) {
  std::vector<load::LatencyRecorder*> recorders;
  recorders.reserve(workers.size());
  for (load::Worker* worker : workers) {
    recorders.push_back(&worker->recorder());
  }
  return recorders;
}

}  // namespace

Observer::Observer(std::vector<load::Worker*> workers, load::Window window, TimePoint start,
                   const Signals& signals, ObserverCallbacks callbacks, SliceGate* gate)
    : workers_(std::move(workers)),
      window_(window),
      start_(start),
      signals_(signals),
      callbacks_(std::move(callbacks)),
      builder_(workers_.front()->schedule(), window, workers_.front()->recorder().range_max()),
      merger_(recorders_of(workers_), [this](const load::Interval& interval) { emit(interval); }),
      idle_(kProgressEvery),
      next_second_(workers_.front()->recorder().completions_first()),
      progress_at_(start + kProgressEvery),
      gate_(gate),
      thread_([this] { run(); }) {}

Observer::~Observer() {
  ending_ = true;
  if (thread_.joinable()) {
    thread_.join();
  }
}

void Observer::run() {
  MonotonicClock clock;
  // Sampling instants are fixed beforehand: sampling when the thread happens to wake
  // would see the system at its convenience.
  for (std::uint64_t i = 0; !ending_.load(); ++i) {
    const TimePoint next = start_ + load::sample_offset(i);
    std::this_thread::sleep_until(next);
    const TimePoint now = clock.now();
    if (skip_rest() || now - next > kSampleLate) {
      continue;  // this process did not run: one sample for all that time, not many
    }
    sample(now);
    merger_.collect();
    if (now >= progress_at_) {
      report_progress(now);
    }
  }
}

bool Observer::skip_rest() {
  if (gate_ == nullptr) {
    return false;
  }
  auto opening = gate_->await_opening(0, Duration{0});
  while (!opening) {
    callbacks_.waiting(std::nullopt);
    opening = gate_->await_opening(0, kProgressEvery);
  }
  const Duration rest = opening->rested - std::exchange(rested_, opening->rested);
  start_ += rest;
  progress_at_ += rest;
  return rest > Duration{0};
}

void Observer::sample(TimePoint now) {
  const Duration offset = now - start_;
  report_window(offset);
  callbacks_.waiting(waiting_since());
  callbacks_.sampled();
  double unanswered = 0;
  TimePoint served_at = TimePoint::min();
  const bool is_complete = callbacks_.is_complete();
  for (load::Worker* worker : workers_) {
    unanswered += worker->in_flight();
    served_at = std::max(served_at, worker->served_at());
    if (is_complete) {
      worker->ask_to_stop();
    }
  }
  callbacks_.served(served_at);
  in_flight_.add_at(offset, window_, unanswered);
  Second& second = seconds_[load::interval_index(offset, window_)];
  second.in_flight.add(unanswered);
  second.leader_word = signals_.leader_word();
}

std::optional<TimePoint> Observer::waiting_since() const {
  Duration first_due = Duration::max();
  Duration last_answer{0};
  for (const load::Worker* worker : workers_) {
    first_due = std::min(first_due, worker->pauses().waiting_from().value_or(Duration::max()));
    last_answer = std::max(last_answer, worker->pauses().last());
  }
  return first_due == Duration::max() ? std::nullopt
                                      : std::optional(start_ + std::max(first_due, last_answer));
}

void Observer::report_window(Duration offset) {
  if (!window_started_ && offset >= window_.start) {
    window_started_ = true;
    callbacks_.window_started();
  }
  if (!window_ended_ && offset >= window_.end) {
    window_ended_ = true;
    callbacks_.window_ended();
  }
}

void Observer::report_progress(TimePoint now) {
  std::uint64_t completed = 0;
  std::uint64_t latency_ns = 0;
  std::uint64_t in_flight = 0;
  for (load::Worker* worker : workers_) {
    completed += worker->completed();
    latency_ns += worker->latency_sum_ns();
    in_flight += worker->in_flight();
  }
  const double seconds = std::chrono::duration<double>(now - progress_at_ + kProgressEvery).count();
  const std::uint64_t done = completed - progress_completed_;
  const Duration offset = now - start_;
  Progress progress = latest_;
  progress.elapsed = offset;
  progress.in_flight = in_flight;
  progress.leader = Signals::leader_node(signals_.leader_word());
  progress.term = Signals::leader_term(signals_.leader_word());
  progress.left = std::max(window_.end - offset, Duration{0});
  progress.phase = offset < window_.start ? load::Phase::kWarmup
                   : offset < window_.end ? load::Phase::kMeasurement
                                          : load::Phase::kDrain;
  progress.qps = static_cast<double>(done) / seconds;
  if (done > 0) {
    progress.latency_us =
        static_cast<double>(latency_ns - progress_latency_ns_) / static_cast<double>(done) / 1e3;
  }
  progress_completed_ = completed;
  progress_latency_ns_ = latency_ns;
  progress_at_ = now + kProgressEvery;
  callbacks_.progress(progress);
}

std::uint64_t Observer::ok_in_second(std::int64_t index) const {
  std::uint64_t total = 0;
  for (load::Worker* worker : workers_) {
    const load::LatencyRecorder& recorder = worker->recorder();
    const auto at = static_cast<std::size_t>(index - recorder.completions_first());
    if (at < recorder.completions().size()) {
      total += recorder.completions()[at].load(std::memory_order_relaxed);
    }
  }
  return total;
}

void Observer::emit(const load::Interval& interval) {
  builder_.add(interval);
  latest_.add(interval, window_);
  report_idle_seconds_before(interval.index);
  report_second(interval);
}

void Observer::report_idle_seconds_before(std::int64_t index) {
  while (next_second_ < index) {
    idle_.reset(next_second_);
    if (next_second_ * load::kIntervalLength >= window_.end - window_.start) {
      idle_.phase = load::Phase::kDrain;
    }
    report_second(idle_);
  }
}

void Observer::report_second(const load::Interval& interval) {
  next_second_ = interval.index + 1;
  SecondReport report{.interval = interval,
                      .ok_by_completion = ok_in_second(interval.index),
                      .in_flight_mean = std::nullopt};
  if (const auto second = seconds_.find(interval.index); second != seconds_.end()) {
    report.in_flight_mean = second->second.in_flight.mean();
    report.leader = Signals::leader_node(second->second.leader_word);
    report.term = Signals::leader_term(second->second.leader_word);
  }
  seconds_.erase(seconds_.begin(), seconds_.upper_bound(interval.index));
  callbacks_.second(report);
}

load::SummaryBuilder Observer::finish() {
  ending_ = true;
  thread_.join();
  skip_rest();
  // The thread may not have run in the last moments, so nothing here depends on its samples.
  const Duration end = MonotonicClock().now() - start_;
  report_window(end);
  if (!window_ended_) {
    callbacks_.window_ended();
  }
  merger_.collect();
  report_idle_seconds_before(load::interval_index(end, window_) + 1);
  callbacks_.drained();
  return std::move(builder_);
}

}  // namespace raftperf::run
