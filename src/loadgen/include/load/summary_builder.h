// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <vector>

#include "load/worker_totals.h"
#include "metrics/summary.h"
#include "workload/arrival_schedule.h"

namespace raftperf::load {

/// When sample number `i` of what is in flight is due, since the run's first instant: a
/// hundred a second, each at another point of its hundredth (multiples of the golden
/// ratio). At equal distances they would meet a uniform schedule always at the same point
/// between two operations, and Little's law would seem to fail.
[[nodiscard]] Duration sample_offset(std::uint64_t i) noexcept;

/// Sums up a run interval by interval, as the merger emits them.
class SummaryBuilder {
 public:
  /// `schedule` is null for a closed loop. It is read here only.
  SummaryBuilder(const ArrivalSchedule* schedule, Window window, Duration range_max);

  void add(const Interval& interval);

  /// Takes what the workers know beside their intervals.
  Summary finish(const std::vector<const WorkerTotals*>& workers) &&;

 private:
  void check(const Tally& tally);
  void add_writes(const Tally& writes);
  void add_verbs(const Interval& interval);
  void finish_steps(const std::vector<const WorkerTotals*>& workers);

  Summary summary_;
  MicroHertz warmup_rate_;
  Histogram warmup_;
  Histogram first_third_;
  Histogram last_third_;
};

}  // namespace raftperf::load
