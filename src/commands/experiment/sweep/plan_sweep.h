// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <vector>

#include "experiment/sweep/sweep_run.h"
#include "experiment/systems.h"

namespace raftperf::experiment {

/// Reads a plan and resolves every point of it, in order. A flag wins over the plan, the
/// plan over the environment: a variable may be meant for other runs. `systems` are those
/// of the plan to measure now; none: all. `base` replaces the plan that it extends. The error is
/// one line with the place in the file; nothing has been started.
Result<std::vector<SweepRun>> plan_sweep(const std::string& file,
                                         const std::vector<std::string>& systems,
                                         const Options& flags, const Place& place,
                                         const std::string& base = "");

// The two steps of `plan_sweep`, for a caller that changes the plan in between.
Result<sweep::Plan> read_sweep(const std::string& file, const std::vector<std::string>& systems,
                               const Options& flags, const Place& place,
                               const std::string& base = "");
Result<std::vector<SweepRun>> plan_runs(const sweep::Plan& plan, const std::string& file,
                                        const Options& flags, const Place& place);

}  // namespace raftperf::experiment
