// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "drivers/driver.h"
#include "engine/worker_thread.h"
#include "load/latency_recorder.h"
#include "load/summary.h"

namespace raftperf::run {

/// One second of the run, once all that was due in it has ended.
struct SecondReport {
  const load::Interval& interval;        ///< By intended start.
  std::uint64_t ok_by_completion = 0;    ///< By completion time.
  std::optional<double> in_flight_mean;  ///< Sampled in that second.
  int leader = load::kNoNode;            ///< As last told within it.
  std::uint64_t term = 0;
};

/// The last second, for people.
struct Progress {
  load::Duration elapsed{0};  ///< Since the run began.
  load::Phase phase = load::Phase::kWarmup;
  double qps = 0;
  double offered_per_s = 0;          ///< In the same second as p50 and p99.
  std::optional<double> latency_us;  ///< Mean of what completed; none if nothing did.
  /// Of the response, in the last second all of whose operations have ended.
  std::optional<load::Duration> p50;
  std::optional<load::Duration> p99;
  load::Books books;  ///< Since the run began, as are the next.
  load::Counts counts;
  std::uint64_t in_flight = 0;
  int leader = load::kNoNode;
  std::uint64_t term = 0;
  load::Duration left{0};  ///< Until the window ends.

  /// Takes the next second all of whose operations have ended.
  void add(const load::Interval& interval, load::Window window);
  /// Dropped, rejected or of unknown outcome.
  [[nodiscard]] std::uint64_t failed() const noexcept { return books.scheduled - books.ok; }
};

/// What an observer calls, on its own thread.
struct ObserverCallbacks {
  std::function<void(const SecondReport&)> second = [](const auto&) {};
  std::function<void(const Progress&)> progress = [](const auto&) {};
  std::function<void()> window_started = [] {};
  std::function<void()> window_ended = [] {};
  std::function<void()> sampled = [] {};  ///< A hundred times a second: to pass word on.
  /// Once all is connected: when the run begins. On the thread that executes it. None: at once.
  std::function<load::TimePoint()> agree_on_start;
};

/// A thread beside the workers: samples what is in flight a hundred times a second,
/// joins finished intervals, reports each second. It takes no lock that a worker waits for.
class Observer {
 public:
  Observer(std::vector<load::Worker*> workers, load::Window window, load::TimePoint start,
           const Signals& signals, ObserverCallbacks callbacks);
  ~Observer();
  Observer(const Observer&) = delete;
  Observer& operator=(const Observer&) = delete;

  /// Ends the thread. REQUIRES: every worker is joined.
  load::SummaryBuilder finish();
  [[nodiscard]] const load::InFlightSamples& in_flight() const noexcept { return in_flight_; }

 private:
  struct Second {
    load::InFlightSamples in_flight;
    std::uint64_t leader_word = 0;
  };

  void run();
  void sample(load::TimePoint now);
  void report_window(load::Duration offset);
  void report_progress(load::TimePoint now);
  void emit(const load::Interval& interval);
  void report_second(const load::Interval& interval);
  /// Seconds before `index` in which nothing was due, and those of the drain.
  void report_idle_seconds_before(std::int64_t index);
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
  std::atomic<bool> ending_{false};
  std::thread thread_;
};

/// One run, every option resolved.
struct RunPlan {
  load::LoadMode mode = load::LoadMode::kClosed;
  load::ScheduleOptions schedule;   ///< In a closed loop only warm-up and measurement count.
  std::uint32_t outstanding = 100;  ///< Chains of a closed loop, or the in-flight cap.
  std::uint32_t workers = 1;
  /// Processes that share the load, of which this is one: each has so many workers.
  std::uint32_t clients = 1;
  std::uint32_t client = 0;
  load::WorkloadOptions workload;
  load::Duration timeout = std::chrono::seconds{5};
  load::Duration drain = std::chrono::seconds{5};
  load::NoLeaderPolicy no_leader = load::NoLeaderPolicy::kHold;
  load::SendStamp send_stamp = load::SendStamp::kOperation;
  int leader = load::kNoNode;
  std::uint32_t nodes_down = 0;  ///< Known not to answer: the run does without them.
  Pace pace = Pace::kAuto;
  bool core_of_its_own = false;  ///< This and the next two are what `share_cores` finds.
  double realtime_share = 0;     ///< See PaceOptions.
  std::vector<int> cpus;         ///< Workers are pinned to them in turn; none: not pinned.
  drivers::DriverConfig driver;  ///< Without the slots, which the run fills in.

  [[nodiscard]] std::uint32_t all_workers() const noexcept { return workers * clients; }
};

/// What a run gave, beside the seconds that were reported while it ran.
struct RunResult {
  load::Summary summary;
  std::vector<WorkerReport> workers;
  drivers::TransportStats transport;  ///< Of all workers, as what follows.
  std::uint32_t connections_at_start = 0;
  std::uint32_t request_bytes = 0;
  std::string pace;
  load::Refusal refusal;  ///< The latest; it lasts if no worker was answered ok since.
  load::TimePoint start;  ///< What the schedule is relative to.
  std::chrono::system_clock::time_point window_start_utc;
};

/// Shares the cores that this process may use among the plan's workers and `servers_here`, the
/// servers on this machine. `quota` is how many cores its control groups leave it, if they limit
/// it.
void share_cores(RunPlan& plan, std::uint64_t servers_here, std::optional<double> quota);

/// What is wrong with a plan, without starting anything.
Result<void> check(const RunPlan& plan);
/// The plan's driver, not connected: it says what is wrong with settings and sizes, or which
/// library is missing, and how long its requests are.
Result<drivers::DriverPtr> make_driver(const RunPlan& plan, const drivers::DriverFactory& factory);

/// When a plan's operations are due.
struct Timing {
  std::optional<load::ArrivalSchedule> schedule;  ///< None in a closed loop.
  load::Window window;
};
Result<Timing> timing_of(load::LoadMode mode, const load::ScheduleOptions& schedule);

/// Joins what the workers did with the sum of their seconds, which began at `start`.
RunResult sum_up(load::SummaryBuilder seconds, std::vector<WorkerReport> workers,
                 load::TimePoint start);

/// Connects, warms up, measures, drains. Blocks until it is over; `signals.stop` and
/// `signals.abandon` shorten it. An error only where nothing could be started, or where
/// fewer connections than asked stand at the start, to the nodes that are up: then it says
/// how many.
Result<RunResult> execute(const RunPlan& plan, const drivers::DriverFactory& factory,
                          const Signals& signals, const ObserverCallbacks& callbacks);

}  // namespace raftperf::run
