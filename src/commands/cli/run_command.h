// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>

#include "cli/command.h"
#include "cli/options.h"
#include "report/terminal.h"

namespace raftperf::cli {

/// What `cluster client` adds to a run.
struct AsClient {
  bool with_line = false;         ///< Of the figures in one line.
  bool accepts_doubtful = false;  ///< Status 0 for a run that is only OVERLOADED or INVALID.
};

/// Measures once as the options say, and prints the result; the exit status. An Error is a usage
/// mistake.
Result<int> run_once(Options& options, const std::string& system, const Place& place, Output output,
                     report::Detail detail = report::Detail::kSummary, AsClient client = {});

}  // namespace raftperf::cli
