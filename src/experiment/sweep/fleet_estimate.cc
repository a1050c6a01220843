// SPDX-License-Identifier: Apache-2.0
#include "experiment/sweep/fleet_estimate.h"

#include "cluster/push.h"

namespace raftperf::experiment {

std::optional<FleetEstimate> estimate_fleet(const std::vector<SweepRun>& runs,
                                            sweep::Timetable::Duration duration,
                                            const run::Place& place) {
  FleetEstimate estimate;
  for (const SweepRun& each : runs) {
    const run::Plan& plan = each.session;
    if (!plan.fleet) {
      continue;
    }
    estimate.machines = plan.fleet->machines().size();
    estimate.is_deployed = plan.fleet->topology != cluster::kPlannedTopology;
    if (const auto found = cluster::find_for_fleet(*plan.servers, place.build); !found.built) {
      estimate.not_built[plan.system] = found.remedy;
    }
  }
  using Hours = std::chrono::duration<double, std::chrono::hours::period>;
  estimate.instance_hours = static_cast<double>(estimate.machines) * Hours(duration).count();
  return estimate.machines > 0 ? std::optional(estimate) : std::nullopt;
}

}  // namespace raftperf::experiment
