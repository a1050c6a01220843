// SPDX-License-Identifier: Apache-2.0
#include "measure/measure_here.h"

#include "fault/emulated_network.h"
#include "plan/plan_faults.h"

namespace raftperf::run {

SessionResult measure_here(const Plan& plan, ClusterLease& lease, Signals& signals,
                           const SessionCallbacks& callbacks) {
  if (!needs_emulated_network(plan)) {
    return run_session(plan, lease, signals, callbacks);
  }
  SessionResult result;
  const auto session = [&] { result = run_session(plan, lease, signals, callbacks); };
  const auto network = lease.emulate_network(plan);
  if (const auto ran = network ? (*network)->run_as_client(session) : network.failure(); !ran) {
    result.error = {SessionFailure::kCluster, "cannot emulate the network: " + ran.error()};
  }
  return result;
}

}  // namespace raftperf::run
