// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "conclude/conclusion.h"
#include "record/run_record.h"
#include "report/document.h"

namespace raftperf::report {

/// Whether stalls are the run's bottleneck.
bool is_limited_by_stalls(const record::RunRecord& record);

/// The advice that fits the cause of a missed target; none if the cause has none.
conclude::Statements cause_statements(const record::RunRecord& record);

/// The lines `stalls` and `cause` of a run's summary; empty without stalls.
Blocks stall_lines(const record::RunRecord& record);

}  // namespace raftperf::report
