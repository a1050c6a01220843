// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "record/run_record.h"
#include "report/document.h"

namespace raftperf::report {

/// Lines of a summary on what operations waited for in the client, and on those that were sent
/// again. Empty if there is nothing to say.
Blocks wait_lines(const record::RunRecord& record);

}  // namespace raftperf::report
