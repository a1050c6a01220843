// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "plan/option_values.h"
#include "plan/plan.h"

namespace raftperf::run {

/// Reads `--cacert`, `--cert`, `--key`, `--user` and `--password-file` into the driver's settings,
/// and shares those with the status probes. REQUIRES: `plan` has its servers and all other
/// settings.
Result<void> plan_access(const Options& options, Plan& plan);

}  // namespace raftperf::run
