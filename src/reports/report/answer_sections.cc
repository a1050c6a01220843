// SPDX-License-Identifier: Apache-2.0
//
// What a report says first: whether it can be believed, which rates are comfortable, and what
// more load costs.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <set>
#include <tuple>

#include "base/numbers.h"
#include "report/answer.h"
#include "report/sections.h"

namespace raftperf::report {
namespace {

using analysis::SweepRow;

/// Runs that a reader may compare with each other.
using Group = std::vector<const SweepRow*>;

std::vector<Group> groups_of(const std::vector<SweepRow>& rows) {
  const auto conditions = [](const SweepRow& row) {
    return std::tie(row.system, row.mode, row.profile, row.durability, row.placement,
                    row.request_bytes);
  };
  std::vector<Group> groups;
  for (const SweepRow& row : rows) {
    auto found = std::find_if(groups.begin(), groups.end(), [&](const Group& group) {
      return conditions(*group.front()) == conditions(row);
    });
    if (found == groups.end()) {
      found = groups.insert(found, Group());
    }
    found->push_back(&row);
  }
  return groups;
}

/// "12 CARRIED, 4 OVERLOADED"; the tone is that of the worst.
template <typename Status>
Cell judgement_cell(const Group& group, Status SweepRow::*judgement,
                    const std::map<Status, Tone>& tones) {
  std::map<Status, std::size_t> counts;
  for (const SweepRow* row : group) {
    ++counts[row->*judgement];
  }
  Cell cell("");
  for (const auto& [status, tone] : tones) {
    if (const auto count = counts.find(status); count != counts.end()) {
      cell.text += fmt::format("{}{} {}", cell.text.empty() ? "" : ", ", count->second,
                               status == Status::kNone ? "not judged" : to_string(status));
      cell.tone = std::max(cell.tone, tone);
    }
  }
  return cell;
}

/// "200/s to 4,000/s", "100 outstanding": what these runs were loaded with, as far as it is known.
std::string loads_text(const Group& group) {
  const bool closed = group.front()->mode == "closed";
  std::set<double> loads;
  for (const SweepRow* row : group) {
    if (closed && row->outstanding) {
      loads.insert(static_cast<double>(*row->outstanding));
    } else if (!closed && row->offered_per_s) {
      loads.insert(*row->offered_per_s);
    }
  }
  if (loads.empty()) {
    const std::string& rates = group.front()->rates;
    return closed ? "closed loop" : rates.empty() ? "not stated" : rates;
  }
  const auto text = [closed](double load) {
    return closed ? count_text(static_cast<std::uint64_t>(load)) : offered_text(load);
  };
  return (loads.size() == 1 ? "" : text(*loads.begin()) + " to ") + text(*loads.rbegin()) +
         (closed ? " clients" : "");
}

Table runs_table(const std::vector<Group>& groups) {
  const std::map<RigStatus, Tone> rig{{RigStatus::kValid, Tone::kGood},
                                      {RigStatus::kSuspect, Tone::kDoubt},
                                      {RigStatus::kInvalid, Tone::kBad},
                                      {RigStatus::kNone, Tone::kPlain}};
  const std::map<LoadStatus, Tone> load{{LoadStatus::kCarried, Tone::kPlain},
                                        {LoadStatus::kOverloaded, Tone::kPlain},
                                        {LoadStatus::kFaulted, Tone::kPlain},
                                        {LoadStatus::kNone, Tone::kPlain}};
  Table table{.columns = {{"system", Align::kText},
                          {"offered", Align::kText},
                          {"durability", Align::kText},
                          {"measurement", Align::kText},
                          {"load", Align::kText}}};
  for (const Group& group : groups) {
    const std::string& durability = group.front()->durability;
    table.rows.push_back({{group.front()->system, Tone::kStrong},
                          loads_text(group),
                          durability.empty() ? Cell("not stated", Tone::kQuiet) : Cell(durability),
                          judgement_cell(group, &SweepRow::rig, rig),
                          judgement_cell(group, &SweepRow::load, load)});
  }
  return table;
}

/// The record's finding of this reason that is farthest from its limit; null if no record has it.
const record::FindingRecord* worst_finding(const std::vector<RunInput>& runs,
                                           const std::string& reason) {
  const record::FindingRecord* worst = nullptr;
  const auto beyond = [](const record::FindingRecord& f) { return std::abs(f.measured - f.limit); };
  for (const RunInput& run : runs) {
    for (const record::FindingRecord& finding : run.record.rig.reasons) {
      if (load::words_of(finding.code) == reason &&
          (worst == nullptr || beyond(finding) > beyond(*worst))) {
        worst = &finding;
      }
    }
  }
  return worst;
}

/// One line for each reason against a measurement; where records are at hand with the worst
/// value and the remedy.
std::vector<std::string> reason_lines(const Inputs& inputs) {
  std::map<std::string, std::size_t> counts;
  for (const SweepRow& row : inputs.rows) {
    for (const std::string& reason : reasons_of(row)) {
      ++counts[reason];
    }
  }
  std::vector<std::string> lines;
  for (const auto& [reason, count] : counts) {
    std::string line =
        fmt::format("{} in {} of {} measurements", reason, count, inputs.rows.size());
    if (const auto* worst = worst_finding(inputs.runs, reason); worst != nullptr) {
      const std::string unit = worst->unit == "us" ? "µs" : worst->unit;
      line +=
          fmt::format(": {}; {}", finding_text(worst->measured, worst->limit, unit), worst->remedy);
    }
    lines.push_back(std::move(line));
  }
  return lines;
}

std::string count_of(std::size_t count, std::string_view one, std::string_view many) {
  return fmt::format("{} {}", count, count == 1 ? one : many);
}

}  // namespace

Section measured_section(const Subject& subject) {
  const std::vector<SweepRow>& rows = subject.inputs.rows;
  Notes notes{reason_lines(subject.inputs)};
  const auto count_if = [&](const auto& holds) {
    return static_cast<std::size_t>(std::count_if(rows.begin(), rows.end(), holds));
  };
  if (const auto unjudged =
          count_if([](const SweepRow& row) { return row.rig == RigStatus::kNone; });
      unjudged > 0) {
    notes.lines.push_back(fmt::format("{} without a validity check; treat {} with caution.",
                                      count_of(unjudged, "measurement comes", "measurements come"),
                                      unjudged == 1 ? "it" : "them"));
  }
  if (const auto shared = count_if(
          [](const SweepRow& row) { return row.placement.find("sharing") != std::string::npos; });
      shared > 0) {
    notes.lines.push_back(
        fmt::format("In {} the servers shared one machine with the load generator. Their latencies "
                    "include CPU contention.",
                    count_of(shared, "measurement", "measurements")));
  }
  if (subject.durability_mixed) {
    notes.lines.emplace_back(
        "Durability differs between these systems, so their latencies are not comparable. The "
        "chart labels name each class.");
  }
  std::set<std::uint64_t> versions;
  for (const SweepRow& row : rows) {
    if (row.measurement_version) {
      versions.insert(*row.measurement_version);
    }
  }
  if (versions.size() > 1) {
    notes.lines.push_back(
        fmt::format("Measurement versions {} are mixed. Compare only runs of the same version.",
                    fmt::join(versions, ", ")));
  }
  for (const std::string& each : subject.inputs.left_out) {
    notes.lines.push_back("Left out: " + each);
  }
  return {.title = "Verdicts",
          .id = "measured",
          .blocks = {{Paragraph("Measurement: did the load generator keep its schedule? Load: did "
                                "the cluster sustain the offered rate?"),
                      ""},
                     {runs_table(groups_of(rows)), ""},
                     {notes, ""}}};
}

namespace {

using analysis::Point;
using analysis::Series;

std::string rate_or_dash(const std::optional<double>& rate) {
  return rate ? offered_text(*rate) : "-";
}

Cell name_cell(const std::string& name) { return {name, Tone::kStrong}; }

/// A table with a row for each series, which `cells` gives without its name.
template <typename CellsOf>
Table series_table(const Subject& subject, std::vector<Column> columns, const CellsOf& cells) {
  columns.insert(columns.begin(), {"system", Align::kText});
  Table table{.columns = std::move(columns)};
  for (std::size_t i = 0; i < subject.names.size(); ++i) {
    std::vector<Cell> row = cells(subject.findings.series[i]);
    row.insert(row.begin(), name_cell(subject.names[i]));
    table.rows.push_back(std::move(row));
  }
  return table;
}

std::vector<Cell> zone_cells(const Series& series) {
  const auto& edge = series.zone.rate_per_s;
  const Point at_edge = edge ? series.at(*edge) : Point();
  return {edge ? Cell(offered_text(*edge), Tone::kStrong) : Cell("none", Tone::kQuiet),
          micros_brief_text(at_edge.p50_ns), micros_brief_text(at_edge.p99_ns),
          series.achieved_max_per_s ? offered_text(std::round(*series.achieved_max_per_s)) : "-"};
}

/// What ended a comfort zone, and how sure its edge is.
std::string edge_text(const Series& series, const std::string& name) {
  std::string text = name + ": ";
  if (!series.zone.first_failing_per_s) {
    return text + "no rate failed; the zone ends above what was measured.";
  }
  const double failing = *series.zone.first_failing_per_s;
  text += fmt::format("at {}", offered_text(failing));
  const auto failures = series.at(failing).failures(series.zone.p99_over_p50_max);
  for (std::size_t i = 0; i < failures.size(); ++i) {
    text += (i == 0 ? " " : ", ") + failure_text(failures[i]);
  }
  text += ".";
  for (const double noise : series.zone.noise_per_s) {
    text += fmt::format(" {} failed alone between two rates that passed, and counts as noise.",
                        offered_text(noise));
  }
  if (const auto& hump = series.hump) {
    text += fmt::format(" There is no knee, because {} comfortable again; repeat {} to {}.",
                        hump->rates_above == 1
                            ? "the highest rate is"
                            : fmt::format("the {} highest rates are", hump->rates_above),
                        offered_text(hump->from_per_s), offered_text(hump->to_per_s));
  }
  // Where not even one repeat had a zone there is no edge to be unsure of.
  if (const auto& repeated = series.repeated_zones; repeated && repeated->highest_per_s) {
    const std::string highest = offered_text(*repeated->highest_per_s);
    if (!repeated->lowest_per_s) {
      text += fmt::format(" Single repeats put its end at {} or found none.", highest);
    } else if (repeated->lowest_per_s == repeated->highest_per_s) {
      text +=
          fmt::format(" Each of {} repeats alone puts its end at {}.", repeated->repeats, highest);
    } else {
      text += fmt::format(" Single repeats put its end between {} and {}.",
                          offered_text(*repeated->lowest_per_s), highest);
    }
  }
  return text;
}

std::string end_text(const Series& series) {
  return series.client_limit_per_s
             ? fmt::format(" The curve ends because the client could not offer {}.",
                           offered_text(*series.client_limit_per_s))
             : "";
}

/// Where a sweep went both ways: whether the way back was another.
std::string ways_text(const Series& series) {
  const auto& both = series.hysteresis;
  if (!both) {
    return "";
  }
  const auto edge = [](const std::optional<double>& rate) {
    return rate ? offered_text(*rate) : std::string("no rate");
  };
  return fmt::format(
      " With rising rates the zone reaches {}, with falling rates {}; p50 differs most at {}: "
      "{} µs and {} µs.",
      edge(both->zone_up_per_s), edge(both->zone_down_per_s), offered_text(both->widest_per_s),
      micros_brief_text(both->p50_up_ns), micros_brief_text(both->p50_down_ns));
}

/// Adds a row for each stretch of bounds that give the same comfort zone.
void add_stretches(const Series& series, const std::string& name, Table& table) {
  const std::vector<analysis::ComfortZone>& zones = series.sensitivity;
  for (std::size_t first = 0; first < zones.size();) {
    std::size_t last = first;
    while (last + 1 < zones.size() && zones[last + 1].rate_per_s == zones[first].rate_per_s) {
      ++last;
    }
    const auto& rate = zones[first].rate_per_s;
    const std::string from =
        last == first ? "" : fmt::format("{:g} to ", zones[first].p99_over_p50_max);
    table.rows.push_back({first == 0 ? name_cell(name) : "",
                          fmt::format("{}{:g} × p50", from, zones[last].p99_over_p50_max),
                          rate ? Cell(offered_text(*rate)) : Cell("none", Tone::kQuiet)});
    first = last + 1;
  }
}

Figure sensitivity_figure(const Subject& subject) {
  record::Json all = record::Json::array();
  for (std::size_t i = 0; i < subject.names.size(); ++i) {
    record::Json points = record::Json::array();
    for (const analysis::ComfortZone& zone : subject.findings.series[i].sensitivity) {
      points.push_back(
          {{"bound", zone.p99_over_p50_max},
           {"rate", zone.rate_per_s ? record::Json(*zone.rate_per_s) : record::Json()}});
    }
    all.push_back(subject.series_json(i, std::move(points)));
  }
  return {
      .title = "Edge of the comfort zone under other bounds",
      .caption = "The red line is the bound of this report.",
      .kind = "sensitivity",
      .data = {{"bound", subject.findings.series.front().zone.p99_over_p50_max}, {"series", all}}};
}

/// The rates of a search crowd around its limit, so they show no comfort zone and no knee.
bool has_only_searches(const Subject& subject) {
  for (std::size_t i = 0; i < subject.findings.series.size(); ++i) {
    if (const analysis::SystemAnswer* own = subject.answer_to(i);
        own == nullptr || !own->capacity) {
      return false;
    }
  }
  return !subject.findings.series.empty();
}

}  // namespace

std::string criterion_text(analysis::Criterion criterion) {
  std::string text(to_string(criterion));
  std::replace(text.begin(), text.end(), '_', '.');
  return criterion == analysis::Criterion::kP99OverP50  ? "p99 / p50"
         : criterion == analysis::Criterion::kP99OfPart ? "p99 of a kind"
                                                        : text;
}

std::string failure_text(const analysis::Failure& failure) {
  switch (failure.criterion) {
    case analysis::Criterion::kAchieved:
      return fmt::format("only {} of the offered rate was achieved",
                         percent_text(failure.measured));
    case analysis::Criterion::kDropped:
      return fmt::format("{} was never sent", percent_text(failure.measured));
    case analysis::Criterion::kFailed:
      return fmt::format("{} was rejected or had an unknown outcome",
                         percent_text(failure.measured));
    case analysis::Criterion::kCatchUp:
      return "the follower did not catch up";
    case analysis::Criterion::kP99OverP50:
      // 3.004 does not look like more than 3 with two decimals.
      return fmt::format("p99 is {:.{}f} times p50", failure.measured,
                         failure.measured - failure.limit < 0.005 ? 3 : 2);
    case analysis::Criterion::kP99OfPart:
      return failure.measured >= static_cast<double>(record::kFailedPartNs)
                 ? fmt::format("more than 1 % of the {} operations failed", failure.part)
                 : fmt::format("{} p99 is {}", failure.part,
                               latency_text(static_cast<std::int64_t>(failure.measured)));
    case analysis::Criterion::kP95:
    case analysis::Criterion::kP99:
    case analysis::Criterion::kP999:
      return fmt::format("{} is {}", criterion_text(failure.criterion),
                         latency_text(static_cast<std::int64_t>(failure.measured)));
  }
  return "?";
}

Section glance_section(const Subject& subject) {
  Section section{.title = "The curves at a glance", .id = "glance"};
  if (!subject.has_curves()) {
    return section;
  }
  Table table = series_table(
      subject,
      {{"comfort zone"},
       {"p50 there, µs"},
       {"p99 there, µs"},
       {"p99 / p50"},
       {"p50 floor, µs"},
       {"at"},
       {"knee"},
       {"max achieved"}},
      [](const Series& series) {
        std::vector<Cell> cells = zone_cells(series);
        const auto& edge = series.zone.rate_per_s;
        const auto ratio = edge ? series.at(*edge).p99_over_p50() : std::nullopt;
        const auto& floor = series.p50_floor_per_s;
        cells.insert(cells.end() - 1,
                     {ratio ? fmt::format("{:.1f}", *ratio) : "-",
                      floor ? micros_brief_text(series.at(*floor).p50_ns) : "-",
                      rate_or_dash(floor), rate_or_dash(series.knee.p50_steepest_per_s)});
        return cells;
      });
  table.place = Table::Place::kPageOnly;
  section.add(std::move(table));
  return section;
}

Section comfort_section(const Subject& subject) {
  if (has_only_searches(subject)) {
    Section notes{.title = "Notes", .id = "notes"};
    if (!subject.findings.notes.empty()) {
      notes.add(Notes{.lines = subject.findings.notes});
    }
    return notes;
  }
  Section section{.title = "Comfort zones", .id = "comfort"};
  const auto& all = subject.findings.series;
  if (all.empty()) {
    return section;
  }
  Notes notes;
  for (std::size_t i = 0; i < all.size(); ++i) {
    notes.lines.push_back(edge_text(all[i], subject.names[i]) + end_text(all[i]) +
                          ways_text(all[i]));
  }
  notes.lines.insert(notes.lines.end(), subject.findings.notes.begin(),
                     subject.findings.notes.end());
  section.add(fmt::format(
      "A rate is comfortable if at least 99 % of it is achieved, less than 0.1 % of the operations "
      "fail, and p99 is at most {:g} times p50. The zone ends before the first rate that fails.",
      all.front().zone.p99_over_p50_max));
  section.add(series_table(
      subject, {{"comfortable up to"}, {"p50 there, µs"}, {"p99 there, µs"}, {"max achieved"}},
      zone_cells));
  section.add(std::move(notes));
  return section;
}

Section knee_section(const Subject& subject) {
  Section section{.title = "Knee", .id = "knee"};
  const auto& all = subject.findings.series;
  // Without a rate that fails no knee was reached.
  if (has_only_searches(subject) || std::none_of(all.begin(), all.end(), [](const Series& series) {
        return series.zone.first_failing_per_s && !series.hump;
      })) {
    return section;
  }
  section.add(Paragraph(
      "Four signs of saturation: the steepest rise of p50, the first rate outside the comfort "
      "zone, steadily rising drops, and throughput below 99 % of the offered rate."));
  section.add(series_table(
      subject, {{"p50 climbs from"}, {"fails from"}, {"drops climb from"}, {"below 99 % from"}},
      [](const Series& series) -> std::vector<Cell> {
        return {rate_or_dash(series.knee.p50_steepest_per_s),
                rate_or_dash(series.hump ? std::nullopt : series.zone.first_failing_per_s),
                rate_or_dash(series.drops_climb_from_per_s),
                rate_or_dash(series.knee.achieved_short_per_s)};
      }));
  return section;
}

Section cost_section(const Subject& subject) {
  Section section{.title = "Latency growth", .id = "cost"};
  const auto& all = subject.findings.series;
  // One rate alone says nothing about more load.
  if (has_only_searches(subject) || std::none_of(all.begin(), all.end(), [](const Series& series) {
        return series.points.size() > 1 && series.p50_floor_per_s.has_value();
      })) {
    return section;
  }
  section.add(
      Paragraph("The lowest p50 of the sustained rates, and the rise and range of p50 within the "
                "comfort zone."));
  section.add(series_table(
      subject, {{"lowest p50, µs"}, {"at"}, {"p50 rises by, µs"}, {"range of p50, µs"}},
      [](const Series& series) -> std::vector<Cell> {
        const auto& floor = series.p50_floor_per_s;
        return {floor ? micros_brief_text(series.at(*floor).p50_ns) : "-", rate_or_dash(floor),
                micros_brief_text(series.idling_gain_ns), micros_brief_text(series.p50_spread_ns)};
      }));
  if (std::none_of(all.begin(), all.end(),
                   [](const Series& series) { return series.line.has_value(); })) {
    return section;
  }
  section.add(
      Paragraph("Latency added per 1,000/s, from a line through the ends of the comfort zone, and "
                "the largest deviation from that line."));
  Table lines = series_table(
      subject,
      {{"p50, µs per 1,000/s"}, {"residual, µs"}, {"p99, µs per 1,000/s"}, {"residual, µs"}},
      [](const Series& series) -> std::vector<Cell> {
        const auto micros = [&series](double analysis::Line::*ns) {
          return micros_brief_text(
              series.line ? std::optional(static_cast<std::int64_t>((*series.line).*ns))
                          : std::nullopt);
        };
        return {
            micros(&analysis::Line::p50_ns_per_1k), micros(&analysis::Line::p50_residual_max_ns),
            micros(&analysis::Line::p99_ns_per_1k), micros(&analysis::Line::p99_residual_max_ns)};
      });
  lines.place = Table::Place::kPageOnly;
  section.add(std::move(lines));
  return section;
}

Section sensitivity_section(const Subject& subject) {
  Section section{.title = "Comfort zone sensitivity", .id = "bound"};
  const auto& all = subject.findings.series;
  // The widest bound has the widest zone: without one there is nothing to vary.
  if (has_only_searches(subject) || std::none_of(all.begin(), all.end(), [](const Series& series) {
        return series.sensitivity.back().rate_per_s.has_value();
      })) {
    return section;
  }
  Table table{
      .columns = {{"system", Align::kText}, {"p99 at most", Align::kText}, {"comfortable up to"}}};
  for (std::size_t i = 0; i < all.size(); ++i) {
    add_stretches(all[i], subject.names[i], table);
  }
  section.add(fmt::format(
      "The bound of {:g} times p50 is a convention. If the zone depends on it, quote both.",
      all.front().zone.p99_over_p50_max));
  section.add(Figures{sensitivity_figure(subject)});
  section.add(std::move(table));
  return section;
}

}  // namespace raftperf::report
