// SPDX-License-Identifier: Apache-2.0
//
// The part of an `Answer` that only the trials of a capacity search can give.
#pragma once

#include "analysis/findings.h"

namespace raftperf::analysis {

/// The highest reference rate that the most systems were measured at.
std::optional<double> common_rate(const std::vector<SweepRow>& rows);

/// Replaces the results in `system` by those of its search; does nothing if `rows` hold no trial.
void take_search(const std::vector<const SweepRow*>& rows, const Answer& answer,
                 SystemAnswer& system);

}  // namespace raftperf::analysis
