// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "experiment/context.h"
#include "experiment/systems.h"
#include "experiment/verify/checks.h"

namespace raftperf::experiment {

enum class VerifyGroups : std::uint8_t { kAll, kStall, kModes };

struct VerifyPlan {
  std::string system;
  Options options;  ///< Of all runs; the checks choose the load.
  VerifyGroups groups = VerifyGroups::kAll;
  std::filesystem::path out;  ///< Gets a directory for each run.
};

struct VerifyOutcome {
  std::vector<verify::Check> checks;  ///< Safety violations first.
  std::string problem{};  ///< Why the checks could not be completed; empty if they were.
  ExitStatus status = kDone;
};

/// Checks that the load generator measures this system as it claims to. Blocks for minutes.
VerifyOutcome run_verify(const VerifyPlan& plan, const Context& context);

}  // namespace raftperf::experiment
