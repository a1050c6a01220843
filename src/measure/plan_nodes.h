// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "measure/option_values.h"
#include "measure/place.h"
#include "measure/plan.h"

namespace raftperf::run {

/// Reads `--nodes`: a cluster that is already running.
Result<void> plan_nodes(Options& options, Plan& plan);

}  // namespace raftperf::run
