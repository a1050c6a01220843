// SPDX-License-Identifier: Apache-2.0
//
// Which long run to try next for a confirmed rate. The ladder only proposes the rate.
#pragma once

#include <optional>
#include <span>

#include "experiment/search/capacity_search.h"

namespace raftperf::experiment {

/// The shortest run that can confirm a rate; it has no rate yet.
TrialRequest shortest_confirmation(const SearchOptions& options);

/// At a rate just below the range of the capacity, or else one step below that of the last long
/// run. None once a rate is confirmed, and if none is left to try. `capacity` is that of `rows`.
std::optional<TrialRequest> confirmation_trial(std::span<const analysis::SweepRow> rows,
                                               const analysis::Capacity& capacity,
                                               const SearchOptions& options);

/// The same run, but long enough for a whole snapshot cycle if that is known.
TrialRequest with_snapshot(TrialRequest trial, std::span<const analysis::SweepRow> rows);

}  // namespace raftperf::experiment
