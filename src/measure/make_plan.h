// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>

#include "measure/option_values.h"
#include "measure/place.h"
#include "measure/plan.h"

namespace raftperf::run {

/// Turns resolved options into a plan, completing defaults that depend on the system or on other
/// options. The error is a usage mistake.
Result<Plan> make_plan(Options& options, const std::string& system, const Place& place);

}  // namespace raftperf::run
