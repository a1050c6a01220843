// SPDX-License-Identifier: Apache-2.0
//
// How far a trial was from its target, which says more than whether it met it.
#pragma once

#include <filesystem>

#include "analysis/target.h"

namespace raftperf::experiment {

/// Sets `tail_excess`, for the percentile of `target` that is nearest to a miss, and `slower_than`
/// from the run's histogram log. Does nothing if the log has no responses or cannot be read.
void measure_tail(const std::filesystem::path& log, const analysis::Target& target,
                  analysis::SweepRow& row);

}  // namespace raftperf::experiment
