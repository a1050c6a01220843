// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "experiment/sweep/sweep_run.h"
#include "plan/place.h"

namespace raftperf::experiment {

/// What a sweep on a fleet costs, and what keeps it from starting.
struct FleetEstimate {
  std::size_t machines = 0;
  bool is_deployed = false;
  double instance_hours = 0;
  std::map<std::string, std::string> not_built;  ///< System -> remedy.
};

/// Empty if no run uses a fleet. The machines are billed for the whole `duration`.
std::optional<FleetEstimate> estimate_fleet(const std::vector<SweepRun>& runs,
                                            sweep::Timetable::Duration duration,
                                            const run::Place& place);

/// A line for each system to which the client cannot offer one of the planned rates.
std::vector<std::string> client_limits(const std::vector<SweepRun>& runs);

}  // namespace raftperf::experiment
