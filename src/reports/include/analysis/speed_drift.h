// SPDX-License-Identifier: Apache-2.0
//
// Whether a system's throughput changed while its limit was measured.
#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string>

#include "record/sweep_row.h"

namespace raftperf::analysis {

/// The fewest closed loops on each side with which a change can be certain.
inline constexpr std::size_t kDriftRuns = 4;

/// The throughput of the system's `drift` runs, divided by that of the uninterrupted closed loops
/// with the same clients before them. None unless it has certainly changed by more than the margin
/// within which two results are equal.
std::optional<double> speed_drift(std::span<const SweepRow> rows, const std::string& system);

}  // namespace raftperf::analysis
