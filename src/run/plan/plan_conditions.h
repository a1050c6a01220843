// SPDX-License-Identifier: Apache-2.0
//
// The conditions of a deployment: `--deployment` and `--sync-time`.
#pragma once

#include "plan/option_values.h"
#include "plan/plan.h"

namespace raftperf::run {

/// None if the system has no such knob.
std::optional<std::chrono::nanoseconds> election_timeout_of(const Plan& plan);

/// Gives `--rtt` and `--sync-time` the defaults of the deployment, if there is one.
void plan_deployment(Options& options);

/// With a sync time, class `memory` becomes the default, and takes the path of class `fsync`.
void select_synced_path(const Options& options, cluster::SystemDescriptor& system);

/// An Error if the syncs of the plan's nodes cannot be delayed.
Result<void> check_sync_delay(const Plan& plan);

/// REQUIRES: the system is planned.
Result<void> plan_sync_time(Options& options, Plan& plan);

/// The option that asked for this one, with its value, as the start of an error.
std::string prefix_of_condition(const Options& options, std::string_view name);

}  // namespace raftperf::run
