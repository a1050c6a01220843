// SPDX-License-Identifier: Apache-2.0
//
// The module's lines in the summary of a run. Each is empty for a run without its subject.
#pragma once

#include "record/run_record.h"
#include "record/sweep_row.h"
#include "report/document.h"

namespace raftperf::report {

/// Watches, leases, and compactions that failed.
Blocks object_blocks(const record::RunRecord& record);
/// The disk and database of any etcd; under the Kubernetes load also what a member needs.
Blocks sizing_blocks(const analysis::SweepRow& row);
Blocks model_blocks(const record::RunRecord& record);

}  // namespace raftperf::report
