// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <thread>
#include <vector>

#include "engine/progress.h"
#include "engine/signals.h"
#include "engine/slice_gate.h"
#include "load/summary_builder.h"

namespace raftperf::load {
class Worker;
}

namespace raftperf::run {

/// What an observer calls, on its own thread.
struct ObserverCallbacks {
  std::function<void(const SecondReport&)> second = [](const auto&) {};
  std::function<void(const Progress&)> progress = [](const auto&) {};
  std::function<void()> window_started = [] {};
  std::function<void()> window_ended = [] {};
  std::function<void()> sampled = [] {};  ///< A hundred times a second: to pass word on.
  /// As often: since when operations have been waiting without any ok answer; none if none is.
  /// Not called for clients on other machines.
  std::function<void(std::optional<load::TimePoint>)> waiting = [](const auto&) {};
  /// As often: the latest `Worker::served_at`. Not called for clients on other machines.
  std::function<void(load::TimePoint)> served = [](auto) {};
  /// As often: whether the load is to end before its time. Likewise.
  std::function<bool()> is_complete = [] { return false; };
  /// Once all is connected: when the run begins. On the thread that executes it. None: at once.
  std::function<load::TimePoint()> agree_on_start;
  /// After the last response, while the connections are still open. On the thread that executes the
  /// run. Not called for clients on other machines.
  std::function<void()> drained = [] {};
};

/// A thread beside the workers: samples what is in flight a hundred times a second,
/// joins finished intervals, reports each second. It takes no lock that a worker waits for.
class Observer {
 public:
  Observer(std::vector<load::Worker*> workers, load::Window window, load::TimePoint start,
           const Signals& signals, ObserverCallbacks callbacks, SliceGate* gate = nullptr);
  ~Observer();
  Observer(const Observer&) = delete;
  Observer& operator=(const Observer&) = delete;

  /// Ends the thread. REQUIRES: every worker has finished.
  load::SummaryBuilder finish();
  [[nodiscard]] const load::InFlightSamples& in_flight() const noexcept { return in_flight_; }

 private:
  struct Second {
    load::InFlightSamples in_flight;
    std::uint64_t leader_word = 0;
  };

  void run();
  /// Blocks while the run rests, and then moves the start by that rest. False if there was none.
  bool skip_rest();
  void sample(load::TimePoint now);
  void report_window(load::Duration offset);
  void report_progress(load::TimePoint now);
  void emit(const load::Interval& interval);
  void report_second(const load::Interval& interval);
  /// Seconds before `index` in which nothing was due, and those of the drain.
  void report_idle_seconds_before(std::int64_t index);
  [[nodiscard]] std::optional<load::TimePoint> waiting_since() const;
  [[nodiscard]] std::uint64_t ok_in_second(std::int64_t index) const;

  std::vector<load::Worker*> workers_;
  load::Window window_;
  load::TimePoint start_;
  const Signals& signals_;
  ObserverCallbacks callbacks_;
  load::SummaryBuilder builder_;
  load::IntervalMerger merger_;
  load::InFlightSamples in_flight_;
  std::map<std::int64_t, Second> seconds_;  ///< Not yet emitted.
  load::Interval idle_;
  std::int64_t next_second_;
  bool window_started_ = false;
  bool window_ended_ = false;
  load::TimePoint progress_at_;
  Progress latest_;  ///< What emitted seconds say.
  std::uint64_t progress_completed_ = 0;
  std::uint64_t progress_latency_ns_ = 0;
  SliceGate* gate_;  ///< Null for an uninterrupted run.
  load::Duration rested_{0};
  std::atomic<bool> ending_{false};
  std::thread thread_;
};

}  // namespace raftperf::run
