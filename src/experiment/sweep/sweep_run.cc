// SPDX-License-Identifier: Apache-2.0
#include "experiment/sweep/sweep_run.h"

#include <fmt/format.h>

#include "analysis/trial.h"
#include "experiment/series/tail_excess.h"

namespace raftperf::experiment {

using Duration = sweep::Timetable::Duration;

SweepRun at_point(const sweep::Point& point, run::Plan session) {
  session.is_in_experiment = true;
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

Result<analysis::SweepRow> store_row(const sweep::Point& point, const run::SessionResult& result,
                                     sweep::SweepFolder& folder, std::string_view trial,
                                     const analysis::Target& target, std::uint64_t pass) {
  if (!result.trouble.empty()) {
    return Error{fmt::format("{}: {}", point.name(), result.trouble)};
  }
  analysis::SweepRow row = analysis::sweep_row(result.record);
  row.repeat = point.repeat;
  row.direction = point.direction;
  row.folder = point.name();
  row.trial = trial;
  if (!trial.empty()) {
    row.make_fault_a_condition();
  }
  if (target != analysis::Target()) {
    store_target(target, row);
  }
  if (!trial.empty()) {
    row.pass = pass;
    measure_tail(result.folder / "run.hlog", target, row);
    if (const analysis::Trial judged = analysis::judge_trial(row, target);
        judged.outcome != analysis::Trial::Outcome::kInvalid) {
      row.excess = judged.excess;
    }
  }
  TRY(folder.add(row));
  return row;
}

}  // namespace raftperf::experiment
