// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "plan/option_values.h"
#include "plan/plan.h"

namespace raftperf::run {

/// Whether the value size changes the length of a write request.
bool has_payload(const RunPlan& plan, const drivers::DriverFactory& factory);

/// The part of the workload that depends on the system. REQUIRES: `plan_system` has succeeded.
Result<void> plan_workload(Options& options, Plan& plan);

}  // namespace raftperf::run
