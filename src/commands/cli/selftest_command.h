// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "cli/command.h"
#include "report/terminal.h"

namespace raftperf::cli {

/// Runs the selftest; kDone or kInvalid. A summary is silent where every check passes at the first
/// attempt.
int run_selftest(const Place& place, Output output, report::Detail detail = report::Detail::kFull);

}  // namespace raftperf::cli
