// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <cstdint>
#include <ctime>
#include <future>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <thread>

#include "base/result.h"
#include "drivers/driver.h"
#include "load/completion_sink.h"
#include "load/time.h"
#include "load/worker.h"

namespace raftperf::run {

/// CLOCK_MONOTONIC, as std::chrono::steady_clock reads it, and CLOCK_REALTIME. 20 ns a read.
class MonotonicClock final : public load::TimeSource {
 public:
  load::TimePoint now() noexcept override {
    timespec now{};
    ::clock_gettime(CLOCK_MONOTONIC, &now);
    return load::TimePoint{std::chrono::seconds{now.tv_sec} +
                           std::chrono::nanoseconds{now.tv_nsec}};
  }
  load::Duration wall() noexcept override {
    timespec now{};
    ::clock_gettime(CLOCK_REALTIME, &now);
    return std::chrono::seconds{now.tv_sec} + std::chrono::nanoseconds{now.tv_nsec};
  }
};

/// CPU time that the calling thread has used so far. A system call.
inline load::Duration thread_cpu_time() noexcept {
  timespec used{};
  ::clock_gettime(CLOCK_THREAD_CPUTIME_ID, &used);
  return std::chrono::seconds{used.tv_sec} + std::chrono::nanoseconds{used.tv_nsec};
}

/// How a worker waits for its next due instant.
enum class Pace : std::uint8_t {
  kAuto,   ///< Spin or block, by whether the client has a core of its own.
  kSpin,   ///< Polls without a pause: needs a core of its own.
  kPark,   ///< Sleeps in 50 us steps while more than 150 us remain.
  kBlock,  ///< Waits in the kernel for an answer or until shortly before the due instant.
};

std::string_view to_string(Pace pace) noexcept;

struct PaceOptions {
  Pace pace = Pace::kAuto;
  load::LoadMode mode = load::LoadMode::kOpen;
  bool core_of_its_own = false;  ///< The client has a core that no server runs on.
  bool can_be_woken = true;      ///< The driver has a descriptor to wait for.
  /// Real-time priority is for a worker that uses less of a core than this; 0: never.
  double realtime_share = 0;
};

/// Decides whether a worker may have real-time priority, from its CPU time alone. `share` of a
/// core is what the scheduler would give it among the servers anyway: below that, the priority
/// only decides when the worker runs. A worker that uses more within 10 ms loses the priority for
/// at least 200 ms, and gets it back once it has used less than half of that share.
class RealtimeRule {
 public:
  explicit RealtimeRule(double share) noexcept : share_(share) {}

  /// When `allows` wants to be asked next.
  [[nodiscard]] load::TimePoint next_look() const noexcept { return next_look_; }
  /// `cpu_time` is what the worker's thread has used so far.
  bool allows(load::TimePoint now, load::Duration cpu_time) noexcept;

 private:
  double share_;
  bool allowed_ = true;
  std::optional<load::TimePoint> period_start_;
  load::Duration cpu_at_start_{0};
  load::TimePoint next_look_ = load::TimePoint::min();
};

/// Waits between turns, for one worker's thread.
class Pacer {
 public:
  explicit Pacer(const PaceOptions& options) noexcept;

  /// Sets up the calling thread, which is the one that will wait: timer slack of 1 ns.
  static void prepare_thread() noexcept;
  /// What was really done so far, for the record.
  [[nodiscard]] std::string describe() const;

  /// For `descriptor`: whatever comes in can wait until `next`. -1: it could not, and nothing
  /// tells.
  static constexpr int kNothingWakes = -2;

  /// Waits until `next` is near or, where the pace can, `descriptor` is readable.
  /// Returns how long we waited on purpose without harm to a latency. This excludes sleep in which
  /// an answer that has to wake us could not, and the time that we overslept. Where this pace may
  /// have SCHED_FIFO priority 1, it is taken and given up again as `RealtimeRule` says.
  load::Duration wait(load::TimePoint next, int descriptor, load::TimeSource& clock) noexcept;

 private:
  [[nodiscard]] load::Duration block(load::TimePoint next, int descriptor, load::TimePoint now,
                                     load::TimeSource& clock) const noexcept;
  void choose_priority(load::TimePoint now) noexcept;

  Pace pace_;
  load::Duration spin_below_{0};          ///< Shorter gaps are spun through.
  load::Duration margin_{0};              ///< Blocking ends so long before the due instant.
  load::Duration park_above_;             ///< Shorter gaps are spun through where nothing wakes.
  std::optional<RealtimeRule> realtime_;  ///< None: never has real-time priority.
  bool has_realtime_ = false;
  int realtime_error_ = 0;      ///< Why the system refused it.
  std::uint64_t given_up_ = 0;  ///< How often the worker was too busy to keep it.
};

/// One turn of the loop that joins a worker with its driver; the same on real and on
/// simulated time. Never blocks. Returns when there is something to do next, if no
/// answer comes before: at or before now means at once.
load::TimePoint turn(load::Worker& worker, drivers::Driver& driver, load::Duration waited);

/// Word from the outside to all workers; written by anyone, read once a turn.
class Signals {
 public:
  /// Nothing more is scheduled; answers are still awaited.
  void stop() noexcept { stop_.store(1, std::memory_order_relaxed); }
  /// Nothing is awaited any more.
  void abandon() noexcept { stop_.store(2, std::memory_order_relaxed); }
  [[nodiscard]] bool stopping() const noexcept { return level() >= 1; }
  [[nodiscard]] bool abandoning() const noexcept { return level() >= 2; }

  void tell_leader(int node, std::uint64_t term) noexcept {
    leader_.store((term << 16U) | static_cast<std::uint16_t>(node + 1), std::memory_order_relaxed);
  }
  /// Term and node in one word, so that they belong together; 0 if nothing was told.
  [[nodiscard]] std::uint64_t leader_word() const noexcept {
    return leader_.load(std::memory_order_relaxed);
  }
  static int leader_node(std::uint64_t word) noexcept {
    return static_cast<int>(word & 0xFFFFU) - 1;
  }
  static std::uint64_t leader_term(std::uint64_t word) noexcept { return word >> 16U; }

 private:
  [[nodiscard]] int level() const noexcept { return stop_.load(std::memory_order_relaxed); }

  std::atomic<int> stop_{0};
  std::atomic<std::uint64_t> leader_{0};
};

struct WorkerThreadOptions {
  load::WorkerOptions worker;
  PaceOptions pace;
  drivers::DriverConfig driver;
  std::optional<int> cpu;  ///< Pinned to it, if any.
};

/// What one worker's thread did.
struct WorkerReport {
  drivers::TransportStats transport;  ///< This and the next two are known once it is connected.
  std::uint32_t connections_at_start = 0;
  std::uint32_t request_bytes = 0;
  std::string pace;
  load::Refusal refusal;
  load::Duration cpu_time{0};                ///< Of this thread, from start to end.
  std::optional<load::WorkerTotals> totals;  ///< None before its end.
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
  /// Lets a connected worker begin. Once.
  void start(load::TimePoint start);
  void join();

  /// Valid after `join`, and in part between `connected` and `start`.
  [[nodiscard]] WorkerReport& report() noexcept { return report_; }
  /// Books and counters belong to the thread until `join`; `in_flight` and its like do not.
  [[nodiscard]] load::Worker& worker() noexcept { return *worker_; }

 private:
  void run(const drivers::DriverFactory& factory);
  void loop(drivers::Driver& driver);
  void obey_signals(load::TimePoint now, std::uint64_t& leader_word, bool& stopped);

  WorkerThreadOptions options_;
  MonotonicClock clock_;
  std::unique_ptr<load::Worker> worker_;
  const Signals& signals_;
  WorkerReport report_;
  std::promise<Result<void>> connected_;
  std::promise<std::optional<load::TimePoint>> start_;
  bool start_given_ = false;
  std::thread thread_;
};

}  // namespace raftperf::run
