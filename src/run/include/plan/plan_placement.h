// SPDX-License-Identifier: Apache-2.0
//
// Which machines and cores the nodes and the clients run on.
#pragma once

#include "plan/option_values.h"
#include "plan/place.h"
#include "plan/plan.h"

namespace raftperf::run {

/// An error says that a system's programs are not on this machine, and what to do about it.
Result<void> check_built(const cluster::SystemDescriptor& system, const Options& options,
                         const Place& place);

/// Whether this machine has what it takes to start the system where `--on` says.
cluster::Availability availability(const cluster::SystemDescriptor& system, const Options& options,
                                   const Place& place);

/// Nodes that are started on this machine.
Result<void> plan_cluster(Options& options, const cluster::SystemDescriptor& system,
                          const Place& place, Plan& plan);

/// The machines of .env. With --nodes, which `raftperf cluster client` sets, the nodes run already.
Result<void> plan_fleet(Options& options, const cluster::SystemDescriptor& system,
                        const Place& place, Plan& plan);

/// Several processes that share the load.
Result<void> plan_clients(const Options& options, const Place& place, Plan& plan);

/// Shares this machine's cores between the workers and the nodes that run on it.
void plan_cores(Plan& plan);

}  // namespace raftperf::run
