// SPDX-License-Identifier: Apache-2.0
#include "report/cost_table.h"

#include "base/numbers.h"
#include "report/cost_text.h"

namespace raftperf::report {
namespace {

using analysis::CostMetric;
using analysis::kCostMetrics;

bool is_shown(const CostMetric& cost_metric, CostMetric::Group group) {
  return cost_metric.group == group && cost_metric.quantity != CostMetric::Quantity::kCpu;
}

void add_group(const analysis::Answer& answer, CostMetric::Group group, Table& table) {
  std::vector<std::vector<Cell>> rows{{Cell(group_title(group))}};
  bool any = false;
  for (const analysis::SystemAnswer& system : answer.systems) {
    if (!system.common) {
      continue;
    }
    rows.push_back({Cell(system.label, Tone::kStrong)});
    for (std::size_t i = 0; i < kCostMetrics.size(); ++i) {
      if (is_shown(kCostMetrics[i], group)) {
        rows.back().emplace_back(quantity_text(kCostMetrics[i].quantity, system.common->costs[i]));
        any = any || system.common->costs[i].has_value();
      }
    }
  }
  if (any) {
    table.rows.insert(table.rows.end(), rows.begin(), rows.end());
  }
}

}  // namespace

Table common_cost_table(const analysis::Answer& answer) {
  Table table{.columns = {{"at " + offered_text(answer.common_per_s.value_or(0)), Align::kText}}};
  for (const CostMetric& cost_metric : kCostMetrics) {
    if (is_shown(cost_metric, CostMetric::Group::kLeader)) {
      table.columns.push_back({quantity_title(cost_metric.quantity)});
    }
  }
  add_group(answer, CostMetric::Group::kLeader, table);
  add_group(answer, CostMetric::Group::kFollower, table);
  return table;
}

}  // namespace raftperf::report
