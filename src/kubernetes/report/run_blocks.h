// SPDX-License-Identifier: Apache-2.0
//
// The module's lines in the summary of a run. Each is empty for a run without its subject.
#pragma once

#include "record/run_record.h"
#include "report/document.h"

namespace raftperf::report {

Blocks watch_blocks(const record::RunRecord& record);
Blocks model_blocks(const record::RunRecord& record);

}  // namespace raftperf::report
