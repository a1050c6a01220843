// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "plan/option_values.h"
#include "plan/plan.h"

namespace raftperf::run {

/// Reads `--nodes`: a cluster that is already running.
Result<void> plan_nodes(Options& options, Plan& plan);

}  // namespace raftperf::run
