// SPDX-License-Identifier: Apache-2.0
//
// Runs in which something changed. The load: which part of it was the first that a cluster did not
// carry? Or a node failed: how long was the cluster gone for its clients, and what did it lose?
#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <iterator>
#include <map>
#include <tuple>

#include "analysis/comparison.h"
#include "report/numbers.h"
#include "report/report.h"

namespace raftperf::report {
namespace {

using record::RunRecord;
using record::StepRecord;

/// A rate of a ramp has more decimals than anybody wants to read.
std::string rough_text(double per_second) {
  return offered_text(per_second < 10 ? per_second : std::round(per_second));
}

bool is_slow(const StepRecord& step, const analysis::Target& target) {
  return !analysis::tail_of(step).beyond(target).empty();
}

bool is_invalid(const StepRecord& step) {
  return step.rig && step.rig->status == RigStatus::kInvalid;
}

Cell verdict_cell(const StepRecord& step, const analysis::Target& target) {
  if (is_invalid(step)) {
    return {"INVALID", Tone::kBad};
  }
  const std::string doubt = step.rig && step.rig->status == RigStatus::kSuspect ? ", SUSPECT" : "";
  if (step.load.status == LoadStatus::kOverloaded) {
    return {"failed" + doubt, Tone::kBad};
  }
  return is_slow(step, target)
             ? Cell("slow" + doubt, Tone::kDoubt)
             : Cell("carried" + doubt, doubt.empty() ? Tone::kGood : Tone::kDoubt);
}

/// "at 10,000/s", or "between 9,000/s and 10,900/s"
std::string place_of(const StepRecord& step) {
  return step.from_per_s == step.to_per_s
             ? "at " + rough_text(step.from_per_s)
             : fmt::format("between {} and {}", rough_text(step.from_per_s),
                           rough_text(step.to_per_s));
}

std::string latencies(const StepRecord& step) {
  return step.response.count == 0
             ? "nothing was answered"
             : fmt::format("p50 {}, p99 {}", latency_text(step.response.at(load::kP50)),
                           latency_text(step.response.at(load::kP99)));
}

}  // namespace

std::string changing_load_text(const RunRecord& record) {
  if (record.steps.empty()) {
    return "";
  }
  const auto [lowest, highest] = std::minmax_element(
      record.steps.begin(), record.steps.end(), [](const StepRecord& a, const StepRecord& b) {
        return a.from_per_s + a.to_per_s < b.from_per_s + b.to_per_s;
      });
  if (record.option("rate").empty()) {
    return "a recording of up to " + rough_text(highest->highest_per_s());
  }
  return fmt::format("{} to {}", rough_text(std::min(lowest->from_per_s, lowest->to_per_s)),
                     rough_text(highest->highest_per_s()));
}

std::string steps_sentence(const RunRecord& record, const analysis::Target& target) {
  const auto& steps = record.steps;
  auto missed = std::find_if(steps.begin(), steps.end(), [&](const StepRecord& step) {
    return !is_invalid(step) &&
           (step.load.status == LoadStatus::kOverloaded || is_slow(step, target));
  });
  double carried = 0;
  for (auto step = steps.begin(); step != missed; ++step) {
    carried = std::max(carried, is_invalid(*step) ? 0 : step->highest_per_s());
  }
  if (missed == steps.end()) {
    missed = std::find_if(steps.begin(), steps.end(), is_invalid);
  }
  if (missed == steps.end()) {
    return fmt::format("{} carried {}, all the time within the target of {}", record.system,
                       changing_load_text(record), target_text(target));
  }
  const std::string before =
      carried > 0 ? fmt::format("{} carried {} and", record.system, rough_text(carried))
                  : record.system;
  if (is_invalid(*missed)) {
    return fmt::format("{} could not be measured {}", before, place_of(*missed));
  }
  if (missed->load.status != LoadStatus::kOverloaded) {
    // The server that does nothing had the highest rate, and says nothing about a lower one.
    const auto highest =
        std::max_element(steps.begin(), steps.end(), [](const StepRecord& a, const StepRecord& b) {
          return a.highest_per_s() < b.highest_per_s();
        });
    const StepRecord floor{.response = record.floor.response.value_or(record::LatencyRecord())};
    const bool is_machine =
        missed->highest_per_s() == highest->highest_per_s() && is_slow(floor, target);
    return fmt::format("{} was slower than the target of {} {}: {}{}", before, target_text(target),
                       place_of(*missed), latencies(*missed),
                       is_machine ? ", and so was a server that does nothing" : "");
  }
  const double failed = failed_share(missed->books);
  return fmt::format("{} failed {}: {} were answered{}; {}", before, place_of(*missed),
                     rough_text(missed->achieved_per_s),
                     failed > 0 ? fmt::format(" and {} failed", percent_text(failed)) : "",
                     latencies(*missed));
}

Table steps_table(const RunRecord& record, const analysis::Target& target) {
  Table table{.columns = {{"from"},
                          {"offered"},
                          {"answered"},
                          {"failed"},
                          {"p50 ms"},
                          {"p99 ms"},
                          {"", Align::kText}}};
  for (const StepRecord& step : record.steps) {
    const double failed = failed_share(step.books);
    const bool is_thin = std::find(step.response.thin.begin(), step.response.thin.end(), "p99") !=
                         step.response.thin.end();
    table.rows.push_back(
        {number_text(step.at_s) + " s",
         step.from_per_s == step.to_per_s
             ? rough_text(step.from_per_s)
             : fmt::format("{} to {}", rough_text(step.from_per_s), rough_text(step.to_per_s)),
         rough_text(step.achieved_per_s), failed > 0 ? percent_text(failed) : "none",
         millis_text(step.response.at(load::kP50)),
         millis_text(step.response.at(load::kP99)) + (is_thin ? "*" : ""),
         verdict_cell(step, target)});
  }
  return table;
}

Section steps_section(const Subject& subject) {
  Section section{.title = "Loads that changed", .id = "steps"};
  for (const RunInput& run : subject.inputs.runs) {
    if (run.record.steps.empty() || run.record.load.status == LoadStatus::kFaulted) {
      continue;
    }
    section.add(Paragraph(run.record.rig.status == RigStatus::kInvalid
                              ? fmt::format("{}: the measurement is INVALID.", run.record.system)
                              : steps_sentence(run.record, subject.answer.target) + "."));
    section.add(steps_table(run.record, subject.answer.target));
  }
  return section;
}

namespace {

using analysis::SweepRow;
using Rows = std::vector<const SweepRow*>;

/// One fault done to one system under one load, as often as it was repeated.
std::vector<Rows> repeats_of(const std::vector<SweepRow>& rows) {
  std::map<std::tuple<std::string, std::string, analysis::Asked, analysis::Conditions>, Rows>
      groups;
  for (const SweepRow& row : rows) {
    if (!row.fault.empty()) {
      groups[{row.system, row.fault, analysis::asked_of(row), row.conditions()}].push_back(&row);
    }
  }
  std::vector<Rows> repeats;
  repeats.reserve(groups.size());
  for (auto& [key, group] : groups) {
    repeats.push_back(std::move(group));
  }
  return repeats;
}

/// Whether the fault that was planned happened. Else the run says nothing about it.
bool is_trial(const SweepRow* row) { return row->load == LoadStatus::kFaulted; }

/// "3", or "2 (1 without the fault)".
Cell count_cell(const Rows& trials, const Rows& repeats) {
  const std::size_t missed = repeats.size() - trials.size();
  return missed == 0
             ? Cell(std::to_string(trials.size()))
             : Cell(fmt::format("{} ({} without the fault)", trials.size(), missed), Tone::kBad);
}

/// "1.62 s (1.60 to 1.81)" of the runs that the load generator can vouch for.
std::string outage_text(const Rows& repeats) {
  std::vector<double> outages;
  for (const SweepRow* row : repeats) {
    if (row->rig != RigStatus::kInvalid) {
      outages.push_back(row->outage_s.value_or(0));
    }
  }
  if (outages.empty()) {
    return "-";
  }
  const auto [least, most] = std::minmax_element(outages.begin(), outages.end());
  if (*most == 0) {
    return "none";
  }
  const std::string median = fmt::format("{:.2f} s", analysis::median(outages));
  return outages.size() == 1 ? median : fmt::format("{} ({:.2f} to {:.2f})", median, *least, *most);
}

std::uint64_t sum(const Rows& repeats, std::optional<std::uint64_t> SweepRow::*count) {
  std::uint64_t total = 0;
  for (const SweepRow* row : repeats) {
    total += (row->*count).value_or(0);
  }
  return total;
}

/// Acknowledged operations that are not there. Unless every run was verified, no zero.
Cell missing_cell(const Rows& repeats) {
  const std::uint64_t missing = sum(repeats, &SweepRow::missing);
  const bool verified =
      !repeats.empty() && std::all_of(repeats.begin(), repeats.end(),
                                      [](const SweepRow* row) { return row->missing.has_value(); });
  if (missing > 0) {
    return {count_text(missing), Tone::kBad};
  }
  // Writes of unknown outcome can hide a loss. Older rows have no `safety`.
  const auto any_is = [&](SafetyStatus safety) {
    return std::ranges::any_of(repeats, [&](const SweepRow* row) { return row->safety == safety; });
  };
  if (any_is(SafetyStatus::kViolated)) {
    return {"violated", Tone::kBad};
  }
  if (verified && any_is(SafetyStatus::kUndecided)) {
    return {"undecided", Tone::kDoubt};
  }
  return verified ? Cell("0", Tone::kGood) : Cell("-", Tone::kQuiet);
}

}  // namespace

Section faults_section(const Subject& subject) {
  Section section{.title = "When a node fails", .id = "faults"};
  Table table{.columns = {{"system", Align::kText},
                          {"fault", Align::kText},
                          {"runs"},
                          {"no ok answer for"},
                          {"unknown"},
                          {"lost"}}};
  for (const Rows& repeats : repeats_of(subject.inputs.rows)) {
    Rows trials;
    std::copy_if(repeats.begin(), repeats.end(), std::back_inserter(trials), is_trial);
    table.rows.push_back({{repeats.front()->system, Tone::kStrong},
                          repeats.front()->fault,
                          count_cell(trials, repeats),
                          outage_text(trials),
                          trials.empty() ? "-" : count_text(sum(trials, &SweepRow::unknown)),
                          missing_cell(trials)});
  }
  if (!table.rows.empty()) {
    section.add(std::move(table));
    section.add(
        Paragraph("The median of the runs, with the shortest and the longest. Unknown are "
                  "operations that may have been applied: their answer never came. Lost are those "
                  "that were acknowledged and not there afterwards."));
  }
  return section;
}

}  // namespace raftperf::report
