// SPDX-License-Identifier: Apache-2.0
#include "engine/sliced_load.h"

#include <algorithm>
#include <utility>

namespace raftperf::run {

SlicedLoad::SlicedLoad(RunPlan plan, const Signals& signals, LoadedClock& clock)
    : plan_(std::move(plan)), clock_(clock), execution_(signals) {}

SlicedLoad::~SlicedLoad() {
  if (is_idle_) {
    gate_.open(std::chrono::steady_clock::now(), load::Duration{0});
  }
}

Result<void> SlicedLoad::connect(const drivers::DriverFactory& factory,
                                 ObserverCallbacks callbacks) {
  callbacks_ = std::move(callbacks);
  callbacks_.progress = [this, report = callbacks_.progress](Progress progress) {
    progress.left = std::max(planned() - progress.elapsed, load::Duration{0});
    report(progress);
  };
  // The last turn ends the window, so that a stall in it counts in full. An operation can wait for
  // one timeout before it is sent, and for another afterwards.
  RunPlan extended = plan_;
  extended.schedule.measure += longest_slice() + 2 * plan_.timeout;
  return execution_.connect(extended, factory);
}

void SlicedLoad::run_slice(load::Duration shortest) {
  // Filling and emptying the cluster's queues takes about one latency.
  constexpr int kLatenciesPerSlice = 10;
  const load::TimePoint now = std::chrono::steady_clock::now();
  const load::Duration length = std::max(shortest, kLatenciesPerSlice * execution_.mean_latency());
  gate_.open(now, std::min(length, longest_slice()));
  if (++slices_ == 1) {
    start_ = now;
    execution_.start(now, callbacks_, &gate_);
  }
  is_stopped_ = gate_.await_idle() < plan_.workers;
  is_idle_ = true;
}

RunResult SlicedLoad::finish() {
  is_idle_ = false;
  gate_.open(std::chrono::steady_clock::now(), load::Duration{0});
  RunResult result = execution_.finish();
  result.summary.turns = slices_;
  return result;
}

}  // namespace raftperf::run
