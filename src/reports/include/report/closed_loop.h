// SPDX-License-Identifier: Apache-2.0
//
// Closed loops, alone and beside open ones. Each table has no rows if the runs lack its kind.
#pragma once

#include <string>
#include <vector>

#include "base/table.h"
#include "record/sweep_row.h"

namespace raftperf::report {

/// The fastest first.
Table closed_table(const std::vector<analysis::SweepRow>& rows);

/// Empty without a closed loop.
std::string closed_sentence(const std::vector<analysis::SweepRow>& rows);

/// Each closed loop beside the open loop that offered its rate.
Table modes_table(const std::vector<analysis::SweepRow>& rows);

}  // namespace raftperf::report
