// SPDX-License-Identifier: Apache-2.0
#include "report/group_sections.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <functional>
#include <map>
#include <nlohmann/json.hpp>
#include <set>

#include "analysis/configuration_labels.h"
#include "analysis/shift.h"
#include "base/collections.h"
#include "base/numbers.h"
#include "report/answer.h"

namespace raftperf::report {
namespace {

using analysis::GroupCurve;
using analysis::GroupPoint;
using analysis::SweepRow;
using Outcome = GroupPoint::Outcome;

struct CostUnit {
  std::string_view title;
  double size = 1;
};
/// In the order of `analysis::kGroupCosts`.
constexpr std::array<CostUnit, analysis::kGroupCosts.size()> kUnits{
    {{"memory, MiB", 0x1p20}, {"% of a core", 0.01}, {"threads"}, {"descriptors"}, {"packets/s"}}};
constexpr std::size_t kMemory = 0;
constexpr std::size_t kCores = 1;

std::string whole_text(const std::optional<double>& value, double unit = 1) {
  return value ? count_text(static_cast<std::uint64_t>(std::llround(*value / unit))) : "-";
}

std::string decimal_text(const std::optional<double>& value, int digits) {
  return value ? fmt::format("{:.{}f}", *value, digits) : "-";
}

std::string millis_of(const std::optional<double>& ns) {
  return ns ? millis_text(std::llround(*ns)) : "-";
}

/// About three digits, and 0 for less than a two-thousandth.
std::string slope_text(double value) {
  const double size = std::abs(value);
  return size < 0.0005 ? "0"
                       : fmt::format("{:.{}f}", value,
                                     size >= 100   ? 0
                                     : size >= 10  ? 1
                                     : size >= 0.1 ? 2
                                                   : 3);
}

std::string load_text(const GroupCurve& curve) {
  return curve.offered_per_s ? offered_text(*curve.offered_per_s)
                             : count_text(curve.clients.value_or(0)) + " clients";
}

std::string fit_clause(const GroupCurve& curve) {
  const GroupPoint* largest = curve.largest_met();
  if (largest == nullptr) {
    return fmt::format("{} met it with no count from {} on", curve.label,
                       count_text(curve.points.front().groups));
  }
  const std::string fits = fmt::format("{} fits {}", curve.label, count_text(largest->groups));
  const auto missed =
      std::find_if(curve.points.begin() + (largest - curve.points.data()) + 1, curve.points.end(),
                   [](const GroupPoint& point) { return point.outcome != Outcome::kInvalid; });
  if (missed != curve.points.end()) {
    return fmt::format("{} groups (not {})", fits, count_text(missed->groups));
  }
  const bool is_near_room =
      largest->room && *largest->room < 2 * static_cast<double>(largest->groups);
  return fits + (is_near_room
                     ? fmt::format(" groups (twice as many would lack {})",
                                   largest->scarcest == "shm" ? "memory" : largest->scarcest)
                     : " groups or more");
}

std::string active_clause(const GroupCurve& curve) {
  const auto result = [&curve](const GroupPoint& point) {
    return curve.offered_per_s ? "p99 " + millis_of(point.p99_ns) + " ms"
                               : whole_text(point.achieved_per_s) + "/s";
  };
  const GroupPoint& first = curve.points.front();
  const GroupPoint& last = curve.points.back();
  std::vector parts{fmt::format("{} with {}", result(first), count_text(first.active))};
  if (const GroupPoint& most =
          *std::ranges::max_element(curve.points, {}, &GroupPoint::achieved_per_s);
      !curve.offered_per_s && &most != &first && &most != &last) {
    parts.push_back(fmt::format("{} with {}", result(most), count_text(most.active)));
  }
  parts.push_back(fmt::format("{} with {}", result(last), count_text(last.active)));
  return fmt::format("{} had {} active groups", curve.label, listed(parts));
}

Table slope_table(const GroupCurves& curves) {
  Table table{.columns = {{"an idle group", Align::kText}}};
  for (const CostUnit& unit : kUnits) {
    table.columns.push_back({std::string(unit.title)});
  }
  for (const GroupCurve& curve : curves) {
    if (std::ranges::none_of(curve.slopes, [](const auto& slope) { return slope.has_value(); })) {
      continue;
    }
    std::vector<Cell>& row = table.rows.emplace_back(1, Cell(curve.label, Tone::kStrong));
    for (std::size_t i = 0; i < kUnits.size(); ++i) {
      const auto& slope = curve.slopes.at(i);
      const double size = kUnits.at(i).size;
      const bool has_margin =
          slope && (i == kCores ||
                    slope->high - slope->mean > 0.15 * std::max(std::abs(slope->mean), 0.1 * size));
      row.emplace_back(
          !slope ? "-"
                 : slope_text(slope->mean / size) +
                       (has_margin ? " ± " + slope_text((slope->high - slope->mean) / size) : ""));
    }
  }
  return table;
}

Cell outcome_cell(const GroupPoint& point, bool has_target) {
  if (point.outcome == Outcome::kFailed || point.outcome == Outcome::kInvalid) {
    return {point.outcome == Outcome::kFailed ? "FAILED" : "INVALID", Tone::kBad};
  }
  const bool is_met = point.outcome == Outcome::kMet;
  const std::string verdict = !has_target ? "" : is_met ? "met" : "missed";
  return {verdict + (point.is_suspect ? "*" : ""), is_met ? Tone::kGood : Tone::kDoubt};
}

Table count_table(const GroupCurves& curves, bool varies_active) {
  Table table{
      .columns = varies_active
                     ? std::vector<Column>{{"groups"}, {"active"}, {"achieved/s"}, {"entries/sync"}}
                     : std::vector<Column>{{"groups"}, {"election, s"}}};
  append(
      table.columns,
      std::vector<Column>{{"p50, ms"}, {"p99, ms"}, {"MiB"}, {"CPU, %"}, {"target", Align::kText}});
  for (const GroupCurve& curve : curves) {
    if (curve.varies_active() != varies_active) {
      continue;
    }
    table.rows.push_back(
        {Cell(fmt::format("{}, {}", curve.label, load_text(curve)), Tone::kStrong)});
    for (const GroupPoint& point : curve.points) {
      std::vector<Cell>& row = table.rows.emplace_back(1, count_text(point.groups));
      append(row, varies_active ? std::vector<Cell>{count_text(point.active),
                                                    whole_text(point.achieved_per_s),
                                                    decimal_text(point.entries_per_sync, 1)}
                                : std::vector<Cell>{decimal_text(point.election_s, 1)});
      append(row, std::vector<Cell>{millis_of(point.p50_ns), millis_of(point.p99_ns),
                                    whole_text(point.costs[kMemory], kUnits[kMemory].size),
                                    whole_text(point.costs[kCores], kUnits[kCores].size),
                                    outcome_cell(point, curve.offered_per_s.has_value())});
    }
  }
  return table;
}

/// What one chart shows of each point.
struct Chart {
  std::string title;
  std::string caption;
  std::string unit;  ///< A key of `kUnits` in page/group_charts.js.
  std::function<std::optional<double>(const GroupPoint&)> value;
};

void add_chart(const Chart& chart, const GroupCurves& curves, bool varies_active,
               const Subject& subject, Figures& figures) {
  record::Json series = record::Json::array();
  std::map<std::string, int> earlier;
  for (const GroupCurve& curve : curves) {
    record::Json points = record::Json::array();
    for (const GroupPoint& point : curve.points) {
      if (const auto value = chart.value(point);
          value > 0 && curve.varies_active() == varies_active) {
        points.push_back({{"x", varies_active ? point.active : point.groups},
                          {"y", value.value_or(0)},
                          {"suspect", point.is_suspect}});
      }
    }
    if (!points.empty()) {
      series.push_back({{"label", curve.label},
                        {"colour", subject.colour_of(curve.conditions.system)},
                        {"dashed", earlier[curve.conditions.system]++ > 0},
                        {"points", std::move(points)}});
    }
  }
  if (!series.empty()) {
    figures.push_back(
        {.title = chart.title,
         .caption = chart.caption,
         .kind = "groups",
         .data = {{"series", std::move(series)},
                  {"unit", chart.unit},
                  {"counted", varies_active ? "active groups" : "groups"},
                  {"target", chart.unit == "micros" && !varies_active ? subject.target_json()
                                                                      : record::Json::array()}},
         .about = (varies_active ? "active " : "") + chart.unit});
  }
}

/// A time that some run never reached is worse than any other, so it is not left out.
Cell median_time(const std::vector<const SweepRow*>& runs, std::optional<double> SweepRow::*time) {
  const double median = analysis::median(to_vector<double>(
      runs, [time](const SweepRow* run) { return (run->*time).value_or(HUGE_VAL); }));
  return std::isfinite(median) ? Cell(decimal_text(median, 2)) : Cell("never", Tone::kDoubt);
}

}  // namespace

std::string groups_sentence(const GroupCurves& curves, const analysis::Target& target) {
  std::vector<std::string> fits;
  std::vector<std::string> actives;
  std::set<std::string> loads;
  for (const GroupCurve& curve : curves) {
    (curve.varies_active() ? actives : fits)
        .push_back(curve.varies_active() ? active_clause(curve) : fit_clause(curve));
    loads.insert(load_text(curve));
  }
  const std::string at = loads.size() == 1 ? " at " + *loads.begin() : "";
  std::string text =
      fits.empty() ? "" : fmt::format("With {}{}, {}.", target_text(target), at, listed(fits));
  if (!actives.empty()) {
    text += fmt::format("{}With one node leading all active groups, {}.", text.empty() ? "" : " ",
                        fmt::join(actives, "; "));
  }
  return text;
}

Section groups_section(const GroupCurves& curves) {
  Section section{.title = "Raft groups", .id = "groups"};
  Notes notes{
      {"Costs are means over the nodes. Election: until the groups that started last had "
       "leaders."}};
  if (Table slopes = slope_table(curves); !slopes.rows.empty()) {
    section.add(std::move(slopes));
    notes.lines.emplace_back(
        "An idle group: the slope over three counts or more; for CPU time and packets, only those "
        "that left a fifth of the cores free. ±: its 95 % confidence interval, shown for CPU time "
        "and above 15 %.");
  }
  section.blocks +=
      table_block(count_table(curves, false)) + table_block(count_table(curves, true));
  if (std::ranges::any_of(curves, [](const GroupCurve& curve) {
        return contains(curve.points, true, &GroupPoint::is_suspect);
      })) {
    notes.lines.emplace_back("*: a measurement was SUSPECT.");
  }
  section.add(std::move(notes));
  return section;
}

Figures group_charts(const GroupCurves& curves, const Subject& subject) {
  const auto p99_us = [](const GroupPoint& point) {
    return point.p99_ns ? std::optional(*point.p99_ns / 1e3) : std::nullopt;
  };
  const auto cost = [](std::size_t index) {
    return [index](const GroupPoint& point) {
      const auto& value = point.costs.at(index);
      return value ? std::optional(*value / kUnits.at(index).size) : std::nullopt;
    };
  };
  Figures figures;
  const auto add = [&](bool varies_active, const Chart& chart) {
    add_chart(chart, curves, varies_active, subject, figures);
  };
  add(false, {"p99 of the active groups as idle ones are added",
              "The red line is the target. Rings: the measurement is suspect.", "micros", p99_us});
  add(false, {"Memory of a node", "Resident memory at the end of the load, in MiB.", "mebibytes",
              cost(kMemory)});
  add(false, {"CPU time of a node", "In % of a core, including the load of the active groups.",
              "percent", cost(kCores)});
  add(true, {"Throughput by active groups",
             "One node leads all active groups. Rings: the measurement is suspect.", "rate",
             &GroupPoint::achieved_per_s});
  add(true,
      {"Entries per sync by active groups", "The log entries of a node, divided by its syncs.",
       "entries", &GroupPoint::entries_per_sync});
  return figures;
}

Blocks failover_blocks(const std::vector<SweepRow>& rows) {
  std::map<std::string, std::map<analysis::Conditions, std::vector<const SweepRow*>>> by_fault;
  for (const SweepRow& row : rows) {
    if (row.failover_groups > row.failover_kept_leader ||
        (row.failover_groups && row.fault_outage_s > 0)) {
      by_fault[row.fault][row.conditions()].push_back(&row);
    }
  }
  Table table{.columns = {{"system", Align::kText},
                          {"groups"},
                          {"affected"},
                          {"half, s"},
                          {"99 %, s"},
                          {"all, s"},
                          {"kept"},
                          {"leaderless"}}};
  for (const auto& [fault, configurations] : by_fault) {
    table.rows.push_back({Cell(fault)});
    for (const auto& [conditions, runs] : configurations) {
      std::vector<analysis::Conditions> same_system{conditions};
      for (const auto& [other, its_runs] : configurations) {
        if (other.system == conditions.system && other != conditions) {
          same_system.push_back(other);
        }
      }
      const std::string apart = analysis::all_apart(same_system).front();
      const auto most = [&all = runs](std::optional<std::uint64_t> SweepRow::*count) {
        return (std::ranges::max(all, {}, count)->*count).value_or(0);
      };
      const std::uint64_t leaderless = most(&SweepRow::groups_without_leader);
      table.rows.push_back({"  " + conditions.system + (apart.empty() ? "" : ", " + apart),
                            count_text(most(&SweepRow::groups)),
                            count_text(most(&SweepRow::failover_groups)),
                            median_time(runs, &SweepRow::failover_half_s),
                            median_time(runs, &SweepRow::failover_p99_s),
                            median_time(runs, &SweepRow::failover_all_s),
                            count_text(most(&SweepRow::failover_kept_leader)),
                            {count_text(leaderless), leaderless > 0 ? Tone::kBad : Tone::kPlain}});
    }
  }
  if (table.rows.empty()) {
    return {};
  }
  return {{std::move(table)},
          {Notes{{"affected: the groups that the fault's nodes led; times: the median until that "
                  "share of them had a new leader; "
                  "kept: they elected none during the fault; leaderless: at the end. Counts are "
                  "the highest of the repeats."}}}};
}

Section failover_section(const Subject& subject) {
  return {
      .title = "Mass failover", .id = "failover", .blocks = failover_blocks(subject.inputs.rows)};
}

}  // namespace raftperf::report
