// SPDX-License-Identifier: Apache-2.0
//
// The identity of a configuration, as far as it is known before the run.
#pragma once

#include "plan/plan.h"
#include "record/conditions.h"

namespace raftperf::run {

/// What the plan's nodes will report of their start: `knobs`, `server` and `description`. Null for
/// nodes of which raftperf knows nothing.
record::Json expected_start(const Plan& plan);

/// The conditions that the plan's record will have. What only the run can find out is empty, such
/// as the version and the machines of a fleet.
analysis::Conditions expected_conditions(const Plan& plan);

/// The conditions that decide whether the nodes can start, with all that a run imposes on the nodes
/// in `variant`. The result may contain credentials, so it is never shown.
analysis::Conditions conditions_of_start(const Plan& plan);

}  // namespace raftperf::run
