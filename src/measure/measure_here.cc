// SPDX-License-Identifier: Apache-2.0
#include "measure/measure_here.h"

namespace raftperf::run {

SessionResult measure_here(const Plan& plan, ClusterLease& lease, Signals& signals,
                           const SessionCallbacks& callbacks) {
  return run_session(plan, lease, signals, callbacks);
}

}  // namespace raftperf::run
