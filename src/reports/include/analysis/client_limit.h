// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <map>
#include <span>

#include "record/sweep_row.h"

namespace raftperf::analysis {

/// For each series that ends at its load generator: the lowest rate that it could not offer. That
/// run is INVALID by the generator's lateness, a lower rate was measured, and no higher one.
std::map<Conditions, double> client_limits_of(std::span<const SweepRow> rows);

}  // namespace raftperf::analysis
