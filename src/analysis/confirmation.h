// SPDX-License-Identifier: Apache-2.0
//
// The confirmed rate: one at which a long, uninterrupted run met the target.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "analysis/trial.h"

namespace raftperf::analysis {

inline constexpr double kConfirmationMinS = 20;

/// The run that confirms a rate.
struct HeldRate {
  double rate_per_s = 0;
  double measure_s = 0;
  std::optional<std::uint64_t> max_inflight{};
  std::string folder{};
  std::string command{};  ///< Empty for a search of release 0.3.
  /// Whether it wrote as much as lies between two snapshots. None if that interval is unknown.
  std::optional<bool> spans_snapshot{};
};

/// The runs that can confirm or refute a rate, disturbed ones included. `rows` must outlive the
/// result.
std::vector<Trial> confirmation_runs(std::span<const SweepRow> rows, const Target& target);

/// The highest of those runs that met the target, at a lower rate than any that missed it.
std::optional<HeldRate> held_rate(std::span<const Trial> runs);

/// How long the load of this row takes at `rate_per_s` to write as much as lies between two
/// snapshots. None if that interval is unknown, or if the load writes nothing.
std::optional<double> snapshot_cycle_s(const SweepRow& row, double rate_per_s);

}  // namespace raftperf::analysis
