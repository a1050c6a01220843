// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "analysis/cost_metrics.h"
#include "analysis/target.h"

namespace raftperf::analysis {

/// All runs of one series at one offered rate; with repeats each number is their median.
struct Point {
  double offered_per_s = 0;
  double achieved_per_s = 0;
  double achieved_share = 0;  ///< Of the operations that were due in the window.
  double dropped_per_s = 0;
  double dropped_share = 0;  ///< Of the scheduled operations, as is the next.
  double failed_share = 0;   ///< Rejected or of unknown outcome.
  double scheduled = 0;
  std::optional<std::int64_t> p50_ns;  ///< None: the runs do not say, and were overloaded.
  std::optional<std::int64_t> p99_ns;
  std::optional<std::int64_t> p50_min_ns;  ///< Of the runs.
  std::optional<std::int64_t> p50_max_ns;
  std::optional<std::int64_t> p95_ns;
  std::optional<std::int64_t> p99_9_ns;
  record::PartLatencies p99_of_ns{};
  Tail floor;                           ///< Of the same load against a server that does nothing.
  std::optional<double> leader_cpu_us;  ///< CPU time for an operation, as the next two.
  std::optional<double> follower_cpu_us;
  std::optional<double> client_cpu_us;
  Costs costs{};
  std::optional<std::int64_t> lag_p99_ns;
  /// Which share of a latency the load generator caused (docs/MEASUREMENT.md, "Verdicts").
  std::optional<double> own_share_p50;
  std::optional<double> own_share_p99;
  std::size_t runs = 0;
  std::optional<std::int64_t> reads_p50_ns{};  ///< Only with reads in the load, as the next.
  std::optional<std::int64_t> writes_p50_ns{};
  std::size_t suspect = 0;         ///< Runs whose measurement is SUSPECT.
  std::set<std::string> doubts{};  ///< Why, in words.
  bool judged = false;             ///< Somebody judged a measurement.

  [[nodiscard]] std::optional<double> p99_over_p50() const noexcept;
  /// Why the load was not carried; empty if it was.
  [[nodiscard]] std::vector<Failure> overload() const;
  [[nodiscard]] Tail tail() const { return {p95_ns, p99_ns, p99_9_ns, p99_of_ns}; }
  /// Why the load was not carried within the target; empty if it was.
  [[nodiscard]] std::vector<Failure> failures(const Target& target) const;
  /// The same for a limit of p99 / p50 alone; empty: comfortable.
  [[nodiscard]] std::vector<Failure> failures(double p99_over_p50_max) const {
    return failures(Target{.p99_over_p50_max = p99_over_p50_max});
  }
};

/// Why a row cannot be judged, as "no p99_us"; empty if it can be. A run that was overloaded
/// fails without percentiles.
std::string unfit(const SweepRow& row);

/// Rows in any order as points by rising rate.
/// REQUIRES: for each row `unfit` is empty.
std::vector<Point> points_of(const std::vector<const SweepRow*>& rows);

/// Why a run does not meet the target; empty: it does. REQUIRES: an open loop's row.
std::vector<Failure> failures(const SweepRow& row, const Target& target);

}  // namespace raftperf::analysis
