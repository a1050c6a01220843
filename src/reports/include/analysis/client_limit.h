// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <map>
#include <span>

#include "record/sweep_row.h"

namespace raftperf::analysis {

/// The lowest rate that the load generator could not offer, for each series that it limits. That
/// run is INVALID by the generator's lateness, a lower rate was measured, and no higher one.
std::map<Conditions, double> client_limits_of(std::span<const SweepRow> rows);

}  // namespace raftperf::analysis
