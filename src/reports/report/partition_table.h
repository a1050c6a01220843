// SPDX-License-Identifier: Apache-2.0
//
// Systems by the partial partitions of sweep/partitions.toml.
#pragma once

#include <string>
#include <vector>

#include "analysis/scorecard.h"
#include "base/table.h"

namespace raftperf::report {

/// The table has no rows if the card has none of these scenarios.
Table partition_table(const analysis::Scorecard& card);
/// Repeated elections, runs that disagree, and the legend.
std::vector<std::string> partition_notes(const analysis::Scorecard& card);

}  // namespace raftperf::report
