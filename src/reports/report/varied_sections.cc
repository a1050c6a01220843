// SPDX-License-Identifier: Apache-2.0
//
// Open-loop points at one rate that differ in one thing: the burst, the in-flight limit, or the
// rest of the configuration.
#include <fmt/format.h>

#include <map>
#include <regex>

#include "analysis/median_rows.h"
#include "base/numbers.h"
#include "report/point_rows.h"
#include "report/sections.h"

namespace raftperf::report {
namespace {

using analysis::Conditions;
using analysis::SweepRow;
using Column = std::optional<std::uint64_t> SweepRow::*;

std::vector<SweepRow> open_points(const std::vector<SweepRow>& rows) {
  std::vector<SweepRow> points = analysis::median_rows(rows);
  std::erase_if(points, [](const SweepRow& row) {
    return row.mode == "closed" || !row.offered_per_s || !(row.p50_ns || row.p99_ns) ||
           row.has_fault_event();
  });
  return points;
}

Conditions apart_from(Column varied, const SweepRow& row) {
  static const std::regex limit(R"(^max_inflight=\d+ ?| max_inflight=\d+)");
  Conditions conditions = row.conditions();
  if (varied == &SweepRow::max_inflight) {
    conditions.variant = std::regex_replace(conditions.variant, limit, "");
  } else {
    conditions.burst.reset();
  }
  return conditions;
}

/// The points beside which there is one with another value in this column, and nothing else.
std::vector<NamedPoint> varied_points(const std::vector<SweepRow>& points, Column varied,
                                      std::string_view word) {
  std::map<std::pair<Conditions, double>, std::map<std::uint64_t, const SweepRow*>> groups;
  for (const SweepRow& row : points) {
    if (const auto& value = row.*varied) {
      groups[{apart_from(varied, row), row.offered_per_s.value_or(0)}].emplace(*value, &row);
    }
  }
  std::erase_if(groups, [](const auto& group) { return group.second.size() < 2; });
  std::vector<Conditions> configurations;
  configurations.reserve(groups.size());
  for (const auto& [key, group] : groups) {
    configurations.push_back(key.first);
  }
  const std::vector<std::string> names = configuration_names(configurations);
  std::vector<NamedPoint> found;
  auto name = names.begin();
  for (const auto& [key, group] : groups) {
    for (const auto& [value, row] : group) {
      found.push_back(
          {fmt::format("{} at {}, {} {}", *name, offered_text(key.second), word, count_text(value)),
           *row});
    }
    ++name;
  }
  return found;
}

/// The points at whose rate their system has another configuration.
std::vector<NamedPoint> points_by_configuration(const std::vector<SweepRow>& points) {
  std::map<std::pair<std::string, double>, std::vector<const SweepRow*>> groups;
  for (const SweepRow& row : points) {
    groups[{row.system, row.offered_per_s.value_or(0)}].push_back(&row);
  }
  std::vector<NamedPoint> found;
  std::vector<Conditions> configurations;
  for (const auto& [key, group] : groups) {
    for (std::size_t i = 0; group.size() > 1 && i < group.size(); ++i) {
      found.push_back({" at " + offered_text(key.second), *group[i]});
      configurations.push_back(group[i]->conditions());
    }
  }
  const std::vector<std::string> names = configuration_names(configurations);
  for (std::size_t i = 0; i < found.size(); ++i) {
    found[i].name.insert(0, names[i]);
  }
  return found;
}

Table points_table(const std::vector<NamedPoint>& points) {
  Table table{.columns = {{"point", Align::kText},
                          {"achieved"},
                          {"p50, µs"},
                          {"p99, µs"},
                          {"lag p50, µs"},
                          {"lag p99, µs"},
                          {"dropped"},
                          {"", Align::kText}},
              .place = Table::Place::kPageOnly};
  for (const auto& [name, row] : points) {
    const bool has_share = row.dropped && row.scheduled > 0U;
    table.rows.push_back({{name, Tone::kStrong},
                          achieved_text(row),
                          micros_brief_text(row.p50_ns),
                          micros_brief_text(row.p99_ns),
                          micros_brief_text(row.lag_p50_ns),
                          micros_brief_text(row.lag_p99_ns),
                          has_share ? percent_text(static_cast<double>(row.dropped.value_or(0)) /
                                                   static_cast<double>(row.scheduled.value_or(1)))
                                    : "-",
                          caveat_cell(row)});
  }
  return table;
}

}  // namespace

Section comparisons_section(const Subject& subject) {
  Section section{.title = "One rate under different conditions", .id = "changed"};
  const auto add = [&](const std::vector<NamedPoint>& named, const char* about, const char* title,
                       const char* caption) {
    if (!named.empty()) {
      Figure figure = ranges_chart(subject, title, caption, named);
      figure.about = about;
      section.add(Figures{std::move(figure)});
      section.add(points_table(named));
    }
  };
  const std::vector<SweepRow> points = open_points(subject.inputs.rows);
  add(varied_points(points, &SweepRow::burst, "burst"), "burst", "Latency by burst size",
      "At equal rates, bursts allow the transport and the leader to batch.");
  add(varied_points(points, &SweepRow::max_inflight, "cap"), "cap", "Latency by in-flight limit",
      "If latency follows the limit at equal rates, it measures the limit and not the system.");
  if (section.blocks.empty() && !subject.has_curves()) {
    add(points_by_configuration(points), "set-up", "Latency by set-up",
        "The red line is the target. Rings: the measurement is suspect.");
  }
  return section;
}

}  // namespace raftperf::report
