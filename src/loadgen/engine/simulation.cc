// SPDX-License-Identifier: Apache-2.0
#include "engine/simulation.h"

#include <algorithm>
#include <memory>

#include "engine/run_plan.h"
#include "engine/turn.h"
#include "load/latency_recorder.h"
#include "load/summary_builder.h"

namespace raftperf::run {
namespace {

using load::Duration;
using load::TimePoint;

class SimulatedTime final : public load::TimeSource {
 public:
  TimePoint now() noexcept override { return now_; }
  void advance_to(TimePoint now) noexcept { now_ = now; }

 private:
  TimePoint now_{std::chrono::hours{1}};
};

/// Its client loses the core to the server while it sends.
class SlowToSend final : public drivers::SimDriver {
 public:
  SlowToSend(const drivers::SimOptions& options, SimulatedTime& clock, Duration send)
      : SimDriver(options), clock_(clock), send_(send) {}

  std::size_t submit(std::span<const load::Operation> operations) noexcept override {
    const std::size_t taken = SimDriver::submit(operations);
    clock_.advance_to(clock_.now() + send_);
    return taken;
  }

 private:
  SimulatedTime& clock_;
  Duration send_;
};

/// Several workers, each with a simulated server of its own, on one simulated clock.
class Simulation {
 public:
  explicit Simulation(const SimulationOptions& options) : options_(options) {}

  Result<SimulationResult> run();

 private:
  Result<void> prepare();
  void loop();
  [[nodiscard]] bool all_finished() const;
  [[nodiscard]] TimePoint next_instant(const std::vector<TimePoint>& wakes) const;
  /// Moves the clock to `target`, or past the pauses of the client that begin before.
  Duration advance(TimePoint target);
  void sample(TimePoint until);

  SimulationOptions options_;
  SimulatedTime clock_;
  TimePoint start_;
  Timing timing_;
  std::vector<std::unique_ptr<load::Worker>> workers_;
  std::vector<std::unique_ptr<load::CompletionSink>> sinks_;
  std::vector<std::unique_ptr<drivers::SimDriver>> drivers_;
  load::InFlightSamples in_flight_;
  std::uint64_t samples_ = 0;
};

Result<void> Simulation::prepare() {
  TRY_ASSIGN(timing_, timing_of(options_.worker.mode, options_.schedule));
  options_.worker.window = timing_.window;
  const bool open = timing_.schedule.has_value();
  const std::uint32_t slots = options_.slots != 0 ? options_.slots : (open ? 1000 : 100);
  start_ = clock_.now();
  for (std::uint32_t i = 0; i < options_.workers; ++i) {
    auto options = options_.worker;
    options.stripe = {.worker = i, .workers = options_.workers};
    options.slots = slots / options_.workers + (i < slots % options_.workers ? 1 : 0);
    workers_.push_back(
        std::make_unique<load::Worker>(options, open ? &*timing_.schedule : nullptr, clock_));
    sinks_.push_back(std::make_unique<load::CompletionSink>(*workers_.back()));
    drivers_.push_back(std::make_unique<SlowToSend>(options_.server, clock_, options_.send));
    TRY(drivers_.back()->connect(*sinks_.back()));
    workers_.back()->start(start_);
  }
  return {};
}

bool Simulation::all_finished() const {
  return std::ranges::all_of(workers_, [](const auto& worker) { return worker->finished(); });
}

TimePoint Simulation::next_instant(const std::vector<TimePoint>& wakes) const {
  TimePoint next = load::kNever;
  for (std::size_t i = 0; i < workers_.size(); ++i) {
    if (!workers_[i]->finished()) {
      next = std::min(next, wakes[i]);
      if (!workers_[i]->answers_may_wait()) {
        next = std::min(next, drivers_[i]->next_answer());
      }
    }
  }
  return next;
}

void Simulation::sample(TimePoint until) {
  for (; start_ + load::sample_offset(samples_) <= until; ++samples_) {
    double total = 0;
    for (const auto& worker : workers_) {
      total += worker->in_flight();
    }
    in_flight_.add_at(load::sample_offset(samples_), options_.worker.window, total);
  }
}

Duration Simulation::advance(TimePoint target) {
  const TimePoint from = clock_.now();
  TimePoint to = std::max(from, target);
  Duration waited = to - from;
  for (const auto& stall : options_.client_stalls) {
    const TimePoint stall_start = start_ + stall.at;
    if (from < stall_start && to >= stall_start) {
      waited = stall_start - from;
      to = std::max(to, stall_start + stall.length);
    }
  }
  sample(to);
  clock_.advance_to(to + options_.gap);
  return waited;
}

void Simulation::loop() {
  std::vector<TimePoint> wakes(workers_.size(), start_);
  Duration waited{0};
  bool interrupted = false;
  while (!all_finished()) {
    if (options_.interrupt && !interrupted && clock_.now() >= start_ + *options_.interrupt) {
      interrupted = true;
      for (const auto& worker : workers_) {
        worker->stop(clock_.now());
      }
    }
    for (std::size_t i = 0; i < workers_.size(); ++i) {
      if (!workers_[i]->finished()) {
        wakes[i] = turn(*workers_[i], *drivers_[i], waited);
      }
    }
    const TimePoint next = next_instant(wakes);
    waited = next == load::kNever ? Duration{0} : advance(next);
  }
}

Result<SimulationResult> Simulation::run() {
  TRY(prepare());
  std::vector<load::LatencyRecorder*> recorders;
  for (const auto& worker : workers_) {
    recorders.push_back(&worker->recorder());
  }
  load::SummaryBuilder builder(workers_.front()->schedule(), options_.worker.window,
                               workers_.front()->recorder().turn_gap().range_max());
  load::IntervalMerger merger(recorders,
                              [&](const load::Interval& interval) { builder.add(interval); });
  loop();
  merger.collect();
  std::vector<load::WorkerTotals> totals;
  totals.reserve(workers_.size());  // So that none moves.
  std::vector<const load::WorkerTotals*> all;
  for (const auto& worker : workers_) {
    all.push_back(&totals.emplace_back(worker->totals()));
  }
  SimulationResult result{.summary = std::move(builder).finish(all)};
  result.summary.in_flight = in_flight_;
  for (const auto& driver : drivers_) {
    result.applied += driver->applied();
  }
  return result;
}

}  // namespace

Result<SimulationResult> simulate(const SimulationOptions& options) {
  return Simulation(options).run();
}

}  // namespace raftperf::run
