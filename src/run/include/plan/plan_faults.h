// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "plan/option_values.h"
#include "plan/place.h"
#include "plan/plan.h"

namespace raftperf::run {

/// Acquires the privilege for an emulated network if the options ask for one. Without root that
/// works only before the process starts a second thread. `plan_faults` reports a failure.
void reserve_namespaces(const Options& options);

/// Whether the plan's nodes run in an emulated network.
bool needs_emulated_network(const Plan& plan);

/// Refuses faults that the system or this machine cannot take.
Result<void> plan_faults(Options& options, const Place& place, Plan& plan);

}  // namespace raftperf::run
