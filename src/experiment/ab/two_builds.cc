// SPDX-License-Identifier: Apache-2.0
#include "experiment/ab/two_builds.h"

#include <fmt/format.h>

#include <algorithm>

#include "config/server_choice.h"
#include "experiment/sweep/plan_sweep.h"
#include "measure/frozen_nodes.h"
#include "plan/make_plan.h"

namespace raftperf::experiment {

Result<SweepSchedule> plan_two_builds(const TwoBuilds& builds, const Options& flags,
                                      const Place& place) {
  TRY_ASSIGN(const auto system, cluster::find_system(place.root, builds.system));
  if (is_service(system)) {
    return Error{fmt::format(
        "{} describes a running service; to compare builds it needs [start] and no `nodes`",
        builds.system)};
  }
  if (builds.baseline == builds.candidate) {
    return Error{fmt::format("both builds are {}; to see the noise, compare it with a copy",
                             builds.baseline)};
  }
  TRY(cluster::find_own_build(builds.baseline));
  TRY(cluster::find_own_build(builds.candidate));
  Options first = flags;  // So that a mistake is reported as `run` would, without a point's name.
  TRY(first.give("executable", builds.baseline));
  TRY(run::make_plan(first, builds.system, place));
  sweep::Plan plan{.systems = {{.system = system.name,
                                .settings = {{.option = "executable",
                                              .values = {builds.baseline, builds.candidate},
                                              .varies = true}},
                                .description = sweep::is_path(builds.system) ? builds.system : ""}},
                   .repeats = builds.repeats};
  SweepSchedule schedule;
  TRY_ASSIGN(schedule.runs, plan_runs(plan, "ab", flags, place));
  // Pairs need no separate check for drift. Taking turns also cancels a steady trend within them.
  std::erase_if(schedule.runs,
                [&](const SweepRun& each) { return each.planned.point.repeat > builds.repeats; });
  std::ranges::sort(schedule.runs, {}, [&](const SweepRun& each) {
    const sweep::Point& point = each.planned.point;
    return std::pair(point.repeat,
                     (point.values.front().text == builds.baseline) == (point.repeat % 2 == 0));
  });
  schedule.checks_drift = false;
  // Snapshots, compactions and leaks show only after some time under load.
  constexpr std::chrono::seconds kLoadMin{20};
  const run::Plan& session = schedule.runs.front().session;
  const bool has_own_length = flags.given("measure") || session.load.schedule.is_changing() ||
                              session.load.schedule.measure != flags.duration("measure") ||
                              !session.load.workload.mix.empty();
  schedule.pairs = {.baseline = builds.baseline,
                    .load_min = has_own_length ? load::Duration{0} : kLoadMin};
  for (SweepRun& each : schedule.runs) {
    schedule.pairs->lengthen(each.session, each.session.starts_here() ? builds.repeats : 1);
    each.session.stub_program.clear();  // The no-op baseline would be the same for both builds.
  }
  return schedule;
}

}  // namespace raftperf::experiment
