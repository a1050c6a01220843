// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "report/document.h"
#include "report/inputs.h"

namespace raftperf::report {

/// What a failed run has kept beside its logs, where, and what it has left out.
Blocks evidence_lines(const record::RunRecord& record);

/// A lane for each node, around the failure and then for the whole run. Empty without roles.csv.
Blocks lane_figures(const RunInput& run);

}  // namespace raftperf::report
