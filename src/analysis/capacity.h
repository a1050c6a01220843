// SPDX-License-Identifier: Apache-2.0
//
// What the trials of a capacity search say about one system; docs/CAPACITY.md has the method.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>

#include "analysis/confirmation.h"
#include "analysis/target.h"

namespace raftperf::analysis {

struct RateRange {
  double estimate_per_s = 0;
  double low_per_s = 0;
  double high_per_s = 0;
};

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
  std::optional<RateRange> within_target;  ///< None: no rate met the target.
  std::optional<HeldRate> held;  ///< The confirmed rate. Searches of earlier versions have none.
  /// Where the holds place the edge, with 90 % probability. Unlike `within_target`, it leaves out
  /// the drift of the machine, which interleaved systems share.
  std::optional<RateRange> edge;
  // Only with `lacks_hold`: the highest rate that passed a hold below all that failed, and the
  // lowest that failed.
  std::optional<double> held_once_per_s;
  std::optional<double> missed_hold_per_s;
  Bound bound = Bound::kUntried;
  std::optional<RateRange> throughput;  ///< At any latency. None: nothing succeeded.
  Bound throughput_bound = Bound::kUntried;
  // The trials next to the estimate.
  std::optional<double> passing_per_s;
  std::optional<double> failing_per_s;
  std::optional<double> passed_above_per_s;  ///< The highest pass, if it is well above the figure.
  std::optional<std::uint64_t> in_flight_limit;  ///< The highest that held a trial back.
  std::size_t left_out = 0;      ///< Disturbed trials that the figures do not rest on.
  bool has_quiet_peaks = false;  ///< The maximum throughput rests on undisturbed trials only.
  bool confirmed = false;        ///< Enough long trials ran, and one passed if there is a figure.
  bool lacks_hold = false;       ///< The search was to confirm its figure by holds, but did not.
  bool rough = false;         ///< Its short trials were under a second, so its holds are brief too.
  bool contradicted = false;  ///< By `passed_above_per_s`, and no hold explains it.
  bool hovers = false;        ///< Latency stayed near the target over much of the range.
  bool degrades = false;      ///< Throughput fell steadily during the search.
};

/// A range leaves out this probability on each side.
inline constexpr double kRangeTail = 0.1;

/// From the rows of one system under one set of conditions, in the order they were measured.
Capacity capacity_of(std::span<const SweepRow> rows, const Target& target);

}  // namespace raftperf::analysis
