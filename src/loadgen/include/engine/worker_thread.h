// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <future>
#include <latch>
#include <memory>
#include <optional>
#include <thread>

#include "base/result.h"
#include "drivers/driver.h"
#include "engine/clock.h"
#include "engine/pacer.h"
#include "engine/run_result.h"
#include "engine/signals.h"
#include "engine/slice_gate.h"
#include "engine/thread_times.h"
#include "load/worker.h"

namespace raftperf::run {

struct WorkerThreadOptions {
  load::WorkerOptions worker;
  PaceOptions pace;
  drivers::DriverConfig driver;
  std::optional<int> cpu;  ///< Pinned to it, if any.
};

/// One worker's thread: connects its driver, waits for the common start, turns until
/// the worker is finished.
class WorkerThread {
 public:
  /// Starts the thread, which connects at once. `schedule` and `signals` must outlive it.
  WorkerThread(const WorkerThreadOptions& options, const load::ArrivalSchedule* schedule,
               const drivers::DriverFactory& factory, const Signals& signals);
  ~WorkerThread();
  WorkerThread(const WorkerThread&) = delete;
  WorkerThread& operator=(const WorkerThread&) = delete;

  /// Blocks until the driver is connected, or says why it is not.
  Result<void> connected();
  /// Lets a connected worker begin. Once. With a `gate`, which is open, it loads in turns.
  void start(load::TimePoint start, SliceGate* gate = nullptr);
  void join();
  /// Its connections stay open until `join`. REQUIRES: it was started.
  void await_end_of_load();

  /// Valid after `join`, and in part between `connected` and `start`.
  [[nodiscard]] WorkerReport& report() noexcept { return report_; }
  /// Books and counters belong to the thread until `join`; `in_flight` and its like do not.
  [[nodiscard]] load::Worker& worker() noexcept { return *worker_; }

 private:
  void run(const drivers::DriverFactory& factory);
  void loop(drivers::Driver& driver, ThreadStopwatch& in_window);
  void obey_signals(load::TimePoint now, std::uint64_t& leader_word, bool& stopped);
  void follow_members(drivers::Driver& driver);
  /// Stops the admission of operations, and rests at the gate after their last reply.
  /// Returns whether it rested.
  bool end_turn(drivers::Driver& driver);
  void await_opening(drivers::Driver& driver);

  WorkerThreadOptions options_;
  MonotonicClock clock_;
  std::unique_ptr<load::Worker> worker_;
  const Signals& signals_;
  WorkerReport report_;
  std::promise<Result<void>> connected_;
  std::promise<std::optional<load::TimePoint>> start_;
  std::latch load_ended_{1};
  std::latch may_disconnect_{1};
  bool start_given_ = false;
  SliceGate* gate_ = nullptr;  ///< Set before `start_`.
  SliceGate::Opening opening_;
  std::thread thread_;
};

}  // namespace raftperf::run
