// SPDX-License-Identifier: Apache-2.0
#include "experiment/ab/two_builds.h"

#include <algorithm>

#include "config/server_choice.h"
#include "experiment/sweep/plan_sweep.h"
#include "plan/make_plan.h"
#include "plan/plan_load.h"

namespace raftperf::experiment {

namespace {

/// Adds what the user gave for both sides to the value of each.
TwoBuilds with_common_settings(TwoBuilds builds, const Options& flags) {
  const std::string common = builds.option == "executable" ? "" : flags.text(builds.option);
  for (std::string* own : {&builds.baseline, &builds.candidate}) {
    const char* separator = common.empty() || own->empty() ? ""
                            : builds.option == "set"       ? ","
                                                           : " ";
    *own = common + separator + *own;
  }
  return builds;
}

/// The name that `analysis::ab_side` gives the rows of this run.
std::string side_of(const SweepRun& run, const std::string& option) {
  const std::string key = record::option_key(option);
  const std::string& value =
      std::ranges::find(run.session.options, key, &record::OptionRecord::name)->value;
  return option == "executable" ? run.planned.point.values.front().text : key + "=" + value;
}

}  // namespace

Result<void> take_settings(const std::vector<std::string>& between, TwoBuilds& builds) {
  for (const std::string option : {"set", "server-flags"}) {
    const auto is_of_option = [&option](const std::string& side) {
      return side.starts_with(option + "=") || side.starts_with(record::option_key(option) + "=");
    };
    if (between.size() == 2 && std::ranges::all_of(between, is_of_option)) {
      builds.option = option;
      builds.baseline = between.front().substr(option.size() + 1);
      builds.candidate = between.back().substr(option.size() + 1);
      return {};
    }
  }
  return Error::invalid("--between takes two values of set, or two of server_flags")
      .advise("example: --between server_flags= server_flags=--max-txn-ops=256");
}

Result<SweepSchedule> plan_two_builds(const TwoBuilds& given, const Options& given_flags,
                                      const Place& place) {
  const TwoBuilds builds = with_common_settings(given, given_flags);
  Options flags = given_flags;
  flags.reset(builds.option);
  run::warm_up_a_jvm(flags, builds.system, place);
  TRY_ASSIGN(const auto system, cluster::find_system(place.root, builds.system));
  if (is_service(system)) {
    return Error::invalid("{} describes a running service", builds.system)
        .advise("to compare builds it needs [start] and no `nodes`");
  }
  if (builds.baseline == builds.candidate) {
    return Error::invalid("both builds are {}", builds.baseline)
        .advise("to see the noise, compare it with a copy");
  }
  if (builds.option == "executable") {
    TRY(cluster::find_own_build(builds.baseline));
    TRY(cluster::find_own_build(builds.candidate));
  }
  Options first = flags;  // So that a mistake is reported as `run` would, without a point's name.
  TRY(first.give(builds.option, builds.baseline));
  TRY(run::make_plan(first, builds.system, place));
  sweep::Plan plan{.systems = {{.system = system.name,
                                .settings = {{.option = builds.option,
                                              .values = {builds.baseline, builds.candidate},
                                              .varies = true}},
                                .description = sweep::is_path(builds.system) ? builds.system : ""}},
                   .repeats = builds.repeats};
  SweepSchedule schedule;
  TRY_ASSIGN(schedule.runs, plan_runs(plan, "ab", flags, place));
  // Pairs need no separate check for drift. Alternating their order also cancels a steady trend
  // within them.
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
  schedule.pairs = {.baseline = side_of(schedule.runs.at(0), builds.option),
                    .candidate = side_of(schedule.runs.at(1), builds.option),
                    .load_min = has_own_length ? load::Duration{0} : kLoadMin};
  for (SweepRun& each : schedule.runs) {
    schedule.pairs->lengthen(each.session, each.session.starts_here() ? builds.repeats : 1);
    each.session.stub_program.clear();  // The no-op baseline would be the same for both builds.
  }
  return schedule;
}

}  // namespace raftperf::experiment
