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

#include "load/pauses.h"
#include "metrics/interval.h"
#include "workload/time.h"

namespace raftperf::load {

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
