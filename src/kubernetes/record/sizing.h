// SPDX-License-Identifier: Apache-2.0
//
// The columns of a row by which one orders a machine.
#pragma once

#include "record/run_record.h"
#include "record/sweep_row.h"

namespace raftperf::analysis {

/// Each is that of the worst member.
void take_sizing(const record::RunRecord& record, SweepRow& row);

/// Raises each to that of another run at the same load.
void raise_sizing(SweepRow& row, const SweepRow& other);

}  // namespace raftperf::analysis
