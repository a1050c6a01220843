// SPDX-License-Identifier: Apache-2.0
//
// Chooses the continuous runs from which the limit is estimated. Each is next to the estimate from
// all earlier ones. docs/COMPARING.md has the method.
#pragma once

#include <optional>
#include <span>

#include "experiment/search/capacity_search.h"

namespace raftperf::experiment {

/// The next run, whose window is at most `available_s`. None if that is too short, or if no further
/// run is needed. `capacity` is that of `rows`. REQUIRES: `saturating_trial` has no more.
std::optional<TrialRequest> steady_run(std::span<const analysis::SweepRow> rows,
                                       const analysis::Capacity& capacity,
                                       const SearchOptions& options, double available_s);

}  // namespace raftperf::experiment
