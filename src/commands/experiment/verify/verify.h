// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "experiment/series/context.h"
#include "experiment/systems.h"
#include "experiment/verify/conformance.h"

namespace raftperf::experiment {

/// Reads the value of `--only`: groups and single conformance checks, separated by commas. The
/// result has "stall", "modes" and the names of conformance checks.
Result<verify::CheckNames> parse_verify_checks(const std::string& text);

struct VerifyPlan {
  std::string system;
  Options options;  ///< The options of all runs; the checks choose the load.
  /// Empty: all, and a conformance check that is undecided then leaves the exit status alone.
  verify::CheckNames only;
  std::filesystem::path out;  ///< Gets a directory for each run.
};

struct VerifyOutcome {
  std::vector<verify::Check> checks;  ///< Safety violations first.
  std::string problem{};  ///< Why the checks could not be completed; empty if they were.
  ExitStatus status = kDone;
  std::string headline{};  ///< One sentence; empty without checks.
};

/// Whether a check of the data, and not only of speed or of the measurement, has passed.
bool has_passed_safety_check(const std::vector<verify::Check>& checks);

/// Checks that the load generator measures this system as it claims to, and that the system is fit
/// to be compared. Blocks for minutes.
VerifyOutcome run_verify(const VerifyPlan& plan, const Context& context);

}  // namespace raftperf::experiment
