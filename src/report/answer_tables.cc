// SPDX-License-Identifier: Apache-2.0
#include <fmt/format.h>

#include "base/numbers.h"
#include "kubernetes/report/kubernetes_text.h"
#include "report/answer_parts.h"
#include "report/capacity_text.h"
#include "report/cost_table.h"
#include "report/ranking.h"
#include "report/set_up.h"

namespace raftperf::report {
namespace {

using analysis::Answer;
using analysis::SystemAnswer;
using Limit = SystemAnswer::Limit;

Cell carried_cell(const SystemAnswer& system) {
  if (!is_known(system)) {
    return {system.limit == Limit::kMachine ? "cannot tell" : "-", Tone::kQuiet};
  }
  if (!headline_rate(system)) {
    return {"< " + load_text(system, system.missed_per_s.value_or(0), Rounding::kUp),
            Tone::kStrong};
  }
  if (system.capacity && system.capacity->lacks_hold) {
    return {"not confirmed", Tone::kDoubt};
  }
  return {(system.limit == Limit::kSystem ? "" : "≥ ") + load_text(system, *headline_rate(system)),
          Tone::kStrong};
}

Cell belief_cell(const SystemAnswer& system) {
  if (doubt_of(system).empty()) {
    return {"yes", Tone::kGood};
  }
  if (system.doubt == "not judged") {
    return {"not judged", Tone::kQuiet};
  }
  return system.limit == Limit::kNotMeasured ? Cell("no", Tone::kBad)
                                             : Cell("SUSPECT", Tone::kDoubt);
}

std::string cost_text(const std::optional<double>& micros) {
  return micros ? fmt::format("{:.{}f}", *micros, *micros < 9.95 ? 1 : 0) : "-";
}

std::vector<Column> point_columns(bool cpu) {
  std::vector<Column> columns{{"p50 ms"}, {"p99 ms"}};
  if (cpu) {
    append(columns, {{"leader us"}, {"follower us"}, {"client us"}});
  }
  return columns;
}

std::vector<Cell> point_cells(const analysis::Point& point, bool cpu) {
  std::vector<Cell> cells{millis_text(point.p50_ns), millis_text(point.p99_ns)};
  if (cpu) {
    append(cells, {cost_text(point.leader_cpu_us), cost_text(point.follower_cpu_us),
                   cost_text(point.client_cpu_us)});
  }
  return cells;
}

}  // namespace

std::vector<Table> answer_tables(const Answer& answer) {
  const bool cpu = has_cpu(answer);
  const bool searched = is_searched(answer);
  const bool is_quick = is_throughput_only(answer);
  Table table{.columns = {{"system", Align::kText}, {searched ? "throughput" : "sustains"}}};
  using Columns = std::vector<Column>;
  append(table.columns, is_quick   ? Columns{{"its range, /s"}, {"limit", Align::kText}}
                        : searched ? Columns{{"sustains"},
                                             {edge_title(answer.systems.front().per_node_per_s)},
                                             {"stalled"},
                                             {"limit", Align::kText}}
                                   : point_columns(cpu));
  table.columns.push_back({"valid", Align::kText});
  Table common{.columns = {{"at " + offered_text(answer.common_per_s.value_or(0)), Align::kText}}};
  append(common.columns, point_columns(cpu));
  for (const std::size_t i : order_by(analysis::Question::kThroughput, answer)) {
    const SystemAnswer& system = answer.systems[i];
    std::vector<Cell> row{{system.label, Tone::kStrong}};
    if (searched) {
      row.push_back(throughput_cell(system));
    }
    if (!is_quick) {
      row.push_back(carried_cell(system));
    }
    append(row, is_quick   ? throughput_cells(system)
                : searched ? capacity_cells(system)
                           : point_cells(system.at, cpu));
    row.push_back(belief_cell(system));
    table.rows.push_back(std::move(row));
    if (system.common) {
      common.rows.push_back({Cell(system.label, Tone::kStrong)});
      append(common.rows.back(), point_cells(*system.common, cpu));
    }
  }
  std::vector tables{table};
  if (auto pairs = pair_table(answer)) {
    tables.push_back(*std::move(pairs));
  }
  if (auto others = other_targets_table(answer)) {
    tables.push_back(*std::move(others));
  }
  if (!common.rows.empty()) {
    tables.push_back(common);
  }
  if (auto costs = common_cost_table(answer)) {
    tables.push_back(*std::move(costs));
  }
  if (auto set_up = set_up_table(answer)) {
    tables.push_back(*std::move(set_up));
  }
  return tables;
}

}  // namespace raftperf::report
