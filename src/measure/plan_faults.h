// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "measure/option_values.h"
#include "measure/place.h"
#include "measure/plan.h"

namespace raftperf::run {

/// Refuses faults that the system or this machine cannot take.
Result<void> plan_faults(Options& options, const Place& place, Plan& plan);

}  // namespace raftperf::run
