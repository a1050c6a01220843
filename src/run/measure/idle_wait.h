// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "engine/run.h"

namespace raftperf::run {

/// Waits, at most for half a minute, until a cluster has got over earlier load: until a client that
/// is alone is answered as fast as `first_p50`, its median latency before the first run. Returns
/// its median latency now. 0: there was no run before, and it is only measured. Blocks; `signals`
/// end it.
load::Duration wait_until_idle(RunPlan plan, const drivers::DriverFactory& factory,
                               load::Duration first_p50, const Signals& signals);

}  // namespace raftperf::run
