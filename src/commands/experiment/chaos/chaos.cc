// SPDX-License-Identifier: Apache-2.0
#include "experiment/chaos/chaos.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>

#include "base/check.h"
#include "base/collections.h"
#include "base/units.h"
#include "kubernetes/plan/plan_model.h"
#include "plan/make_plan.h"
#include "plan/plan_faults.h"
#include "plan/plan_preset.h"

namespace raftperf::experiment {
namespace {

constexpr std::chrono::seconds kTimePerRolledNode{2};  // More would fit only one round.
constexpr std::chrono::seconds kTimePerRolledJvm{8};
constexpr std::uint32_t kClientsMax = 1000;  // `bench` uses as many for the throughput.

/// The options of one of the system's runs.
Result<Options> options_with(const std::string& fault, const sweep::SystemPlan& system,
                             Options options) {
  for (const sweep::Setting& setting : system.settings) {
    TRY(options.set(setting.option, setting.option == "fault" ? fault : setting.values.front()));
  }
  return options;
}

Result<run::Plan> try_plan(const std::string& fault, const sweep::SystemPlan& system,
                           const Options& flags, const Place& place) {
  TRY_ASSIGN(Options options, options_with(fault, system, flags));
  return run::make_plan(options, system.argument(), place);
}

/// Null if the plan has no faults for the system.
std::vector<std::string>* faults_of(sweep::SystemPlan& system) {
  const auto found = std::ranges::find(system.settings, "fault", &sweep::Setting::option);
  return found == system.settings.end() ? nullptr : &found->values;
}

/// Adds the check of the consistency that the profile declares, or says why it cannot be done.
Result<void> add_check(sweep::SystemPlan& system, const Options& flags, const Place& place) {
  const std::string fault = faults_of(system)->front();
  TRY_ASSIGN(const run::Plan plain, try_plan(fault, system, flags, place));
  const auto& profile = plain.servers.value().profiles.at(plain.profile);
  if (!profile.has_reads) {
    return Error::invalid("profile {} has no reads", plain.profile);
  }
  sweep::SystemPlan checked = system;
  checked.settings.push_back({.option = "check", .values = {profile.consistency}});
  TRY(try_plan(fault, checked, flags, place));
  system = std::move(checked);
  return {};
}

/// Keeps the faults that can be planned, and adds the history check if it can.
Result<void> keep_supported(sweep::SystemPlan& system, const Options& flags, const Place& place,
                            std::vector<Omission>& left_out) {
  const std::size_t first_omission = left_out.size();
  std::vector<std::string> supported;
  for (const std::string& fault : *faults_of(system)) {
    if (const auto planned = try_plan(fault, system, flags, place)) {
      supported.push_back(fault);
    } else {
      left_out.push_back({.system = system.system, .what = fault, .reason = planned.error()});
    }
  }
  if (supported.empty()) {
    return Error::invalid("{}: {}", system.system, left_out[first_omission].reason);
  }
  *faults_of(system) = supported;
  if (!flags.given("check")) {
    if (const auto added = add_check(system, flags, place); !added) {
      left_out.push_back(
          {.system = system.system, .what = "linearizability check", .reason = added.error()});
    }
  }
  return {};
}

/// Gives the faults that visit every node in turn the time for that.
Result<void> lengthen_rolling_runs(std::vector<SweepRun>& runs, sweep::Plan written,
                                   const std::string& file, const Options& flags,
                                   const Place& place) {
  const auto rolls = [](const SweepRun& each) {
    return contains(each.session.faults.schedule, fault::Target::kEach, &fault::Fault::target);
  };
  const bool has_jvm = std::ranges::any_of(runs, [](const SweepRun& each) {
    return each.session.servers && runs_on_jvm(*each.session.servers);
  });
  std::map<std::string, std::vector<SweepRun>> by_window;
  for (std::size_t i = 0; i < runs.size(); ++i) {
    if (!rolls(runs[i])) {
      continue;
    }
    const run::Plan& session = runs[i].session;
    const load::Duration window =
        session.load.schedule.measure +
        session.nodes() * (has_jvm ? kTimePerRolledJvm : kTimePerRolledNode);
    const std::string measure = fmt::format("{}s", window / std::chrono::seconds(1));
    if (!by_window.contains(measure)) {
      sweep::override_option(written, "measure", measure);
      TRY_ASSIGN(by_window[measure], plan_runs(written, file, flags, place));
    }
    CHECK_EQ(by_window[measure].size(), runs.size());  // The same points, in the same order.
    runs[i] = std::move(by_window[measure][i]);
  }
  return {};
}

/// Gives every system the longest window of any, so that all have the same time to recover.
Result<void> share_window(sweep::Plan& written, const Options& flags, const Place& place) {
  load::Duration longest{0};
  for (sweep::SystemPlan& system : written.systems) {
    TRY_ASSIGN(const run::Plan plan, try_plan(faults_of(system)->front(), system, flags, place));
    longest = std::max(longest, plan.load.schedule.measure);
  }
  sweep::override_option(written, "measure", format_duration(longest));
  return {};
}

/// Keeps as many whole rounds of each system's faults as fit into its time, and at least one.
void fit_into_time(SweepSchedule& plan, std::uint64_t repeats) {
  std::map<std::string, load::Duration> round_time;
  for (const SweepRun& each : plan.runs) {
    if (const sweep::Point& point = each.planned.point; point.repeat == 1) {
      round_time[point.system] += sweep::Timetable().expected(point.system, each.length());
    }
  }
  std::erase_if(plan.runs, [&](const SweepRun& each) {
    const sweep::Point& point = each.planned.point;
    const auto rounds =
        static_cast<std::uint64_t>(plan.time_per_system / round_time.at(point.system));
    return point.repeat > std::clamp<std::uint64_t>(rounds, 1, repeats);
  });
  for (SweepRun& each : plan.runs) {
    each.session.stub_program
        .clear();  // The no-op baseline takes 3 s and says nothing about an outage.
  }
}

/// A JVM has its throughput only in its steady state.
void warm_up_a_jvm(const run::Plan& plan, const Options& flags, sweep::SystemPlan& system) {
  if (plan.servers && runs_on_jvm(*plan.servers) && !flags.given("warmup")) {
    override_option(system, "warmup", "auto");
  }
}

Result<void> set_rate(double per_s, sweep::SystemPlan& system, const Options& flags,
                      const Place& place) {
  override_option(system, "rate", fmt::format("{:.0f}", per_s));
  TRY_ASSIGN(const run::Plan plan, try_plan(faults_of(system)->front(), system, flags, place));
  warm_up_a_jvm(plan, flags, system);
  return {};
}

/// The plan of the file, with the faults and the check that each system supports.
Result<sweep::Plan> read_supported(const std::string& file, const std::vector<std::string>& systems,
                                   const Options& flags, const Place& place,
                                   std::vector<Omission>& left_out) {
  TRY_ASSIGN(sweep::Plan written, read_sweep(file, systems, flags, place));
  for (sweep::SystemPlan& system : written.systems) {
    if (faults_of(system) == nullptr) {
      return Error::invalid("{}: missing key `fault` (example: fault = [\"kill-leader@2s\"])",
                            file);
    }
    if (run::is_kubernetes(flags) && run::workload_argument(flags)) {  // It has a rate of its own.
      std::erase_if(system.settings, [](const sweep::Setting& setting) {
        return setting.line != 0 && (setting.option == "rate" || setting.option == "burst");
      });
    }
    for (const std::string& fault : *faults_of(system)) {
      TRY_ASSIGN(const Options options, options_with(fault, system, flags));
      run::reserve_namespaces(options);  // Before any plan: a driver may start threads.
    }
  }
  for (sweep::SystemPlan& system : written.systems) {
    TRY(keep_supported(system, flags, place, left_out));
  }
  return written;
}

}  // namespace

Result<SweepSchedule> plan_throughputs(const std::vector<std::string>& systems,
                                       const Options& flags, const Place& place,
                                       const std::string& name) {
  const std::string file = place.root / "sweep" / (name + ".toml");
  SweepSchedule schedule{.checks_drift = false};
  TRY_ASSIGN(sweep::Plan written, read_supported(file, systems, flags, place, schedule.left_out));
  Options closed = flags;
  for (sweep::SystemPlan& system : written.systems) {
    TRY_ASSIGN(const run::Plan plan, try_plan(faults_of(system)->front(), system, flags, place));
    if (plan.objects.model) {
      return Error::invalid("--rate: the kubernetes workload has a rate of its own")
          .advise("give a number of nodes");
    }
    for (const char* option :
         {"fault", "check", "mode", "rate", "burst", "arrival", "max-inflight"}) {
      closed.reset(option);
      std::erase_if(system.settings, [option](const auto& each) { return each.option == option; });
    }
    override_option(system, "mode", "closed");
    override_option(system, "threads",
                    std::to_string(std::min(plan.load.outstanding, kClientsMax)));
    if (plan.load.check == run::HistoryCheck::kWrites) {  // It may change the profile and the keys.
      override_option(system, "profile", plan.profile);
      override_option(system, "check", plan.load.has_key_per_write() ? "writes" : "off");
    } else if (plan.load.check != run::HistoryCheck::kOff && !flags.given("workload")) {
      override_option(system, "reads", fmt::format("{}%", plan.load.workload.read_percent));
    }
    warm_up_a_jvm(plan, flags, system);
  }
  TRY_ASSIGN(schedule.runs, plan_runs(written, file, closed, place));
  std::erase_if(schedule.runs, [](const SweepRun& each) { return each.planned.point.repeat > 1; });
  return schedule;
}

Result<RateOfSystem> rates_at(double share, const SweepSchedule& throughputs,
                              const std::vector<analysis::SweepRow>& rows) {
  RateOfSystem rates;
  for (const SweepRun& each : throughputs.runs) {
    const sweep::Point& point = each.planned.point;
    const auto row = std::ranges::find(rows, point.name(), &analysis::SweepRow::folder);
    if (row == rows.end() || row->rig == RigStatus::kInvalid || !row->failure.empty() ||
        row->achieved_per_s.value_or(0) <= 0) {
      return Error::invalid("The throughput of {} is not known", point.system);
    }
    const double per_s = std::max(1.0, share * *row->achieved_per_s);
    const double unit = std::pow(10, std::max(0.0, std::floor(std::log10(per_s)) - 2));
    rates[point.system] = std::round(per_s / unit) * unit;
  }
  return rates;
}

Result<SweepSchedule> plan_chaos(const std::vector<std::string>& systems, const Options& flags,
                                 const Place& place, const std::string& name,
                                 const RateOfSystem& rates) {
  const std::string file = place.root / "sweep" / (name + ".toml");
  SweepSchedule plan;
  TRY_ASSIGN(sweep::Plan written, read_supported(file, systems, flags, place, plan.left_out));
  for (sweep::SystemPlan& system : written.systems) {
    if (rates.contains(system.system)) {
      TRY(set_rate(rates.at(system.system), system, flags, place));
    }
  }
  TRY(written.systems.size() > 1 ? share_window(written, flags, place) : Result<void>());
  TRY_ASSIGN(plan.runs, plan_runs(written, file, flags, place));
  if (flags.source("measure") != "flag") {
    TRY(lengthen_rolling_runs(plan.runs, written, file, flags, place));
  }
  if (flags.source("fault") != "flag" && flags.source("measure") != "flag" &&
      flags.source("warmup") != "flag") {
    plan.time_per_system = kChaosTimePerSystem;
    fit_into_time(plan, written.repeats);
  }
  if (!rates.empty()) {  // Nothing would read the last run, which checks for drift.
    std::erase_if(plan.runs, [&](const SweepRun& each) {
      return each.planned.point.repeat > written.repeats;
    });
  }
  return plan;
}

}  // namespace raftperf::experiment
