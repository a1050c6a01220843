// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "experiment/series/context.h"
#include "experiment/sweep/sweep_run.h"

namespace raftperf::experiment {

/// Stores the failure of a node of the selected cluster that has exited since `last`, that
/// cluster's last run. Call it before stopping a cluster that has waited. An error means that no
/// result can be stored.
Result<void> inspect_after(SweepRun last, const Context& context, sweep::SweepFolder& folder);

}  // namespace raftperf::experiment
