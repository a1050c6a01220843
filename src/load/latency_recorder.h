// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <span>
#include <vector>

#include "load/counters.h"
#include "load/histogram.h"
#include "load/pauses.h"
#include "workload/time.h"

namespace raftperf::load {

/// The histograms of one stretch of the schedule. In a closed loop lag and burst_lag stay
/// empty: there the intended start is the first attempt.
struct Histograms {
  explicit Histograms(Duration range_max)
      : response(range_max),
        service(range_max),
        lag(range_max),
        burst_lag(range_max),
        held(range_max),
        read_delay(range_max) {}

  Histogram response;    ///< Arrival - intended start, of ok operations.
  Histogram service;     ///< Arrival - the moment before the driver was given it, of the same.
  Histogram lag;         ///< First attempt - intended start: the load generator's own lateness.
  Histogram burst_lag;   ///< The lag of each burst's first operation.
  Histogram held;        ///< From the first attempt until then: driver or leader not ready.
  Histogram read_delay;  ///< From the arrival until the worker had it, of dated ok answers.

  void add(const Histograms& other) noexcept;
  void reset() noexcept;
  [[nodiscard]] std::uint64_t overflow() const noexcept;
};

/// What became of operations, and how long they took.
struct Tally {
  explicit Tally(Duration range_max) : histograms(range_max) {}

  Books books;
  Counts counts;
  Histograms histograms;

  void add(const Tally& other) noexcept;
  void reset() noexcept;
};

/// The two parts of a load that reads as well.
struct ReadsAndWrites {
  explicit ReadsAndWrites(Duration range_max) : reads(range_max), writes(range_max) {}

  Tally reads;
  Tally writes;

  void add(const ReadsAndWrites& other) noexcept;
};

/// Whether a load has reads that are told from its writes.
enum class Reads : std::uint8_t { kNone, kApart };

/// One second of the schedule, booked by intended start: all its operations. Intervals are
/// numbered from the start of the window, so that none straddles the end of the warm-up.
struct Interval : Tally {
  explicit Interval(Duration range_max, Reads reads = Reads::kNone,
                    std::span<const Verb> verbs = {})
      : Tally(range_max) {
    for (const Verb verb : verbs) {
      by_verb.try_emplace(verb, range_max);
    }
    if (reads == Reads::kApart) {
      parts.emplace(range_max);
    }
  }

  std::int64_t index = 0;  ///< Negative in the warm-up.
  Phase phase = Phase::kWarmup;
  std::uint64_t unsettled = 0;  ///< Operations booked here whose end is still open.
  /// None without reads. Else a worker books here alone, and the merger adds the parts up.
  std::optional<ReadsAndWrites> parts;
  std::map<Verb, Tally> by_verb;  ///< The same for a mix, which has no `parts`.

  /// Where a worker books an operation.
  [[nodiscard]] Tally& tally_of(bool is_read) noexcept {
    return !parts ? *this : is_read ? parts->reads : parts->writes;
  }
  /// The same second, as another worker or client booked it.
  void join(const Interval& other) noexcept;
  void reset(std::int64_t new_index) noexcept;
};

/// The interval that an instant of the schedule falls into.
[[nodiscard]] constexpr std::int64_t interval_index(Duration offset, Window window) noexcept {
  const auto since = (offset - window.start).count();
  const auto length = kIntervalLength.count();
  return since >= 0 ? since / length : -((-since + length - 1) / length);
}

/// The stretch of the schedule that an interval covers.
[[nodiscard]] constexpr Window interval_bounds(std::int64_t index, Window window) noexcept {
  const Duration start = window.start + index * kIntervalLength;
  return {.start = start, .end = start + kIntervalLength};
}

/// Where a worker leaves its finished intervals and gets empty ones back: the only
/// place where the two threads meet, once a second, and the worker never waits.
class IntervalExchange {
 public:
  /// Worker's side. False if the other side holds the lock at this moment: try again
  /// in a later turn. `complete_below`: no interval below it will come any more.
  bool try_hand_over(std::vector<std::unique_ptr<Interval>>& finished,
                     std::vector<std::unique_ptr<Interval>>& empty, std::int64_t complete_below);

  struct Delivery {
    std::vector<std::unique_ptr<Interval>> finished;
    std::int64_t complete_below;
  };
  /// Collector's side.
  Delivery take();
  void give_back(std::unique_ptr<Interval> interval);

 private:
  std::mutex mutex_;
  std::vector<std::unique_ptr<Interval>> finished_;                         // GUARDED_BY(mutex_)
  std::vector<std::unique_ptr<Interval>> empty_;                            // GUARDED_BY(mutex_)
  std::int64_t complete_below_ = std::numeric_limits<std::int64_t>::min();  // GUARDED_BY(mutex_)
};

/// One worker's histograms and counters, an interval at a time. Used by its worker's
/// thread alone, but for `exchange()` and the relaxed counters of `completions()`.
class LatencyRecorder {
 public:
  LatencyRecorder(Window window, Duration range_max, Reads reads = Reads::kNone,
                  std::vector<Verb> verbs = {});

  /// The interval of an operation due at `offset`. Offsets never go back.
  Interval& interval_at(Duration offset) {
    return offset < current_end_ ? *current_ : open_interval(offset);
  }

  /// An operation of the interval has ended.
  void settle(Interval& interval) noexcept {
    if (--interval.unsettled == 0 && &interval != current_) {
      settled_old_ = true;
    }
  }

  /// Books an ok completion on the axis of completion times.
  void completed_at(Duration offset) noexcept {
    if (window_.contains(offset)) {
      ++completed_in_window_;
      completed_in_second_half_ += offset >= middle_ ? 1U : 0U;
    }
    if (!second_.contains(offset)) [[unlikely]] {
      change_second(offset);
    }
    second_count_->store(second_count_->load(std::memory_order_relaxed) + 1,
                         std::memory_order_relaxed);
  }

  /// Hands finished intervals over; cheap when there is none.
  void hand_over() {
    if (settled_old_) {
      hand_over_settled();
    }
  }

  /// The run is over: every interval is handed over. REQUIRES: nothing is unsettled.
  void finish();

  /// The time between two polls, and the part of it that was a wait for work.
  Histogram& turn_gap() noexcept { return turn_gap_; }
  [[nodiscard]] const Histogram& turn_gap() const noexcept { return turn_gap_; }

  /// The run was interrupted: the window ends earlier.
  void shorten_window(Duration end) noexcept {
    window_.end = end;
    second_ = {};  // it may end earlier, too
  }

  /// Of the window as it was planned.
  [[nodiscard]] Duration middle() const noexcept { return middle_; }

  /// The largest value that the histograms hold.
  [[nodiscard]] Duration range_max() const noexcept { return range_max_; }

  IntervalExchange& exchange() noexcept { return exchange_; }

  /// Ok completions per second by completion time, from interval `completions_first()`;
  /// written by the worker, readable by anyone.
  [[nodiscard]] const std::vector<std::atomic<std::uint64_t>>& completions() const noexcept {
    return completions_;
  }
  [[nodiscard]] std::int64_t completions_first() const noexcept { return completions_first_; }
  /// Ok completions inside the window, whenever they were due.
  [[nodiscard]] std::uint64_t completed_in_window() const noexcept { return completed_in_window_; }
  [[nodiscard]] std::uint64_t completed_in_second_half() const noexcept {
    return completed_in_second_half_;
  }

 private:
  Interval& open_interval(Duration offset);
  void change_second(Duration offset) noexcept;
  void hand_over_settled();
  std::unique_ptr<Interval> empty_interval();

  Window window_;
  Duration middle_;
  Duration range_max_;
  Reads reads_;
  std::vector<Verb> verbs_;
  std::vector<std::unique_ptr<Interval>> open_;  ///< By index; the last is the current one.
  Interval* current_ = nullptr;
  Duration current_end_ = Duration::min();  ///< Where the current one ends in the schedule.
  bool settled_old_ = false;
  std::vector<std::unique_ptr<Interval>> finished_;
  std::vector<std::unique_ptr<Interval>> empty_;
  Histogram turn_gap_;
  IntervalExchange exchange_;
  std::vector<std::atomic<std::uint64_t>> completions_;
  std::int64_t completions_first_ = 0;
  Window second_;  ///< The one that `second_count_`, an element of `completions_`, is of.
  std::atomic<std::uint64_t>* second_count_ = nullptr;
  std::uint64_t completed_in_window_ = 0;
  std::uint64_t completed_in_second_half_ = 0;
};

/// Joins the workers' intervals into one per second and passes them on in order, each
/// once every worker has delivered its share. Histograms are added; percentiles never.
class IntervalMerger {
 public:
  /// `emit` is called with each joined interval, from within `collect`.
  using Emit = std::function<void(const Interval&)>;
  IntervalMerger(std::vector<LatencyRecorder*> recorders, Emit emit);

  /// Takes what the workers have handed over so far.
  void collect();

 private:
  struct Pending {
    std::unique_ptr<Interval> joined;
    IntervalExchange* owner = nullptr;  ///< Gets it back, or its worker would have to allocate.
  };

  std::vector<LatencyRecorder*> recorders_;
  Emit emit_;
  std::vector<std::int64_t> complete_below_;
  std::map<std::int64_t, Pending> pending_;
};

}  // namespace raftperf::load
