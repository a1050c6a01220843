// SPDX-License-Identifier: Apache-2.0
//
// What the trials of a capacity search say about one system; docs/COMPARING.md has the method.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <span>
#include <vector>

#include "analysis/confirmation.h"
#include "analysis/limit_fit.h"
#include "analysis/pass_spread.h"

namespace raftperf::analysis {

/// What kept a result from being higher.
enum class Bound : std::uint8_t {
  kSystem,
  kCores,         ///< The CPUs that the client and the nodes share were saturated.
  kClient,        ///< The load generator fell behind.
  kBaseline,      ///< The no-op server missed the target too.
  kInterference,  ///< Other programs or guests took CPU time.
  kUntried,       ///< No higher rate was measured.
  kInFlight,      ///< The load generator's in-flight limit held operations back.
};

/// Whether the system itself might do more on the same machine.
constexpr bool is_lower_bound(Bound bound) { return bound >= Bound::kClient; }

struct Capacity {
  std::optional<RateRange> within_target;  ///< The limit. None: no rate met the target.
  std::optional<HeldRate> held;            ///< The rate to plan with.
  std::vector<double> refuted_per_s;       ///< The rates of the continuous runs that missed it.
  Bound bound = Bound::kUntried;
  std::optional<RateRange> throughput;  ///< At any latency. None: nothing succeeded.
  Bound throughput_bound = Bound::kUntried;
  // The spreads with which two systems are compared. They have no passes if the ranges have another
  // source.
  PassSpread limit_spread{};
  PassSpread throughput_spread{};
  // The trials next to the estimate.
  std::optional<double> passing_per_s;
  std::optional<double> failing_per_s;
  std::set<double> limiting_per_s{};  ///< The rates whose misses show what sets the limit.
  std::optional<std::uint64_t> in_flight_limit;  ///< The highest that held a trial back.
  std::size_t passes = 0;                        ///< See `Counted::passes`.
  std::size_t left_out = 0;                      ///< See `Counted::left_out`.
  std::size_t rounds = 0;  ///< The closed peaks behind `throughput`; 0 if other trials gave it.
  std::optional<std::uint64_t> clients;  ///< The number of clients in those peaks.
  double failed_share = 0;               ///< The mean share of their operations that failed.
  /// The passes do not show where between `passing_per_s` and `failing_per_s` the limit is, so the
  /// range spans them.
  bool is_between = false;
  bool confirmed = false;   ///< The search ran long enough for its results.
  bool lacks_hold = false;  ///< Runs met the target, but give no rate to plan with.
  bool rough = false;       ///< The trials were under a second.
  bool degrades = false;    ///< Throughput fell steadily during the search.
  /// The limit is from continuous runs, not from the short trials of releases up to 0.8.
  bool is_continuous = false;
  /// The results are from the trials of a release that searched without passes.
  bool recomputed = false;

  /// Whether the limit is only a guess from a few short trials, as after `bench --quick`.
  [[nodiscard]] bool is_throughput_only() const { return rounds > 0 && passes == 0; }
};

/// The capacity of one system under one set of conditions. `rows` are in the order they were
/// measured.
Capacity capacity_of(std::span<const SweepRow> rows, const Target& target);

}  // namespace raftperf::analysis
