// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "load/worker_options.h"
#include "workload/time.h"

namespace raftperf::run {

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

}  // namespace raftperf::run
