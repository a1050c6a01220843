// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "measure/cluster_lease.h"

namespace raftperf::run {

/// Measures with this machine as the client.
SessionResult measure_here(const Plan& plan, ClusterLease& lease, Signals& signals,
                           const SessionCallbacks& callbacks);

}  // namespace raftperf::run
