// SPDX-License-Identifier: Apache-2.0
//
// Loads that change: which step was the first that a cluster did not sustain?
#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "base/numbers.h"
#include "report/answer.h"
#include "report/failure_counts.h"
#include "report/sections.h"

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
             : Cell("sustained" + doubt, doubt.empty() ? Tone::kGood : Tone::kDoubt);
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
             ? "no responses"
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
    return "a recording of up to " +
           rough_text(record.window.busiest_per_s.value_or(highest->highest_per_s()));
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
    return fmt::format("{} sustained {}, always within the target of {}", record.system,
                       changing_load_text(record), target_text(target));
  }
  const std::string before =
      carried > 0 ? fmt::format("{} sustained {} and", record.system, rough_text(carried))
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
                       is_machine ? ", and so was the no-op baseline" : "");
  }
  const double failed = failed_share(missed->books);
  return fmt::format("{} failed {}: {}; {}", before, place_of(*missed),
                     shortfall_text(rough_text(missed->achieved_per_s),
                                    failed > 0 ? percent_text(failed) : "", missed->load.reasons),
                     latencies(*missed));
}

Table steps_table(const RunRecord& record, const analysis::Target& target) {
  Table table{.columns = {{"from"},
                          {"offered"},
                          {"achieved"},
                          {"failed"},
                          {"p50 ms"},
                          {"p99 ms"},
                          {"result", Align::kText}}};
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
  Section section{.title = "Load steps", .id = "steps"};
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

}  // namespace raftperf::report
