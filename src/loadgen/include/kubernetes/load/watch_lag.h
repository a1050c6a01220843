// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <utility>
#include <vector>

#include "kubernetes/load/write_log.h"
#include "metrics/histogram.h"

namespace raftperf::load {

/// The time from when a write was due until a watcher had its event, for the writes of the window.
class WatchLag {
 public:
  /// The events from one member, by the second in which their writes were due.
  struct Second {
    std::int64_t second = 0;
    std::uint32_t member = 0;
    std::uint64_t events = 0;
    Duration p50{0};
    Duration p99{0};
    Duration max{0};
  };
  /// A watcher was owed an event and got none.
  struct Stall {
    TimePoint from;
    TimePoint to;
  };

  explicit WatchLag(Duration range_max) : total_(range_max), recent_(range_max) {}

  /// `previous` is when this watcher had its last event.
  void record(const LoggedWrite& write, std::uint32_t member, TimePoint arrival,
              TimePoint previous);
  /// Frees the histograms of earlier seconds. A later event of one counts in the total only.
  void close_before(std::int64_t second);

  /// Shows the lags since the last call, those of the warm-up too.
  void take_recent(const std::function<void(const Histogram&)>& take);

  [[nodiscard]] const Histogram& total() const noexcept { return total_; }
  /// The seconds that are closed, in order.
  [[nodiscard]] const std::vector<Second>& seconds() const noexcept { return closed_; }
  /// The stalls in order; those of several watchers are joined where they overlap.
  [[nodiscard]] std::vector<Stall> stalls() const;

 private:
  void add_gap(TimePoint from, TimePoint to);

  Histogram total_;
  Histogram recent_;
  std::map<std::pair<std::int64_t, std::uint32_t>, Histogram> open_;
  std::int64_t first_open_ = 0;
  std::vector<Second> closed_;
  /// The end of each gap by its start; none overlaps another.
  std::map<TimePoint, TimePoint> gaps_;
  Duration gap_min_ = std::chrono::milliseconds{20};
};

}  // namespace raftperf::load
