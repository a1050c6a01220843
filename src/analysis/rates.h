// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "record/sweep_row.h"

namespace raftperf::analysis {

/// Why a rate does not pass, in the order in which it is judged. The first three are the codes
/// of an OVERLOADED run, with its limits (load/judgement.h); the others are limits of a target.
enum class Criterion : std::uint8_t {
  kAchieved,
  kDropped,
  kFailed,
  kP99OverP50,
  kP95,
  kP99,
  kP999
};

/// "achieved", "dropped", "failed", "p99_over_p50", "p95", "p99", "p99_9".
std::string_view to_string(Criterion criterion) noexcept;

struct Failure {
  Criterion criterion;
  double measured = 0;  ///< A share of the scheduled operations, p99/p50, or ns.
  double limit = 0;
};

/// What somebody wants of the latencies, beside the load being carried. It is no part of a
/// measurement: the same runs can be held against any target.
struct Target {
  std::optional<std::int64_t> p95_max_ns;
  std::optional<std::int64_t> p99_max_ns;
  std::optional<std::int64_t> p99_9_max_ns;
  std::optional<double> p99_over_p50_max;
};

/// The percentiles that a target can limit, by their names.
inline constexpr std::array kTargetPercentiles{std::pair{"p95", &Target::p95_max_ns},
                                               std::pair{"p99", &Target::p99_max_ns},
                                               std::pair{"p99.9", &Target::p99_9_max_ns}};

/// Where nobody chose another.
inline constexpr Target kDefaultTarget{.p99_max_ns = 10'000'000};

/// Percentiles that a target can limit.
struct Tail {
  std::optional<std::int64_t> p95_ns;
  std::optional<std::int64_t> p99_ns;
  std::optional<std::int64_t> p99_9_ns;

  /// Which limits are exceeded; a percentile that is not known exceeds none.
  [[nodiscard]] std::vector<Failure> beyond(const Target& target) const;
  /// Whether all percentiles that the target limits are known.
  [[nodiscard]] bool answers(const Target& target) const noexcept;
};

/// That of a run.
Tail tail_of(const SweepRow& row);
/// That of one part of a load that changes.
Tail tail_of(const record::StepRecord& step);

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
  Tail floor;                           ///< Of the same load against a server that does nothing.
  std::optional<double> leader_cpu_us;  ///< CPU time for an operation, as the next two.
  std::optional<double> follower_cpu_us;
  std::optional<double> client_cpu_us;
  std::optional<std::int64_t> lag_p99_ns;
  /// Which share of a latency the load generator caused (docs/MEASUREMENT.md, "Judgements").
  std::optional<double> own_share_p50;
  std::optional<double> own_share_p99;
  std::size_t runs = 0;
  std::size_t suspect = 0;         ///< Runs whose measurement is SUSPECT.
  std::set<std::string> doubts{};  ///< Why, in words.
  bool judged = false;             ///< Somebody judged a measurement.

  [[nodiscard]] std::optional<double> p99_over_p50() const noexcept;
  /// Why the load was not carried; empty if it was.
  [[nodiscard]] std::vector<Failure> overload() const;
  [[nodiscard]] Tail tail() const { return {p95_ns, p99_ns, p99_9_ns}; }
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

/// The highest rate up to which every measured one is comfortable, from the lowest on. Not
/// the highest comfortable rate: beyond the knee p50 grows towards p99, and their ratio
/// looks healthy again.
struct ComfortZone {
  double p99_over_p50_max = 0;
  std::optional<double> rate_per_s;  ///< None: the lowest rate measured is not comfortable.
  std::optional<double> first_failing_per_s;  ///< None: no rate above the zone was measured.
  /// Rates that fail alone between two that pass, with one run each: not to be told from
  /// noise, so they do not end the zone.
  std::vector<double> noise_per_s;

  /// Whether a rate belongs to the zone.
  [[nodiscard]] bool holds(double offered_per_s) const;
};

/// REQUIRES: points by rising rate, each rate once.
ComfortZone comfort_zone(const std::vector<Point>& points, double p99_over_p50_max);

/// Why a run does not meet the target; empty: it does. REQUIRES: an open loop's row.
std::vector<Failure> failures(const SweepRow& row, const Target& target);

}  // namespace raftperf::analysis
