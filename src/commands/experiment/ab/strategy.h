// SPDX-License-Identifier: Apache-2.0
//
// The strategy of `ab`: both builds run on clusters that stay up for all repeats, in interleaved
// time slices where that is possible. Continuous runs then check the slices, and replace them if
// they disagree.
#pragma once

#include "experiment/sweep/strategy.h"

namespace raftperf::experiment {

/// The total load time of the continuous runs that check the time slices.
/// REQUIRES: the schedule has `pairs`.
load::Duration check_time(const SweepSchedule& schedule);

/// Blocks. REQUIRES: the schedule has `pairs`.
SweepOutcome run_ab(const SweepSchedule& schedule, const std::vector<std::size_t>& to_do,
                    const Context& context, sweep::SweepFolder& folder);

}  // namespace raftperf::experiment
