// SPDX-License-Identifier: Apache-2.0
//
// The rate to plan with. Up to release 0.8, that was one at which a long run met the target.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "analysis/trial.h"

namespace raftperf::analysis {

/// The least measured time behind a rate to plan with, or behind a quoted percentile.
inline constexpr double kConfirmationMinS = 20;

/// The rate to plan with, as a share of the estimated limit. It leaves about the same room for an
/// error in either direction, if the rate is to be sustained and 1.5 times as much is not.
inline constexpr double kPlannedShare = 0.85;

/// The rate to plan with, and the runs behind it.
struct HeldRate {
  double rate_per_s = 0;
  std::size_t runs = 1;
  double measure_s = 0;  ///< The measured time of all those runs.
  // The in-flight limit, folder and command of the run at the next higher rate that met the target.
  std::optional<std::uint64_t> max_inflight{};
  std::string folder{};
  std::string command{};  ///< Empty for a search of release 0.3.
  /// Whether the runs wrote enough to span a snapshot interval. None if that interval is unknown.
  std::optional<bool> spans_snapshot{};
};

/// `rate_per_s`, but no more than the highest of the continuous `runs` that met the target. None if
/// they are too few or too short. `runs` are sorted by rate.
std::optional<HeldRate> planned_rate(std::span<const Trial> runs, double rate_per_s);

/// The long runs of a search up to release 0.8, disturbed ones included. `rows` must outlive the
/// result.
std::vector<Trial> confirmation_runs(std::span<const SweepRow> rows, const Target& target);

/// The highest of those runs that met the target, at a lower rate than any that missed it.
std::optional<HeldRate> held_rate(std::span<const Trial> runs);

/// How long the load of this row takes at `rate_per_s` to write as much as lies between two
/// snapshots. None if that interval is unknown, or if the load writes nothing.
std::optional<double> snapshot_cycle_s(const SweepRow& row, double rate_per_s);

}  // namespace raftperf::analysis
