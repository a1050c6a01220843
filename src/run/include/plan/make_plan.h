// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>

#include "plan/option_values.h"
#include "plan/place.h"
#include "plan/plan.h"

namespace raftperf::run {

/// Turns resolved options into a plan, completing defaults that depend on the system or on other
/// options. The error is a usage mistake.
Result<Plan> make_plan(Options& options, const std::string& system, const Place& place);

}  // namespace raftperf::run
