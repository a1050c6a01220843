// SPDX-License-Identifier: Apache-2.0
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <set>

#include "analysis/comparison.h"
#include "analysis/findings.h"
#include "analysis/rising_rounds.h"
#include "analysis/searched_answer.h"
#include "analysis/speed_drift.h"
#include "analysis/system_pairs.h"
#include "analysis/trial.h"
#include "base/escape.h"
#include "conclude/statements.h"
#include "record/deployments.h"
#include "record/options.h"

namespace raftperf::analysis {
namespace {

using Limit = SystemAnswer::Limit;

/// Whether more than half of the runs are in doubt, and why.
std::string caveat_of(const Point& point) {
  if (!point.judged) {
    return "not judged";
  }
  return 2 * point.suspect > point.runs ? fmt::format("SUSPECT: {}", fmt::join(point.doubts, ", "))
                                        : "";
}

/// The numbers for a system that meets the target nowhere: those of the rate that it missed first,
/// or of the highest that was carried if the target says more about the machine.
const Point& shown_of(const std::vector<Point>& points, Limit limit) {
  if (limit == Limit::kSystem) {
    return points.front();
  }
  const auto carried = std::find_if(points.rbegin(), points.rend(),
                                    [](const Point& point) { return point.overload().empty(); });
  return carried == points.rend() ? points.front() : *carried;
}

/// Overload is the system's own; latency may be the machine's.
Limit limit_of(const Point& missed, const Target& target) {
  return missed.overload().empty() && !missed.floor.beyond(target).empty() ? Limit::kMachine
                                                                           : Limit::kSystem;
}

/// The last of the commonest bottlenecks at the rates that show the limit. A continuous run counts
/// with its operations that missed the target.
void take_bottleneck(const std::vector<const SweepRow*>& rows, const Target& target,
                     SystemAnswer& system) {
  // Unless other programs hid it, a search has said whether the CPUs were the limit.
  const auto agrees = [&](const SweepRow& row) {
    return !system.capacity ||
           (judge_trial(row, target).outcome == Trial::Outcome::kFailed &&
            (system.capacity->bound == Bound::kInterference ||
             saturates_shared_cores(row) == (system.capacity->bound == Bound::kCores)));
  };
  const std::set<double> rates =
      system.capacity ? system.capacity->limiting_per_s : std::set{system.missed_per_s.value_or(0)};
  std::map<std::string, double> counts;
  for (const SweepRow* row : rows) {
    if (!rates.contains(row->offered_per_s.value_or(-1)) || !agrees(*row)) {
      continue;
    }
    const double count = counts[row->bottleneck_code] +=
        row->trial == to_string(Purpose::kSteady)
            ? judge_trial(*row, target).excess * row->measure_s.value_or(0)
            : 1;
    if (count >= counts[system.bottleneck_code]) {
      system.bottleneck = row->bottleneck;
      system.bottleneck_code = row->bottleneck_code;
    }
  }
}

/// The admission limit is among the settings only in runs that reached it, so it counts if it did
/// in those that give a figure.
std::string deciding_settings(const std::vector<const SweepRow*>& rows,
                              const SystemAnswer& system) {
  const bool has_rate = !system.capacity || !system.capacity->is_throughput_only();
  std::string most;
  for (const SweepRow* row : rows) {
    const bool gives_figure =
        is_closed_peak(*row) || (has_rate && row->offered_per_s &&
                                 row->offered_per_s <= system.missed_per_s.value_or(HUGE_VAL));
    if (gives_figure && row->deciding_settings.size() > most.size()) {
      most = row->deciding_settings;
    }
  }
  return most;
}

/// A limit that the user gave is unchecked for a system of which no run timed that part, or none at
/// the rate that would be its answer.
void add_unchecked_limits(const std::vector<SweepRow>& rows, Answer& answer) {
  std::map<std::string, Tail> timed;
  for (const SweepRow& row : rows) {
    if (row.rig == RigStatus::kInvalid) {
      continue;
    }
    record::PartLatencies& any = timed[row.system].p99_of_ns;
    std::ranges::transform(row.p99_of, any, any.begin(),
                           [](const auto& a, const auto& b) { return a ? a : b; });
  }
  for (const SystemAnswer& system : answer.systems) {
    if (system.limit == Limit::kNotMeasured && system.at.runs > 0) {
      timed[system.conditions.system] = system.at.tail();
    }
  }
  for (const auto& [system, tail] : timed) {
    if (const auto parts = tail.unmeasured(answer.target); !parts.empty()) {
      answer.statements.push_back(conclude::statement(
          "target_unchecked", fmt::format("The target was not checked for {}: {}",
                                          printable_text(system), untimed_text(parts))));
    }
  }
}

SystemAnswer answer_of(const Series& series, const Target& target) {
  SystemAnswer system{.label = series.label, .conditions = series.conditions};
  const std::vector<Point>& points = series.points;
  std::size_t above = points.size();
  while (above > 0 && !points[above - 1].failures(target).empty()) {
    --above;
  }
  if (above < points.size()) {
    system.missed_per_s = points[above].offered_per_s;
    system.missed = points[above].failures(target);
    system.limit = limit_of(points[above], target);
  }
  system.at = above > 0 ? points[above - 1] : shown_of(points, system.limit);
  system.doubt = caveat_of(system.at);
  if (above > 0) {
    system.rate_per_s = system.at.offered_per_s;
  }
  for (std::size_t i = 0; i < above; ++i) {
    if (!points[i].failures(target).empty()) {
      system.missed_below_per_s.push_back(points[i].offered_per_s);
    }
  }
  const std::vector<std::string_view> unmeasured = system.at.tail().unmeasured(target);
  if ((!system.at.tail().answers(target) || (above > 0 && !unmeasured.empty())) &&
      system.at.overload().empty()) {
    system.rate_per_s.reset();
    system.limit = Limit::kNotMeasured;
    system.doubt = unmeasured.empty() ? "its runs do not have the percentile of the target"
                                      : untimed_text(unmeasured);
  }
  // An operation costs less the more of them there are: each wake-up serves several.
  for (const Point& point : points) {
    if (point.leader_cpu_us.value_or(0) > 0 && point.overload().empty()) {
      system.core_per_s = std::max(system.core_per_s.value_or(0), 1e6 / *point.leader_cpu_us);
    }
  }
  return system;
}

/// What differs between systems that were measured; not known is no difference.
std::vector<std::string> unlike_of(const std::vector<SystemAnswer>& systems) {
  std::set<std::string> payloads;
  std::set<std::string> classes;
  std::set<std::string> machines;
  std::set<std::string> workloads;
  std::set<std::string> round_trips;
  std::set<std::string> sync_times;
  for (const SystemAnswer& system : systems) {
    // Requests of one payload differ in length by their protocols' headers.
    if (system.row.payload_bytes) {
      payloads.insert(fmt::format("{} B", *system.row.payload_bytes));
    } else if (system.row.request_bytes) {
      payloads.insert(fmt::format("its own, {} B", *system.row.request_bytes));
    }
    classes.insert(system.conditions.durability);
    machines.insert(system.conditions.machine);
    workloads.insert(workload_of(system.conditions));
    round_trips.insert(rtt_of(system.conditions));
    sync_times.insert(sync_time_of(system.conditions));
  }
  classes.erase("");
  machines.erase("");
  std::vector<std::string> unlike;
  for (const auto& [what, values] :
       {std::pair("payload", &payloads), std::pair("durability", &classes),
        std::pair("machine", &machines), std::pair("workload", &workloads),
        std::pair("rtt", &round_trips), std::pair("sync_time", &sync_times)}) {
    if (values->size() > 1) {
      unlike.emplace_back(what);
    }
  }
  return unlike;
}

/// The value of that option, or else of the deployment; "none" without either.
std::string emulated(const Conditions& conditions, const std::string& key,
                     std::string_view record::Deployment::*member) {
  const Asked asked = asked_of(SweepRow{conditions});
  const std::string own = value_of(asked, key);
  const std::string_view named = record::deployment_named(value_of(asked, "deployment")).*member;
  return !own.empty() ? own : std::string(named.empty() ? "none" : named);
}

/// Chooses the row that describes the system, and notes whether it changed at its sustained rate.
void take_set_up(const std::vector<const SweepRow*>& own, SystemAnswer& system) {
  const auto held = system.capacity ? system.capacity->held : std::nullopt;
  const auto sustained = held ? held->rate_per_s : system.rate_per_s;
  // The last of those that say most: a row from another table may lack the set-up.
  system.row = **std::ranges::max_element(own.rbegin(), own.rend(), {}, [](const SweepRow* row) {
    return std::pair(row->request_bytes.has_value(), !row->protocol.empty());
  });
  for (const SweepRow* row : own) {
    const bool is_at_rate =
        row->offered_per_s && row->offered_per_s == sustained && row->load == LoadStatus::kCarried;
    system.changed = system.changed || (is_at_rate && row->findings.has("changed"));
  }
  system.row.deciding_settings = deciding_settings(own, system);
}

}  // namespace

std::string workload_of(const Conditions& conditions) {
  std::string text;
  for (const auto& [key, value] : asked_of(SweepRow{conditions})) {
    const record::OptionSpec* spec = record::find_option(key);
    if (spec != nullptr && spec->workload && value != spec->standard) {
      text += fmt::format("{}{}={}", text.empty() ? "" : " ", key, value);
    }
  }
  return text.empty() ? "default" : text;
}

std::string rtt_of(const Conditions& conditions) {
  return emulated(conditions, "rtt", &record::Deployment::rtt);
}

std::string sync_time_of(const Conditions& conditions) {
  return emulated(conditions, "sync_time", &record::Deployment::sync_time);
}

std::vector<std::string> violations_in(const std::vector<SweepRow>& rows) {
  std::vector<std::string> violations;
  for (const SweepRow& row : rows) {
    if (row.is_violation()) {
      violations.push_back(row.system + (row.folder.empty() ? "" : " in run " + row.folder) +
                           (row.safety_detail.empty() ? "" : ": " + row.safety_detail));
    }
  }
  return violations;
}

void Answer::add_unmeasured(const std::string& system, const std::string& why) {
  if (std::none_of(systems.begin(), systems.end(), [&system](const SystemAnswer& each) {
        return each.conditions.system == system;
      })) {
    systems.push_back({.label = system,
                       .conditions = {.system = system},
                       .limit = Limit::kNotMeasured,
                       .at = {},
                       .doubt = why});
  }
}

Answer answer(const std::vector<SweepRow>& all_rows, const Target& target) {
  const RisingRounds rising = rising_rounds(all_rows);
  Answer answer{.target = target, .slice_check = check_slices(all_rows)};
  answer.rising_rounds = answer.slice_check.overrules ? 0 : rising.last;
  const std::vector<SweepRow> rows = deciding_rows(all_rows);
  std::map<Conditions, std::vector<const SweepRow*>> by_conditions;
  std::vector<const SweepRow*> peaks;
  std::set<std::string> unsettled;
  for (const SweepRow& row : rows) {
    (is_closed_peak(row) ? peaks : by_conditions[row.conditions()]).push_back(&row);
    if (row.auto_warmup == "unsettled") {
      unsettled.insert(row.system);
    }
    answer.has_reads = answer.has_reads || row.reads_scheduled > 0U;
    if (row.measurement_version) {
      answer.measurement_versions.insert(*row.measurement_version);
    }
  }
  answer.violations = violations_in(rows);
  answer.statements = conclude::statements_of(rows);
  answer.common_per_s = common_rate(rows);
  for (const Series& series : analyze(rows).series) {
    SystemAnswer system = answer_of(series, target);
    auto& own = by_conditions[series.conditions];
    std::ranges::copy_if(peaks, std::back_inserter(own),
                         [&](const SweepRow* row) { return belongs_to(*row, series.conditions); });
    take_search(own, answer, system);
    system.drift = speed_drift(all_rows, series.conditions.system);
    if (rising.still_rising.contains(series.conditions.system) && !answer.slice_check.overrules) {
      system.is_compiling = true;
      system.throughput_doubt = "SUSPECT: it was still rising in the last rounds";
    }
    system.failed_runs =
        static_cast<std::size_t>(std::ranges::count_if(rows, [&](const SweepRow& row) {
          return !row.trial.empty() && row.system == series.conditions.system && row.is_alarming();
        }));
    system.unsettled = unsettled.contains(series.conditions.system);
    if (system.unsettled) {
      system.add_doubt("warmup_unsettled");
    }
    for (const std::string& code : system.doubts.all()) {
      answer.statements.push_back(conclude::statement(code));
    }
    take_set_up(own, system);
    take_bottleneck(own, target, system);
    answer.systems.push_back(std::move(system));
  }
  std::stable_sort(answer.systems.begin(), answer.systems.end(),
                   [](const SystemAnswer& a, const SystemAnswer& b) {
                     return a.rate_per_s.value_or(0) > b.rate_per_s.value_or(0);
                   });
  // Advice names no system, so it would be ambiguous in a comparison.
  if (answer.systems.size() == 1 && !answer.systems.front().varies_by.empty()) {
    answer.statements.push_back(conclude::statement(answer.systems.front().varies_by));
  }
  answer.unlike = unlike_of(answer.systems);
  compare_systems(rows, answer);
  add_unchecked_limits(rows, answer);
  // Systems that offered rates, and of which no run can be used.
  for (const SweepRow& row : rows) {
    if (row.offered_per_s && row.fault.empty() && disturbance(row) == kInvalidRig) {
      answer.add_unmeasured(row.system,
                            fmt::format("{}: {}", kInvalidRig, fmt::join(reasons_of(row), ", ")));
    }
  }
  return answer;
}

}  // namespace raftperf::analysis
