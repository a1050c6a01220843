// SPDX-License-Identifier: Apache-2.0
#include "experiment/sweep/sweep_run.h"

namespace raftperf::experiment {

using Duration = sweep::Timetable::Duration;

SweepRun at_point(const sweep::Point& point, run::Plan session) {
  sweep::PlannedPoint planned{.point = point, .options = session.options};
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
