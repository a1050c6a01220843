// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "base/result.h"
#include "base/units.h"
#include "metrics/rate.h"
#include "workload/recording.h"
#include "workload/time.h"

namespace raftperf::load {

__extension__ using Uint128 = unsigned __int128;  // a GNU extension that -Wpedantic names

enum class ArrivalPattern : std::uint8_t {
  kUniform,  ///< Bursts at equal distances.
  kPoisson,  ///< Bursts at exponentially distributed distances.
};

struct ScheduleOptions {
  MicroHertz rate;          ///< Of the warm-up; of the measurement as well unless it has `changes`.
  std::uint64_t burst = 1;  ///< Operations that share one intended start.
  ArrivalPattern arrival = ArrivalPattern::kUniform;
  std::uint64_t seed = 1;  ///< Of Poisson arrivals.
  Duration warmup{0};
  Duration measure{0};
  /// The rates of the measurement, one after the other for equally long; none: it has one rate.
  std::vector<RateChange> changes{};
  /// A trace that takes the place of every rate; null: there is none.
  std::shared_ptr<const Recording> recorded{};

  /// Offers these rates: the first of them in the warm-up, all of them in the measurement.
  void offer(const Rates& rates);
  /// Whether the load changes: then no single rate describes it.
  [[nodiscard]] bool is_changing() const noexcept { return !changes.empty() || recorded; }
  /// The highest rate that is ever offered; of recorded instants, in the busiest second.
  [[nodiscard]] MicroHertz highest_rate() const noexcept;
};

/// When the operations of an open loop should start, relative to the run's first
/// instant. Immutable; shared by all workers.
///
/// Uniform arrivals are computed from the operation's number k in 128-bit integers,
/// never accumulated: the rate is exact for ever and a stall moves nothing. Where the rate changes,
/// operation k is due when the integral of the rate reaches k.
class ArrivalSchedule {
 public:
  /// Refuses a rate of 0, a burst of 0 or larger than the operations in the window or in one of its
  /// steps, a window without any operation, and steps that would not last for whole seconds.
  static Result<ArrivalSchedule> create(const ScheduleOptions& options);

  /// t(k) = floor(floor(k/B) * B * 10^15 / rate_uHz) ns, where the rate does not change.
  /// REQUIRES: uniform arrivals.
  [[nodiscard]] Duration offset(std::uint64_t k) const noexcept;

  /// Number of the first measured operation. REQUIRES: uniform arrivals.
  [[nodiscard]] std::uint64_t first_measured() const noexcept { return first_measured_; }
  /// How many operations are measured. REQUIRES: uniform arrivals; of Poisson arrivals
  /// it is what falls into the window.
  [[nodiscard]] std::uint64_t measured() const noexcept { return measured_; }

  [[nodiscard]] Window window() const noexcept { return window_; }
  [[nodiscard]] const ScheduleOptions& options() const noexcept { return options_; }

  /// The instant at which `due` operations have become due, in 10^-15 of one; the end of the window
  /// for more than there are. REQUIRES: a rate that changes.
  [[nodiscard]] Duration instant(Uint128 due) const noexcept;
  /// The parts of a load that changes: each rate of its own, and at most ten parts of a steady
  /// change or of recorded instants. Empty where the load stays the same.
  [[nodiscard]] std::vector<LoadStep> steps() const;

 private:
  /// A stretch of time in which the rate changes steadily, or stays the same.
  struct Stretch {
    Duration start;
    std::uint64_t length = 0;  ///< ns
    RateChange rate;
    Uint128 before = 0;  ///< What is due before it, in 10^-15 operations.

    [[nodiscard]] Uint128 due_after(std::uint64_t ns) const noexcept;
    [[nodiscard]] std::uint64_t time_of(Uint128 due) const noexcept;
  };

  explicit ArrivalSchedule(const ScheduleOptions& options);
  void add_stretches();
  void take_recorded();
  [[nodiscard]] Result<void> check_steps() const;
  [[nodiscard]] Duration changing_offset(std::uint64_t k) const noexcept;
  /// The mean rate of recorded instants in a part of the window.
  [[nodiscard]] MicroHertz recorded_rate(Duration from, Duration to) const noexcept;

  ScheduleOptions options_;
  bool is_changing_;
  std::vector<Stretch> stretches_;  ///< Warm-up first. Empty where no rate changes.
  std::uint64_t first_measured_ = 0;
  std::uint64_t measured_ = 0;
  Window window_;
};

/// Which worker of how many.
struct Stripe {
  std::uint32_t worker = 0;
  std::uint32_t workers = 1;
};

/// One worker's share of the schedule: every `workers`-th burst, in order. The
/// operations of all cursors together are the schedule's, whatever their number.
class ScheduleCursor {
 public:
  ScheduleCursor(const ArrivalSchedule& schedule, Stripe stripe) noexcept;

  /// No operation is left.
  [[nodiscard]] bool done() const noexcept { return done_; }
  // Of the operation that is next. REQUIRES: !done().
  [[nodiscard]] std::uint64_t k() const noexcept { return k_; }
  [[nodiscard]] Duration offset() const noexcept { return offset_; }
  [[nodiscard]] Phase phase() const noexcept { return phase_; }
  [[nodiscard]] std::uint64_t burst() const noexcept { return schedule_.options().burst; }
  [[nodiscard]] const ArrivalSchedule& schedule() const noexcept { return schedule_; }
  [[nodiscard]] bool first_of_burst() const noexcept { return k_ == burst_first_; }

  void advance() noexcept;

 private:
  void load_burst() noexcept;
  void add_gap() noexcept;

  const ArrivalSchedule& schedule_;
  Stripe stripe_;
  bool done_ = false;
  std::uint64_t burst_index_;      ///< Of this worker's present burst, counted globally.
  std::uint64_t burst_first_ = 0;  ///< Number of its first operation.
  std::uint64_t burst_end_ = 0;
  std::uint64_t k_ = 0;
  Duration offset_{0};
  Phase phase_ = Phase::kWarmup;
  std::uint64_t gaps_ = 0;      ///< Poisson gaps added so far.
  Uint128 poisson_offset_ = 0;  ///< Their sum, in 2^-20 ns; in 10^-15 operations if rates change.
};

}  // namespace raftperf::load
