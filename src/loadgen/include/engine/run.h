// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "drivers/driver_factory.h"
#include "engine/observer.h"
#include "engine/run_plan.h"
#include "engine/run_result.h"
#include "engine/signals.h"

namespace raftperf::run {

/// Connects, warms up, measures, drains. Blocks until it is over; `signals.stop` and
/// `signals.abandon` shorten it. An error only where nothing could be started, or where
/// fewer connections than asked stand at the start, to the nodes that are up: then it says
/// how many.
Result<RunResult> execute(const RunPlan& plan, const drivers::DriverFactory& factory,
                          const Signals& signals, const ObserverCallbacks& callbacks);

}  // namespace raftperf::run
