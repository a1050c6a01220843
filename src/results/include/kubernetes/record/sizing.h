// SPDX-License-Identifier: Apache-2.0
//
// The columns of a row by which one orders a machine.
#pragma once

#include "metrics/judgement.h"
#include "record/run_record.h"
#include "record/sweep_row.h"

namespace raftperf::analysis {

/// Each is that of the worst member.
void take_sizing(const record::RunRecord& record, SweepRow& row);

/// The bytes that a member read from its disk, if that is a notable part of its database. etcd
/// maps the file, and reads what the machine has evicted page by page while it holds a lock.
std::optional<load::Finding> find_eviction(const record::RunRecord& record);

/// Raises each to that of another run at the same load.
void raise_sizing(SweepRow& row, const SweepRow& other);

}  // namespace raftperf::analysis
