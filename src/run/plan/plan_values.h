// SPDX-License-Identifier: Apache-2.0
//
// What the size and number of a workload's values mean for its nodes.
#pragma once

#include "plan/plan.h"

namespace raftperf::run {

/// Refuses a payload or a store beyond the system's limits, fits the defaults of the nodes' knobs
/// to large ones, and estimates what each node will hold. REQUIRES: the workload has been planned.
Result<void> plan_values(Plan& plan);

}  // namespace raftperf::run
