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
#include "analysis/target.h"

namespace raftperf::analysis {

/// What kept a figure from being higher.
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
  // For pairs. They have no passes if the ranges have another source.
  PassSpread limit_spread{};
  PassSpread throughput_spread{};
  // The trials next to the estimate.
  std::optional<double> passing_per_s;
  std::optional<double> failing_per_s;
  std::set<double> limiting_per_s{};  ///< The rates whose misses show what sets the limit.
  std::optional<std::uint64_t> in_flight_limit;  ///< The highest that held a trial back.
  std::size_t passes = 0;                        ///< As in `Counted`, and so is the next.
  std::size_t left_out = 0;
  std::size_t rounds = 0;  ///< The closed peaks behind `throughput`; 0 if other trials gave it.
  std::optional<std::uint64_t> clients;  ///< In those peaks.
  double failed_share = 0;               ///< The mean share of their operations that failed.
  /// The passes do not show where between those two rates the edge is, so the range spans them.
  bool is_between = false;
  bool confirmed = false;      ///< The search ran long enough for its figures.
  bool lacks_hold = false;     ///< Runs met the target, but give no rate to plan with.
  bool rough = false;          ///< Its trials were under a second.
  bool degrades = false;       ///< Throughput fell steadily during the search.
  bool is_continuous = false;  ///< From continuous runs, and not from the short trials up to 0.8.
  bool recomputed = false;     ///< From the trials of a release that searched without passes.

  /// As after `bench --quick`: the limit is only a guess from a few short trials.
  [[nodiscard]] bool is_throughput_only() const { return rounds > 0 && passes == 0; }
};

/// From the rows of one system under one set of conditions, in the order they were measured.
Capacity capacity_of(std::span<const SweepRow> rows, const Target& target);

}  // namespace raftperf::analysis
