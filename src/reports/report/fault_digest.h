// SPDX-License-Identifier: Apache-2.0
//
// A run with too many faults to list them on one screen.
#pragma once

#include "report/document.h"

namespace raftperf::report {

bool has_many_faults(const record::RunRecord& record);

/// The schedule for a headline: as the user wrote it if it is short, or else "50 faults".
std::string brief_schedule_text(const record::RunRecord& record);

/// The confirmed faults by kind, and the elections that followed them.
Blocks fault_digest(const record::RunRecord& record);

}  // namespace raftperf::report
