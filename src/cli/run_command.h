// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>

#include "cli/command.h"
#include "cli/options.h"
#include "report/terminal.h"

namespace raftperf::cli {

/// Measures once as the options say, and prints the result; the exit status. An Error is a usage
/// mistake.
Result<int> run_once(Options& options, const std::string& system, const Place& place, Output output,
                     report::Detail detail = report::Detail::kSummary,
                     bool with_client_line = false);

}  // namespace raftperf::cli
