// SPDX-License-Identifier: Apache-2.0
//
// --groups and --active-groups.
#pragma once

#include "fault/kind.h"
#include "plan/option_values.h"
#include "plan/plan.h"

namespace raftperf::run {

/// Whether the options ask for more than one Raft group.
bool has_groups(const Options& options);

/// REQUIRES: the system has been planned.
Result<void> plan_groups(Options& options, Plan& plan);

/// Refuses a fault that cannot work with the plan's groups.
Result<void> check_fault_with_groups(const fault::Needs& needs, const Plan& plan);

}  // namespace raftperf::run
