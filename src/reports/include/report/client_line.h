// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>

#include "record/run_record.h"

namespace raftperf::report {

/// What `cluster client` adds to the summary of a run, so that its runs can be read side by side:
/// the operations that were never sent, the request's size, and the schedule lag or Little's ratio.
std::string client_line(const record::RunRecord& record);

}  // namespace raftperf::report
