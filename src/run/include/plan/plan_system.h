// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string_view>

#include "plan/option_values.h"
#include "plan/place.h"
#include "plan/plan.h"

namespace raftperf::run {

/// The simulated server: the one system without a system definition.
inline constexpr std::string_view kSim = "sim";

/// Finds the system definition that `plan.system` names and plans what follows from it: protocol,
/// profile, settings, nodes, leader and key prefix. REQUIRES: `plan_load` has succeeded.
Result<void> plan_system(Options& options, const Place& place, Plan& plan);

}  // namespace raftperf::run
