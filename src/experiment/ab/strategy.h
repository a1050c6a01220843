// SPDX-License-Identifier: Apache-2.0
//
// The strategy of `ab`: both builds run on clusters that stay up for all repeats, in short turns
// where that is possible.
#pragma once

#include "experiment/sweep/strategy.h"

namespace raftperf::experiment {

/// Blocks. REQUIRES: the schedule has `pairs`.
SweepOutcome run_ab(const SweepSchedule& schedule, const std::vector<std::size_t>& to_do,
                    const Context& context, sweep::SweepFolder& folder);

}  // namespace raftperf::experiment
