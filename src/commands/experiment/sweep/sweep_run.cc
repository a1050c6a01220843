// SPDX-License-Identifier: Apache-2.0
#include "experiment/sweep/sweep_run.h"

#include <algorithm>

#include "plan/configuration.h"

namespace raftperf::experiment {

using Duration = sweep::Timetable::Duration;

SweepRun at_point(const sweep::Point& point, run::Plan session) {
  sweep::PlannedPoint planned{.point = point, .conditions = run::expected_conditions(session)};
  if (session.load.mode == load::LoadMode::kOpen) {
    planned.rate_per_s = session.load.schedule.highest_rate().per_second();
  }
  if (session.fleet) {
    planned.fleet_nodes.resize(session.load.driver.nodes.size());
    std::ranges::transform(session.load.driver.nodes, planned.fleet_nodes.begin(),
                           [](const net::Endpoint& node) { return to_string(node); });
  }
  session.options.shrink_to_fit();  // A sweep holds thousands of plans.
  return {.planned = std::move(planned), .session = std::move(session)};
}

Duration expected_time(const std::vector<SweepRun>& runs, const std::vector<std::size_t>& to_do,
                       const sweep::Timetable& timetable) {
  Duration sum{0};
  for (const std::size_t i : to_do) {
    sum += timetable.expected(runs[i].planned.point.system, runs[i].length());
  }
  return sum;
}

}  // namespace raftperf::experiment
