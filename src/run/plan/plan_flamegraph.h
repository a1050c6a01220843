// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "plan/option_values.h"
#include "plan/plan.h"

namespace raftperf::run {

/// Reads `--flamegraph`, and checks that the system's profiler can run. REQUIRES: the system is
/// planned.
Result<void> plan_flamegraph(const Options& options, Plan& plan);

}  // namespace raftperf::run
