// SPDX-License-Identifier: Apache-2.0
#include "engine/load_in_turns.h"

#include <algorithm>
#include <utility>

namespace raftperf::run {

LoadInTurns::LoadInTurns(RunPlan plan, const Signals& signals, LoadedClock& clock)
    : plan_(std::move(plan)), clock_(clock), execution_(signals) {}

LoadInTurns::~LoadInTurns() {
  if (is_resting_) {
    gate_.open(std::chrono::steady_clock::now(), load::Duration{0});
  }
}

Result<void> LoadInTurns::connect(const drivers::DriverFactory& factory,
                                  ObserverCallbacks callbacks) {
  callbacks_ = std::move(callbacks);
  callbacks_.progress = [this, report = callbacks_.progress](Progress progress) {
    progress.left = std::max(planned() - progress.elapsed, load::Duration{0});
    report(progress);
  };
  // The last turn ends the window, so that a stall in it counts in full. An operation can wait for
  // one timeout before it is sent, and for another afterwards.
  RunPlan extended = plan_;
  extended.schedule.measure += longest_turn() + 2 * plan_.timeout;
  return execution_.connect(extended, factory);
}

void LoadInTurns::take_turn(load::Duration shortest) {
  // Filling and emptying the cluster's queues takes about one latency.
  constexpr int kLatenciesPerTurn = 10;
  const load::TimePoint now = std::chrono::steady_clock::now();
  const load::Duration length = std::max(shortest, kLatenciesPerTurn * execution_.mean_latency());
  gate_.open(now, std::min(length, longest_turn()));
  if (++turns_ == 1) {
    start_ = now;
    execution_.start(now, callbacks_, &gate_);
  }
  is_stopped_ = gate_.await_rest() < plan_.workers;
  is_resting_ = true;
}

RunResult LoadInTurns::finish() {
  is_resting_ = false;
  gate_.open(std::chrono::steady_clock::now(), load::Duration{0});
  RunResult result = execution_.finish();
  result.summary.turns = turns_;
  return result;
}

}  // namespace raftperf::run
