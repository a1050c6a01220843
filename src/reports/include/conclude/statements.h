// SPDX-License-Identifier: Apache-2.0
//
// The findings of stored results, ready for a conclusion.
#pragma once

#include <string>
#include <vector>

#include "conclude/conclusion.h"
#include "record/sweep_row.h"

namespace raftperf::conclude {

/// All findings of one run.
Statements statements_of(const record::RunRecord& record);

/// The findings of many runs that outrank their results: violations, failures, unfinished checks
/// and interruptions. An overloaded or INVALID run is one point among the others.
Statements statements_of(const std::vector<analysis::SweepRow>& rows);

/// One line per run with a safety violation, as plain text; none if there is none.
std::vector<std::string> violation_lines(const std::vector<analysis::SweepRow>& rows);

}  // namespace raftperf::conclude
