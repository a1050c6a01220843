// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <map>
#include <string>
#include <vector>

#include "experiment/sweep/plan_sweep.h"

namespace raftperf::experiment {

inline constexpr load::Duration kChaosTimePerSystem = std::chrono::minutes{5};

/// Operations per second, by the name of the system.
using RateOfSystem = std::map<std::string, double>;

/// The sweep of sweep/`name`.toml over `systems`, with the faults and the check that each supports.
/// What `flags` ask for is never left out: it is an error, as is a system that supports no fault.
/// `rates` replace that of the file.
Result<SweepSchedule> plan_chaos(const std::vector<std::string>& systems, const Options& flags,
                                 const Place& place, const std::string& name = "chaos",
                                 const RateOfSystem& rates = {});

/// One closed loop for each system, with the workload and the cluster of that sweep.
Result<SweepSchedule> plan_throughputs(const std::vector<std::string>& systems,
                                       const Options& flags, const Place& place,
                                       const std::string& name = "chaos");

/// `share` of what each run of `throughputs` achieved. An error if one has no usable row.
Result<RateOfSystem> rates_at(double share, const SweepSchedule& throughputs,
                              const std::vector<analysis::SweepRow>& rows);

}  // namespace raftperf::experiment
