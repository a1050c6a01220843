// SPDX-License-Identifier: Apache-2.0
#include "report/report.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "base/numbers.h"
#include "conclude/statements.h"
#include "report/answer.h"
#include "report/capacity_text.h"
#include "report/closed_loop.h"
#include "report/group_sections.h"
#include "report/ranking.h"
#include "report/run_conclusion.h"
#include "report/run_details.h"
#include "report/scorecard.h"
#include "report/sections.h"
#include "report/side_by_side.h"
#include "report/stored_search.h"
#include "report/value_text.h"
#include "report/versions.h"

namespace raftperf::report {
namespace {

using analysis::SweepRow;

// From here on a title counts systems and does not name them.
constexpr std::size_t kNamedMax = 4;

std::string title_of(const std::vector<std::string>& names) {
  if (names.size() > kNamedMax) {
    constexpr std::array kWords{"Five", "Six", "Seven", "Eight", "Nine", "Ten"};
    const std::size_t beyond = names.size() - kNamedMax - 1;
    return (beyond < kWords.size() ? std::string(kWords[beyond]) : std::to_string(names.size())) +
           " Raft systems";
  }
  return listed(names);
}

std::string facts(const Inputs& inputs) {
  std::string text = fmt::format("{} measurement{}", count_text(inputs.rows.size()),
                                 inputs.rows.size() == 1 ? "" : "s");
  std::set<std::string> days;
  for (const auto& row : inputs.rows) {
    if (row.start_utc.size() >= 10) {
      days.insert(row.start_utc.substr(0, 10));
    }
  }
  if (!days.empty()) {
    text += days.size() == 1 ? ", " + *days.begin()
                             : fmt::format(", {} to {}", *days.begin(), *days.rbegin());
  }
  return text;
}

/// Makes the sections and leaves out the empty ones.
std::vector<Section> sections_of(const Subject& subject,
                                 std::initializer_list<Section (*)(const Subject&)> all) {
  std::vector<Section> sections;
  for (const auto& make : all) {
    if (Section section = make(subject); !section.blocks.empty()) {
      sections.push_back(std::move(section));
    }
  }
  return sections;
}

/// The inputs by machine and place of the servers, in the order of their first rows.
/// REQUIRES: there are rows.
std::vector<Inputs> places_of(const Inputs& inputs) {
  std::vector<std::pair<std::string, std::string>> keys;
  std::vector<Inputs> places;
  const auto place_of = [&](const SweepRow& row) -> Inputs& {
    const std::pair key(row.machine, row.placement);
    const auto found = std::find(keys.begin(), keys.end(), key);
    const auto index = static_cast<std::size_t>(found - keys.begin());
    if (found == keys.end()) {
      keys.push_back(key);
      places.emplace_back();
    }
    return places[index];
  };
  for (const SweepRow& row : inputs.rows) {
    place_of(row).rows.push_back(row);
  }
  for (const RunInput& run : inputs.runs) {
    place_of(run.row).runs.push_back(run);
  }
  places.front().left_out = inputs.left_out;
  places.front().unmeasured = inputs.unmeasured;
  return places;
}

/// What one column holds if all rows have the same there; else nothing.
template <typename T, typename Row>
T shared(const std::vector<SweepRow>& rows, T Row::*column) {
  const bool same = std::all_of(rows.begin(), rows.end(), [&](const SweepRow& row) {
    return row.*column == rows.front().*column;
  });
  return same ? rows.front().*column : T();
}

/// The workload and emulated round trip, where all runs have the same.
void add_shared_workload(const Inputs& inputs, std::vector<std::string>& parts) {
  if (!inputs.runs.empty() && inputs.runs.size() == inputs.rows.size()) {
    std::vector<std::string> common = workload_parts(inputs.runs.front().record);
    for (const RunInput& run : inputs.runs) {
      const std::vector<std::string> own = workload_parts(run.record);
      std::erase_if(common,
                    [&](const std::string& part) { return std::ranges::count(own, part) == 0; });
    }
    parts.insert(parts.end(), common.begin(), common.end());
  }
  std::set<std::string> round_trips;
  for (const SweepRow& row : inputs.rows) {
    round_trips.insert(analysis::rtt_of(row));
  }
  if (round_trips.size() == 1 && !round_trips.contains("none")) {
    parts.push_back("emulated round trip " + *round_trips.begin());
  }
}

/// What all runs have in common, so that names and tables need not repeat it.
std::string shared_text(const Inputs& inputs) {
  const std::vector<SweepRow>& rows = inputs.rows;
  std::vector<std::string> parts;
  const std::string machine = shared(rows, &SweepRow::machine);
  const std::string placement = shared(rows, &SweepRow::placement);
  parts.push_back(machine.empty() ? "unknown machine" : machine);
  if (!placement.empty()) {
    parts.push_back("servers " + placement);
  }
  if (const auto nodes = shared(rows, &SweepRow::nodes)) {
    parts.push_back(fmt::format("{} node{}", *nodes, *nodes == 1 ? "" : "s"));
  }
  if (const std::string durability = shared(rows, &SweepRow::durability); !durability.empty()) {
    parts.push_back(durability == record::kNoLog ? "no log is written"
                    : durability == "memory"     ? "logs in memory (not durable)"
                    : durability == "page-cache" ? "logs in the page cache, never synced"
                    : durability == "fsync"      ? "each write synced to disk"
                                                 : "durability " + durability);
  }
  if (const auto version = shared(rows, &SweepRow::measurement_version);
      version && *version != record::kMeasurementVersion) {
    parts.push_back(fmt::format("measurement version {}", *version));
  }
  add_shared_workload(inputs, parts);
  if (const auto bytes = shared(rows, &SweepRow::request_bytes)) {
    parts.push_back(fmt::format("{} B per request", *bytes));
  }
  if (const auto burst = shared(rows, &SweepRow::burst); burst.value_or(1) > 1) {
    parts.push_back(fmt::format("bursts of {}", *burst));
  }
  if (const auto seconds = shared(rows, &SweepRow::measure_s)) {
    parts.push_back(fmt::format("{:g} s per run", *seconds));
  }
  const std::string versions = versions_text(rows);
  return fmt::format("{}: {}.{}", rows.size() == 1 ? "The run" : "All runs", fmt::join(parts, "; "),
                     versions.empty() ? "" : " Measured: " + versions + ".");
}

/// The answer as a page shows it: its two charts first, systems in their colours, rates as bars.
void illustrate(const Subject& subject, Blocks& answer) {
  const auto& systems = subject.answer.systems;
  auto& table = std::get<Table>(answer.front().content);
  double highest = 1;
  for (const analysis::SystemAnswer& system : systems) {
    highest = std::max(highest, headline_rate(system).value_or(0));
  }
  const auto order = order_by(analysis::Question::kThroughput, subject.answer);
  for (std::size_t i = 0; i < order.size(); ++i) {
    const analysis::SystemAnswer& system = systems[order[i]];
    const std::string colour = subject.colour_of(system.conditions.system);
    table.rows[i].front().colour = colour;
    if (table.columns[1].title == "sustains") {  // The throughput has its own chart.
      table.rows[i][1].colour = headline_rate(system) ? colour : "";
      table.rows[i][1].share = headline_rate(system).value_or(0) / highest;
    }
  }
  answer = Blocks{{ranking_chart(subject)}, {answer_chart(subject)}} + answer;
}

/// The sustained rates are left out where the best value is the answer.
std::vector<Section> answer_sections(const std::vector<SweepRow>& rows,
                                     const analysis::Answer& answer) {
  const ValueComparisons comparisons = analysis::compare_values(rows);
  std::vector<Section> sections;
  if (analysis::are_about_groups(rows)) {
    sections.push_back(groups_section(analysis::group_curves(rows, answer.target)));
  } else if (!values_lead(comparisons, answer) && !answer.systems.empty()) {
    sections.push_back({.title = "Summary", .id = "answer", .blocks = answer_blocks(answer)});
  }
  if (!comparisons.empty()) {
    sections.push_back(values_section(comparisons, answer));
  }
  return sections;
}

/// Whether nothing but its closed loops gives a result.
bool has_only_closed_loops(const std::vector<SweepRow>& rows, const std::vector<Section>& answers) {
  return answers.empty() && analysis::scorecard(rows).empty();
}

conclude::Conclusion conclusion_of(const std::vector<SweepRow>& rows,
                                   const analysis::Answer& answer) {
  if (analysis::are_about_groups(rows)) {
    return conclusion_of(
        answer.statements,
        groups_sentence(analysis::group_curves(rows, answer.target), answer.target));
  }
  if (const auto comparisons = analysis::compare_values(rows); values_lead(comparisons, answer)) {
    // The verdict on a margin has the ratio already.
    const bool has_verdict = std::ranges::any_of(answer.statements, [](const auto& each) {
      return each.code == "within_margin" || each.code == "worse_than_margin" ||
             each.code == "margin_undecided";
    });
    return conclusion_of(answer.statements, has_verdict ? "" : values_sentence(comparisons));
  }
  if (!answer.systems.empty()) {
    return answer_conclusion(answer);
  }
  const analysis::Scorecard card = analysis::scorecard(rows);
  return conclusion_of(answer.statements,
                       card.empty() ? closed_sentence(rows) : scorecard_sentence(card));
}

conclude::Conclusion conclusion_of(const Subject& subject) {
  return is_single_run(subject.inputs)
             ? run_conclusion(subject.inputs.runs.front().record, subject.answer.target)
             : conclusion_of(subject.inputs.rows, subject.answer);
}

using Makers = std::initializer_list<Section (*)(const Subject&)>;

void add_group(const Subject& subject, std::vector<Section>& sections, const char* group,
               Makers open, Makers collapsed) {
  for (const bool is_collapsed : {false, true}) {
    for (Section& section : sections_of(subject, is_collapsed ? collapsed : open)) {
      section.group = group;
      section.collapsed = is_collapsed;
      sections.push_back(std::move(section));
    }
  }
}

/// What happened in the run and why, in place of what only several loads can show.
std::vector<Section> single_run_sections(const Subject& subject) {
  std::vector<Section> sections =
      sections_of(subject, {failures_section, run_timeline_section, flamegraphs_section});
  add_group(subject, sections, "Faults", {faults_section, linearizability_section}, {});
  for (Section& topic : run_topics(subject.inputs.runs.front().record, subject.answer.target)) {
    sections.emplace_back(std::move(topic)).group = "Result";
  }
  sections.back().blocks += fields("left out", subject.inputs.left_out);
  add_group(subject, sections, "Data", {},
            {percentiles_section, cpu_section, environment_section, rows_section});
  return sections;
}

std::vector<Section> grouped_sections(const Subject& subject) {
  if (is_single_run(subject.inputs)) {
    return single_run_sections(subject);
  }
  std::vector<Section> sections = sections_of(subject, {failures_section, profile_changes_section});
  for (Section& section : answer_sections(subject.inputs.rows, subject.answer)) {
    if (section.id == "answer") {
      illustrate(subject, section.blocks);
    } else if (section.id == "groups") {
      section.blocks.insert(
          section.blocks.begin(),
          {group_charts(analysis::group_curves(subject.inputs.rows, subject.answer.target),
                        subject)});
    }
    sections.push_back(std::move(section));
  }
  const auto add = [&](const char* group, Makers open, Makers collapsed) {
    add_group(subject, sections, group, open, collapsed);
  };
  const auto add_faults = [&] {
    add("Faults",
        {faults_section, failover_section, linearizability_section, fault_timelines_section},
        {fault_events_section});
  };
  if (analysis::are_about_groups(subject.inputs.rows)) {  // One load shows nothing about rates.
    add("Validity", {measured_section}, {generator_section});
    add("Data", {}, {workload_section, environment_section, rows_section});
    return sections;
  }
  const bool faults_lead = sections.empty() || sections.back().id == "failures";
  if (faults_lead) {
    add_faults();
  }
  constexpr const char* kThroughput = "Throughput and latency";
  add(kThroughput, {glance_section, steps_section, modes_section, paused_section},
      {latency_section});
  if (subject.names.empty()) {
    add(kThroughput, {closed_section, seconds_section}, {percentiles_section});
  } else {
    add(kThroughput, {}, {percentiles_section, seconds_section, closed_section});
  }
  add(kThroughput, {},
      {reads_section, carried_section, errors_section, comparisons_section, comfort_section,
       knee_section, cost_section, sensitivity_section});
  add("Resources", {flamegraphs_section}, {cpu_section});
  if (!faults_lead) {
    add_faults();
  }
  add("Validity", {measured_section}, {generator_section});
  add("Data", {}, {workload_section, rates_section, environment_section, rows_section});
  return sections;
}

Document report_on(const Inputs& inputs, const analysis::Target& target, double p99_over_p50_max,
                   const std::vector<std::string>& all_systems) {
  const Subject subject(inputs, target, p99_over_p50_max, all_systems);
  Document document = concluding(conclusion_of(subject));
  document.status = conclude::conclusion_of(subject.answer.statements).status;
  const bool has_failed = std::ranges::any_of(inputs.rows, &SweepRow::is_alarming);
  document.title = has_failed && document.lead_size > 0
                       ? document.standfirst.substr(0, document.lead_size - 1)
                       : title_of(subject.systems) + " under load";
  document.facts = facts(inputs);
  document.conditions = shared_text(inputs);
  document.sections = grouped_sections(subject);
  return document;
}

}  // namespace

Document make_overview(const Inputs& inputs, const Inputs& curves, const analysis::Target& target) {
  Document document = concluding(conclude::conclusion_of(conclude::statements_of(inputs.rows)));
  document.title = title_of(systems_of(inputs.rows)) + " under load";
  document.facts = facts(inputs);
  if (curves.rows.empty()) {
    return document;
  }
  if (Section section = side_by_side_section(places_of(curves), target); !section.blocks.empty()) {
    document.sections.push_back(std::move(section));
  }
  return document;
}

Document make_report(const Inputs& inputs, const analysis::Target& target,
                     double p99_over_p50_max) {
  if (inputs.rows.empty()) {
    return with_searches(inputs);
  }
  std::vector<std::string> systems = systems_of(inputs.rows);
  for (const auto& [system, why] : inputs.unmeasured) {
    systems.push_back(system);
  }
  const std::vector<Inputs> places = places_of(inputs);
  Document document = report_on(places.front(), target, p99_over_p50_max, systems);
  if (Section section = side_by_side_section(places, target); !section.blocks.empty()) {
    document.sections.push_back(std::move(section));
  }
  for (std::size_t i = 1; i < places.size(); ++i) {
    document.others.push_back(report_on(places[i], target, p99_over_p50_max, systems));
    document.status = document.status == kDone ? document.others.back().status : document.status;
  }
  // A violation or a failure on any of the machines leads the whole report.
  if (const auto all = conclude::conclusion_of(conclude::statements_of(inputs.rows));
      all.status != conclude::conclusion_of(conclude::statements_of(places.front().rows)).status) {
    document.standfirst.insert(0, all.headline + " ");
    document.lead_size = all.lead_size;
    document.status = all.status;
  }
  return with_searches(inputs, std::move(document));
}

Document make_summary(const std::vector<SweepRow>& rows, const analysis::Answer& answer,
                      Format format) {
  Section all;
  std::vector<Section> answers = answer_sections(rows, answer);
  if (has_only_closed_loops(rows, answers)) {
    all.blocks = table_block(closed_table(rows));
  }
  for (Section& section : answers) {
    all.blocks += std::move(section.blocks);
  }
  const bool is_about_faults = std::ranges::any_of(rows, &SweepRow::has_fault_event) ||
                               !values_lead(analysis::compare_values(rows), answer);
  return concluding(conclusion_of(rows, answer),
                    {all,
                     {.title = "Fault scorecard",
                      .blocks = details_unless(
                          is_about_faults, scorecard_blocks(analysis::scorecard(rows), format))},
                     {.title = "Mass failover", .blocks = failover_blocks(rows)}});
}

Document make_analysis(const Subject& subject) {
  Document document = concluding(conclusion_of(subject));
  if (is_single_run(subject.inputs)) {
    document.sections = run_topics(subject.inputs.runs.front().record, subject.answer.target);
    return document;
  }
  document.sections = answer_sections(subject.inputs.rows, subject.answer);
  if (analysis::are_about_groups(subject.inputs.rows)) {
    return document;
  }
  if (has_only_closed_loops(subject.inputs.rows, document.sections)) {
    document.sections = sections_of(subject, {closed_section});
  }
  std::ranges::move(
      sections_of(subject, {faults_section, failover_section, steps_section, comfort_section,
                            knee_section, sensitivity_section, cost_section, rates_section}),
      std::back_inserter(document.sections));
  return document;
}

}  // namespace raftperf::report
