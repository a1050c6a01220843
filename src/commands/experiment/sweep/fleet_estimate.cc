// SPDX-License-Identifier: Apache-2.0
#include "experiment/sweep/fleet_estimate.h"

#include <fmt/format.h>

#include "analysis/trial.h"
#include "base/numbers.h"
#include "cluster/push.h"
#include "plan/plan_workers.h"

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

std::vector<std::string> client_limits(const std::vector<SweepRun>& runs) {
  std::map<std::string, std::pair<double, double>> lowest;  // The rate and its limit, by system.
  for (const SweepRun& each : runs) {
    const run::Plan& plan = each.session;
    const double rate = plan.load.schedule.highest_rate().per_second();
    if (const auto limit = client_limit_per_s(plan);
        limit && plan.load.mode == load::LoadMode::kOpen && rate > *limit) {
      auto& known = lowest.try_emplace(plan.system, rate, *limit).first->second;
      known = std::min(known, {rate, *limit});
    }
  }
  std::vector<std::string> lines;
  lines.reserve(lowest.size());
  for (const auto& [system, rates] : lowest) {
    lines.push_back(fmt::format(
        "the client can offer {} about {}/s, which is less than the planned {}/s; raise --workers "
        "if it has cores to spare, or use more cores",
        system,
        report::count_text(static_cast<std::uint64_t>(analysis::rounded_rate(rates.second))),
        report::count_text(static_cast<std::uint64_t>(rates.first))));
  }
  return lines;
}

}  // namespace raftperf::experiment
