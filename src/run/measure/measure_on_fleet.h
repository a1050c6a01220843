// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "measure/cluster_lease.h"

namespace raftperf::run {

/// Sends the plan to the fleet's client machine and downloads the record. REQUIRES: `plan.fleet`.
SessionResult measure_on_fleet(const Plan& plan, ClusterLease& lease, Signals& signals,
                               const SessionCallbacks& callbacks);

}  // namespace raftperf::run
