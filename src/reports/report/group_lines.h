// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "record/run_record.h"
#include "report/document.h"

namespace raftperf::report {

/// The Raft groups of one run: their leaders, their cost and their failovers. Empty with one group.
Blocks group_lines(const record::RunRecord& record);

}  // namespace raftperf::report
