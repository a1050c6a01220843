// SPDX-License-Identifier: Apache-2.0
#include "report/closed_loop.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>

#include "analysis/median_rows.h"
#include "analysis/trial.h"
#include "base/numbers.h"
#include "report/point_rows.h"
#include "report/run_series.h"
#include "report/sections.h"

namespace raftperf::report {
namespace {

using analysis::SweepRow;

bool is_closed(const SweepRow& row) { return row.mode == "closed"; }

std::string clients_text(const SweepRow& row) {
  return row.outstanding
             ? fmt::format("{} client{}", *row.outstanding, *row.outstanding == 1 ? "" : "s")
             : "closed loop";
}

std::vector<NamedPoint> named(std::vector<SweepRow> rows) {
  const std::vector<std::string> names = configuration_names({rows.begin(), rows.end()});
  std::vector<NamedPoint> points;
  points.reserve(rows.size());
  for (std::size_t i = 0; i < rows.size(); ++i) {
    points.push_back({names[i], std::move(rows[i])});
  }
  return points;
}

std::vector<NamedPoint> closed_points(const std::vector<SweepRow>& rows) {
  std::vector<SweepRow> medians = analysis::median_rows(rows);
  std::erase_if(medians, [](const SweepRow& row) {
    return !is_closed(row) || (!row.p50_ns && row.achieved_per_s.value_or(0) <= 0);
  });
  std::ranges::stable_sort(medians, std::greater(), &SweepRow::achieved_per_s);
  std::vector<NamedPoint> points = named(std::move(medians));
  for (auto& [name, row] : points) {
    name += (row.outstanding ? ", " + clients_text(row) : "") +
            (row.has_fault_event() ? ", " + row.fault : "");
  }
  return points;
}

bool offers_rate_of(const SweepRow& open, const SweepRow& closed) {
  constexpr double kRounding = 0.002;
  return !is_closed(open) && open.burst.value_or(1) == 1 && open.p50_ns && open.offered_per_s &&
         std::abs(*open.offered_per_s / closed.achieved_per_s.value_or(0) - 1) < kRounding &&
         analysis::differ_only_in_loop(open, closed);
}

std::vector<Cell> modes_row(const std::string& name, const SweepRow& closed, const SweepRow& open) {
  const double apart = static_cast<double>(open.p50_ns.value_or(0)) /
                           static_cast<double>(closed.p50_ns.value_or(1)) -
                       1;
  return {{name + ", " + clients_text(closed), Tone::kStrong},
          micros_brief_text(closed.p50_ns),
          achieved_text(closed),
          micros_brief_text(open.p50_ns),
          achieved_text(open),
          fmt::format("{:+.1f} %", 100 * apart),
          micros_brief_text(open.lag_p50_ns),
          micros_brief_text(open.lag_max_ns),
          caveat_cell(open)};
}

/// The median over the point's runs. A table without records has only the one rate.
std::string slowest_second(const Subject& subject, const SweepRow& point) {
  std::vector<double> slowest;
  for (const RunInput& run : subject.inputs.runs) {
    const SweepRow& row = run.row;
    if (row.conditions() != point.conditions() || row.mode != point.mode ||
        row.fault != point.fault || row.offered_per_s != point.offered_per_s ||
        row.outstanding != point.outstanding || row.rig == RigStatus::kInvalid) {
      continue;
    }
    const auto seconds = read_second_rows(run.folder / "timeline.csv",
                                          {.to_s = std::floor(run.record.window.measure_s)});
    if (seconds && !seconds->rows.empty()) {
      slowest.push_back(std::ranges::min(seconds->rows, {}, &SecondRow::ok_per_s).ok_per_s);
    }
  }
  return !slowest.empty()   ? rate_text(analysis::median(std::move(slowest)))
         : !point.scheduled ? achieved_text(point)
                            : "-";
}

}  // namespace

Table closed_table(const std::vector<SweepRow>& rows) {
  Table table{.columns = {{"system", Align::kText},
                          {"achieved"},
                          {"p50, µs"},
                          {"p99, µs"},
                          {"p99.99, µs"},
                          {"max, µs"},
                          {"Little"}}};
  for (const auto& [name, row] : closed_points(rows)) {
    table.rows.push_back({{name, Tone::kStrong},
                          achieved_text(row),
                          micros_brief_text(row.p50_ns),
                          micros_brief_text(row.p99_ns),
                          micros_brief_text(row.p99_99_ns),
                          micros_brief_text(row.max_ns),
                          row.little_ratio ? fmt::format("{:.3f}", *row.little_ratio) : "-"});
  }
  return table;
}

std::string closed_sentence(const std::vector<SweepRow>& rows) {
  const std::vector<NamedPoint> points = closed_points(rows);
  if (points.empty()) {
    return "";
  }
  const auto& [name, row] = points.front();
  return fmt::format(
      "{} {}{}: {}.{}",
      points.size() > 1 ? "The fastest closed loop completes" : "The closed loop completes",
      achieved_text(row), row.p50_ns ? " at a p50 of " + latency_text(row.p50_ns) : "", name,
      row.rig == RigStatus::kSuspect ? " That measurement is SUSPECT." : "");
}

Table modes_table(const std::vector<SweepRow>& rows) {
  Table table{.columns = {{"system", Align::kText},
                          {"closed p50, µs"},
                          {"at"},
                          {"open p50, µs"},
                          {"at"},
                          {"apart"},
                          {"lag p50, µs"},
                          {"lag max, µs"},
                          {"", Align::kText}},
              .place = Table::Place::kPageOnly};
  std::map<std::int64_t, std::vector<SweepRow>> by_window;  // A short trial run is no partner.
  for (const SweepRow& row : rows) {
    if (row.fault.empty() && row.trial.empty()) {
      by_window[std::llround(row.measure_s.value_or(0))].push_back(row);
    }
  }
  for (const auto& [window, own] : by_window) {
    const std::vector<SweepRow> points = analysis::median_rows(own);
    std::vector<SweepRow> closed;
    std::ranges::copy_if(points, std::back_inserter(closed),
                         [](const SweepRow& row) { return is_closed(row) && row.p50_ns > 0; });
    for (const auto& [name, row] : named(std::move(closed))) {
      for (const SweepRow& open : points) {
        if (offers_rate_of(open, row)) {
          table.rows.push_back(modes_row(name, row, open));
        }
      }
    }
  }
  return table;
}

Section closed_section(const Subject& subject) {
  Section section{.title = "Closed loop", .id = "closed"};
  std::vector<NamedPoint> points = closed_points(subject.inputs.rows);
  if (points.empty()) {
    return section;
  }
  section.add(Paragraph(
      "Each response triggers the next request, so the load falls when the cluster slows down. "
      "Pauses are under-represented. Of several repeats, the table has the overall throughput and "
      "the median of each latency. Little's ratio is throughput × mean latency ÷ clients, and "
      "should be within 10 % of 1."));
  std::erase_if(points, [](const NamedPoint& point) { return !point.row.p50_ns; });
  if (points.size() > 1) {
    section.add(Figures{
        ranges_chart(subject, "Latency from p50 to maximum",
                     "The red line is the target. Rings: the measurement is suspect.", points)});
  }
  section.add(closed_table(subject.inputs.rows));
  return section;
}

Section modes_section(const Subject& subject) {
  Section section{.title = "Closed against open loop", .id = "modes"};
  if (Table table = modes_table(subject.inputs.rows); !table.rows.empty()) {
    section.add(Paragraph(
        "The open loop offers the rate that the closed loop achieved. Well below the knee, their "
        "medians should be within 15 % of each other. Lag is how late the open loop sent."));
    section.add(std::move(table));
  }
  return section;
}

Section paused_section(const Subject& subject) {
  Section section{.title = "A paused leader in both loops", .id = "paused"};
  std::vector<SweepRow> points = analysis::median_rows(subject.inputs.rows);
  std::erase_if(points, [](const SweepRow& row) {
    return !row.fault.starts_with("stop-leader") || row.fault.find(',') != std::string::npos;
  });
  if (std::ranges::all_of(points, is_closed) || std::ranges::none_of(points, is_closed)) {
    return section;
  }
  std::vector<analysis::Conditions> configurations;
  std::ranges::transform(points, std::back_inserter(configurations),
                         analysis::without_loop_options);
  const std::vector<std::string> names = configuration_names(configurations);
  Table table{.columns = {{"system", Align::kText},
                          {"load", Align::kText},
                          {"slowest second"},
                          {"p99, µs"},
                          {"max, µs"},
                          {"lag p50, µs"}},
              .place = Table::Place::kPageOnly};
  for (std::size_t i = 0; i < points.size(); ++i) {
    const SweepRow& row = points[i];
    table.rows.push_back({{names[i], Tone::kStrong},
                          is_closed(row)      ? clients_text(row)
                          : row.offered_per_s ? offered_text(*row.offered_per_s) + " offered"
                                              : "open loop",
                          slowest_second(subject, row),
                          micros_brief_text(row.p99_ns),
                          micros_brief_text(row.max_ns),
                          micros_brief_text(row.lag_p50_ns)});
  }
  section.add(Paragraph(
      "An open loop keeps sending during the pause, so its rate holds and its tail shows the wait. "
      "A closed loop falls silent, and records only one slow operation for each client."));
  section.add(std::move(table));
  return section;
}

}  // namespace raftperf::report
