// SPDX-License-Identifier: Apache-2.0
#include "report/report.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <tuple>

#include "base/check.h"
#include "base/json_text.h"
#include "report/capacity_text.h"
#include "report/numbers.h"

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

std::vector<std::string> systems_of(const std::vector<SweepRow>& rows) {
  std::vector<std::string> systems;
  std::set<std::string_view> seen;
  for (const SweepRow& row : rows) {
    if (seen.insert(row.system).second) {
      systems.push_back(row.system);
    }
  }
  return systems;
}

/// Of what a run is not told by its load.
analysis::Conditions cluster_of(const SweepRow& row) {
  analysis::Conditions conditions = row.conditions();
  conditions.burst.reset();
  conditions.durability.clear();
  conditions.variant.clear();
  return conditions;
}

}  // namespace

Subject::Subject(const Inputs& all, const analysis::Target& target, double p99_over_p50_max,
                 const std::vector<std::string>& all_systems)
    : inputs(all),
      answer(analysis::answer(all.rows, target)),
      findings(analysis::analyze(all.rows, p99_over_p50_max)),
      systems(systems_of(all.rows)) {
  for (const std::string& system : all_systems.empty() ? systems : all_systems) {
    all_systems_.emplace(system, all_systems_.size());
  }
  for (std::size_t i = 0; i < answer.systems.size(); ++i) {
    answers_.emplace(answer.systems[i].conditions, i);
  }
  for (const auto& [system, why] : all.unmeasured) {
    answer.add_unmeasured(system, why);
  }
  std::set<std::string> classes;
  for (const SweepRow& row : all.rows) {
    if (!row.durability.empty()) {
      classes.insert(row.durability);
    }
    if (!row.machine.empty()) {  // others are no runs of ours
      clusters_[row.system].insert(cluster_of(row));
    }
  }
  durability_mixed = classes.size() > 1;
  std::map<std::string, std::size_t> of_system;
  for (const analysis::Series& series : findings.series) {
    constexpr std::array kInk{100, 68, 44, 24};
    const int ink = kInk[of_system[series.conditions.system]++ % kInk.size()];
    const std::string own = colour_of(series.conditions.system);
    colours.push_back(ink == 100 ? own
                                 : fmt::format("color-mix(in srgb, {} {}%, var(--ink))", own, ink));
    std::string name = series.label;
    const std::string& durability = series.conditions.durability;
    if (durability_mixed && name.find(durability) == std::string::npos) {
      name += ", " + durability;
    }
    names.push_back(std::move(name));
  }
}

std::string Subject::cluster_text(const SweepRow& row) const {
  const auto others = clusters_.find(row.system);
  return others == clusters_.end()
             ? ""
             : analysis::apart(cluster_of(row), {others->second.begin(), others->second.end()});
}

std::string Subject::colour_of(const std::string& system) const {
  constexpr std::size_t kColours = 8;  // of page.css
  const auto found = all_systems_.find(system);
  CHECK(found != all_systems_.end());
  return fmt::format("var(--series-{})", found->second % kColours + 1);
}

record::Json Subject::series_json(std::size_t i, record::Json points) const {
  return {{"label", names[i]}, {"colour", colours[i]}, {"points", std::move(points)}};
}

const analysis::SystemAnswer* Subject::answer_to(std::size_t i) const {
  const auto found = answers_.find(findings.series[i].conditions);
  return found == answers_.end() ? nullptr : &answer.systems[found->second];
}

record::Json Subject::target_json() const {
  record::Json limits = record::Json::array();
  for (const auto& [name, limit] : analysis::kTargetPercentiles) {
    if (answer.target.*limit) {
      limits.push_back({{"name", name}, {"us", micros_json(answer.target.*limit)}});
    }
  }
  return limits;
}

namespace {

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

/// What all runs have in common, so that names and tables need not repeat it.
std::string shared_text(const std::vector<SweepRow>& rows) {
  std::vector<std::string> parts;
  const std::string machine = shared(rows, &SweepRow::machine);
  const std::string placement = shared(rows, &SweepRow::placement);
  parts.push_back(machine.empty() ? "on a machine that the results do not name" : machine);
  if (!placement.empty()) {
    parts.push_back("servers " + placement);
  }
  if (const auto nodes = shared(rows, &SweepRow::nodes)) {
    parts.push_back(fmt::format("{} node{}", *nodes, *nodes == 1 ? "" : "s"));
  }
  if (const std::string durability = shared(rows, &SweepRow::durability); !durability.empty()) {
    parts.push_back(durability == "memory"       ? "logs in memory, which survive no power cut"
                    : durability == "page-cache" ? "logs in the page cache, never synced"
                    : durability == "fsync"      ? "each write synced to disk"
                                                 : "durability " + durability);
  }
  if (const auto version = shared(rows, &SweepRow::measurement_version);
      version && *version != record::kMeasurementVersion) {
    parts.push_back(fmt::format("measurement version {}", *version));
  }
  if (const auto bytes = shared(rows, &SweepRow::request_bytes)) {
    parts.push_back(fmt::format("{} B a request", *bytes));
  }
  if (const auto burst = shared(rows, &SweepRow::burst); burst.value_or(1) > 1) {
    parts.push_back(fmt::format("bursts of {}", *burst));
  }
  if (const auto seconds = shared(rows, &SweepRow::measure_s)) {
    parts.push_back(fmt::format("{:g} s a run", *seconds));
  }
  return fmt::format("{}: {}.", rows.size() == 1 ? "The run" : "All runs", fmt::join(parts, "; "));
}

/// The answer as a page shows it: systems in their colours, rates as bars, and the chart that all
/// of it is read from.
Section opening_section(const Subject& subject) {
  Section section = answer_section(subject);
  Section opening{.title = section.title, .id = section.id};
  const auto& systems = subject.answer.systems;
  for (Block& block : section.blocks) {
    auto* table = std::get_if<Table>(&block.content);
    if (table != nullptr && opening.blocks.empty()) {
      for (std::size_t i = 0; i < systems.size(); ++i) {
        const std::string colour = subject.colour_of(systems[i].conditions.system);
        table->rows[i].front().colour = colour;
        table->rows[i][1].colour = systems[i].rate_per_s ? colour : "";
        table->rows[i][1].share =
            systems[i].rate_per_s.value_or(0) / std::max(1.0, systems[0].rate_per_s.value_or(0));
      }
      opening.blocks.push_back(std::move(block));
      if (Figures chart = answer_chart(subject); !chart.empty()) {
        opening.add(std::move(chart));
      }
    } else {
      opening.blocks.push_back(std::move(block));
    }
  }
  return opening;
}

std::string headline_of(const analysis::Answer& answer) {
  return answer.systems.empty() ? violation_sentence(answer.violations) : answer_sentence(answer);
}

Document report_on(const Inputs& inputs, const analysis::Target& target,
                   const std::vector<std::string>& all_systems) {
  const Subject subject(inputs, target, analysis::kP99OverP50Max, all_systems);
  return {
      .title = title_of(subject.systems) + " under load",
      .standfirst = headline_of(subject.answer),
      .facts = facts(inputs),
      .conditions = shared_text(inputs.rows),
      .sections = sections_of(
          subject, {opening_section,     steps_section,     latency_section, measured_section,
                    carried_section,     reads_section,     errors_section,  cpu_section,
                    percentiles_section, seconds_section,   faults_section,  closed_section,
                    comparisons_section, comfort_section,   knee_section,    cost_section,
                    sensitivity_section, generator_section, rates_section,   environment_section,
                    rows_section})};
}

}  // namespace

Document make_report(const Inputs& inputs, const analysis::Target& target) {
  std::vector<std::string> systems = systems_of(inputs.rows);
  for (const auto& [system, why] : inputs.unmeasured) {
    systems.push_back(system);  // behind the others, which keep their colours
  }
  const std::vector<Inputs> places = places_of(inputs);
  Document document = report_on(places.front(), target, systems);
  for (std::size_t i = 1; i < places.size(); ++i) {
    document.others.push_back(report_on(places[i], target, systems));
  }
  // A violation on any of the machines leads the whole report.
  if (const auto violations = analysis::violations_in(inputs.rows);
      !violations.empty() && analysis::violations_in(places.front().rows).empty()) {
    document.standfirst.insert(0, violation_sentence(violations) + " ");
  }
  return document;
}

Document make_analysis(const Subject& subject) {
  return {.standfirst = headline_of(subject.answer),
          .sections =
              sections_of(subject, {answer_section, steps_section, comfort_section, knee_section,
                                    sensitivity_section, cost_section, rates_section})};
}

// What a reader needs to repeat a measurement, and to check this report.

namespace {

using record::Json;

/// Empty for what could not be read.
std::string leaf_text(const Json& value) {
  if (value.is_null()) {
    return {};
  }
  return value.is_string() ? value.get<std::string>() : json_text(value, -1);
}

/// Adds a row for each leaf: "cpu model", "build commit".
void add_leaves(const Json& object, const std::string& prefix, Table& table) {
  for (const auto& [key, value] : object.items()) {
    std::string name = prefix + key;
    std::replace(name.begin(), name.end(), '_', ' ');
    if (value.is_object()) {
      add_leaves(value, name + " ", table);
    } else if (const std::string text = leaf_text(value); !text.empty()) {
      table.rows.push_back({{name, Tone::kQuiet}, text});
    }
  }
}

/// What differs from run to run on one machine, and says nothing about it.
Json lasting(Json environment) {
  environment.erase("captured_utc");
  environment.erase("load_average");
  if (environment.contains("cpu") && environment["cpu"].is_object()) {
    environment["cpu"].erase("busy_share_in_window");
  }
  return environment;
}

}  // namespace

Section environment_section(const Subject& subject) {
  Section section{.title = "Where it ran", .id = "environment"};
  std::set<std::string> seen;
  for (const RunInput& run : subject.inputs.runs) {
    if (!run.record.environment || !run.record.environment->is_object()) {
      continue;
    }
    const Json environment = lasting(*run.record.environment);
    if (!seen.insert(json_text(environment, -1)).second) {
      continue;
    }
    Table table{.columns = {{"load generator", Align::kText}, {"", Align::kText}},
                .place = Table::Place::kPageOnly};
    table.rows.push_back({{"servers", Tone::kQuiet}, run.record.cluster.placement});
    add_leaves(environment, "", table);
    table.rows.push_back({{"raftperf", Tone::kQuiet}, run.record.raftperf_version});
    section.add(std::move(table));
  }
  return section;
}

Section rows_section(const Subject& subject) {
  Table table{.columns = {{"system", Align::kText},
                          {"offered"},
                          {"achieved"},
                          {"p50, µs"},
                          {"p99, µs"},
                          {"lag p99, µs"},
                          {"dropped"},
                          {"burst"},
                          {"durability", Align::kText},
                          {"measurement", Align::kText},
                          {"load", Align::kText}},
              .place = Table::Place::kPageOnly};
  std::vector<SweepRow> rows = subject.inputs.rows;
  std::stable_sort(rows.begin(), rows.end(), [](const SweepRow& a, const SweepRow& b) {
    return std::tie(a.system, a.mode, a.burst, a.offered_per_s, a.outstanding) <
           std::tie(b.system, b.mode, b.burst, b.offered_per_s, b.outstanding);
  });
  std::string csv = analysis::sweep_csv_header();
  for (const SweepRow& row : rows) {
    csv += analysis::sweep_csv_line(row);
    const std::string closed = !row.rates.empty() ? row.rates
                               : row.outstanding  ? fmt::format("closed, {}", *row.outstanding)
                                                  : std::string("closed");
    table.rows.push_back({row.system,
                          row.offered_per_s ? offered_text(*row.offered_per_s) : closed,
                          row.achieved_per_s ? rate_text(*row.achieved_per_s) : "-",
                          micros_brief_text(row.p50_ns),
                          micros_brief_text(row.p99_ns),
                          micros_brief_text(row.lag_p99_ns),
                          row.dropped ? count_text(*row.dropped) : "-",
                          row.burst ? count_text(*row.burst) : "-",
                          row.durability.empty() ? "-" : row.durability,
                          {row.rig == RigStatus::kNone ? "-" : fmt::to_string(row.rig),
                           row.rig == RigStatus::kInvalid   ? Tone::kBad
                           : row.rig == RigStatus::kSuspect ? Tone::kDoubt
                                                            : Tone::kPlain},
                          row.load == LoadStatus::kNone ? "-" : fmt::to_string(row.load)});
  }
  const std::size_t count = subject.inputs.rows.size();
  const std::string title =
      count == 1 ? "The measurement" : fmt::format("All {} measurements", count_text(count));
  Section section{.title = "The rows", .id = "rows"};
  section.add(Download{.name = "raftperf.csv",
                       .label = "Save the rows as CSV, with all columns",
                       .text = std::move(csv)});
  section.add(std::move(table), title);
  return section;
}

}  // namespace raftperf::report
