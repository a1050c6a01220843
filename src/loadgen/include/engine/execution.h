// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <memory>
#include <vector>

#include "engine/observer.h"
#include "engine/run_plan.h"
#include "engine/worker_thread.h"

namespace raftperf::run {

/// The threads of one load. These are the steps of `execute`, each called once and in this order.
class Execution {
 public:
  /// `signals` must outlive it.
  explicit Execution(const Signals& signals) : signals_(signals) {}

  Result<void> connect(const RunPlan& plan, const drivers::DriverFactory& factory);
  /// `gate` is null for an uninterrupted run.
  void start(load::TimePoint start, const ObserverCallbacks& callbacks, SliceGate* gate);
  /// Blocks until the load is over.
  RunResult finish();

  /// The mean latency of the successful operations so far; 0 if there is none.
  [[nodiscard]] load::Duration mean_latency() const;

 private:
  const Signals& signals_;
  Timing timing_;
  std::vector<std::unique_ptr<WorkerThread>> threads_;
  std::unique_ptr<Observer> observer_;
  load::TimePoint start_;
  std::chrono::system_clock::time_point start_utc_;
};

}  // namespace raftperf::run
