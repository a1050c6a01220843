// SPDX-License-Identifier: Apache-2.0
//
// The confirmed rate: one that was measured, and that a later run is expected to sustain.
#pragma once

#include <optional>
#include <span>

#include "analysis/ladder.h"

namespace raftperf::analysis {

struct HeldRate {
  double rate_per_s = 0;
  int passes = 0;                               ///< The trials that confirm it.
  double measure_s = 0;                         ///< Of the shortest of them.
  std::optional<std::uint64_t> max_inflight{};  ///< The highest limit among them.
};

/// The highest rung up to `edge_per_s` at which a later run, as long as the rung's trials together,
/// is predicted to meet the target 8 times in 10.
std::optional<HeldRate> confirmed_rate(std::span<const Rung> rungs, double edge_per_s);

/// The same from as few as `kPassesMin` trials, which are not yet enough to confirm it.
std::optional<double> promising_rate(std::span<const Rung> rungs, double edge_per_s);

/// For a search that release 0.3 stored, whose long trials were called holds: the highest rate
/// that is below every undisturbed hold that failed, and at or above which two holds passed.
std::optional<HeldRate> held_rate(std::span<const Trial> trials);

}  // namespace raftperf::analysis
