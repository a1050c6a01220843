// SPDX-License-Identifier: Apache-2.0
#include <fmt/format.h>

#include "base/numbers.h"
#include "kubernetes/report/kubernetes_text.h"
#include "report/answer_parts.h"
#include "report/capacity_text.h"
#include "report/ranking.h"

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
  if (const std::string range = headline_range(system, system.per_node_per_s); !range.empty()) {
    return {range + (system.per_node_per_s ? " nodes" : "/s"), Tone::kDoubt};
  }
  if (system.capacity && system.capacity->lacks_hold) {
    return {load_text(system, *headline_rate(system)) + " (not confirmed)", Tone::kDoubt};
  }
  return {(system.limit == Limit::kSystem ? "" : "≥ ") + load_text(system, *headline_rate(system)),
          Tone::kStrong};
}

Cell belief_cell(const SystemAnswer& system) {
  if (caveat_of(system).empty()) {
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

std::vector<Column> cpu_columns() { return {{"leader us"}, {"follower us"}, {"client us"}}; }

std::vector<Cell> cpu_cells(const analysis::Point& point) {
  return {cost_text(point.leader_cpu_us), cost_text(point.follower_cpu_us),
          cost_text(point.client_cpu_us)};
}

/// "within p99 10 ms"; the headline has a target of several limits.
std::string carried_title(const Answer& answer) {
  const auto& p99 = answer.target.p99_max_ns;
  return p99 && answer.target == analysis::Target{.p99_max_ns = p99}
             ? "within p99 " + latency_text(p99)
             : "within the target";
}

/// A table with a row for each system, built column by column.
class SystemTable {
 public:
  SystemTable(const Answer& answer, std::string title, bool with_versions = false)
      : answer_(answer), order_(order_by(analysis::Question::kThroughput, answer)) {
    table_.rows.resize(order_.size());
    add({{std::move(title), Align::kText}}, [with_versions](const SystemAnswer& system) {
      return Cell(with_versions ? system.title() : system.label, Tone::kStrong);
    });
  }

  /// `cells_of` returns one cell, or one for each column.
  template <typename CellsOf>
  void add(const std::vector<Column>& columns, const CellsOf& cells_of) {
    append(table_.columns, columns);
    for (std::size_t i = 0; i < order_.size(); ++i) {
      append(table_.rows[i], std::vector<Cell>{cells_of(answer_.systems[order_[i]])});
    }
  }

  [[nodiscard]] const Table& table() const { return table_; }

 private:
  const Answer& answer_;
  std::vector<std::size_t> order_;
  Table table_;
};

/// The p50 at the common rate. That of a mixed load would be whichever kind is more frequent.
void add_common_medians(const Answer& answer, SystemTable& systems) {
  using analysis::Point;
  const auto add = [&systems](const std::string& title, std::optional<std::int64_t> Point::*p50) {
    systems.add({{title}}, [p50](const SystemAnswer& each) {
      return latency_text(each.common ? (*each.common).*p50 : std::nullopt);
    });
  };
  const std::string at = " at " + offered_text(answer.common_per_s.value_or(0));
  const bool is_mixed = std::ranges::any_of(answer.systems, [](const SystemAnswer& each) {
    return each.common && each.common->reads_p50_ns && each.common->writes_p50_ns;
  });
  if (is_mixed) {
    add("read p50" + at, &Point::reads_p50_ns);
    add("write p50", &Point::writes_p50_ns);
  } else {
    add("p50" + at, &Point::p50_ns);
  }
}

}  // namespace

Table summary_table(const Answer& answer) {
  SystemTable systems(answer, "system", is_searched(answer));
  if (!is_searched(answer)) {
    systems.add({{"sustains"}}, carried_cell);
    systems.add({{"p50 ms"}}, [](const auto& each) { return millis_text(each.at.p50_ns); });
    systems.add({{"p99 ms"}}, [](const auto& each) { return millis_text(each.at.p99_ns); });
    if (has_cpu(answer)) {
      systems.add(cpu_columns(), [](const auto& each) { return cpu_cells(each.at); });
    }
    systems.add({{"valid", Align::kText}}, belief_cell);
    return systems.table();
  }
  const bool is_quick = is_throughput_only(answer);
  systems.add({{"throughput"}}, [&answer](const SystemAnswer& each) {
    return answer.names_figures_of(each) ? throughput_cell(each) : Cell("FAILED", Tone::kBad);
  });
  if (!answer.pairs.empty()) {
    systems.add(
        {{is_quick ? "ratio (95 % interval)" : "ratio", is_quick ? Align::kText : Align::kNumber}},
        [&](const auto& each) { return relative_text(each, answer, is_quick); });
  }
  if (answer.common_per_s) {
    add_common_medians(answer, systems);
  }
  if (!is_quick) {
    systems.add({{carried_title(answer)}}, carried_cell);
  }
  return systems.table();
}

Table capacity_table(const Answer& answer) {
  SystemTable systems(answer, "system");
  const Column limit{"limited by", Align::kText};
  if (is_throughput_only(answer)) {
    systems.add({{"range of the throughput, /s"}, limit}, throughput_cells);
  } else {
    systems.add({{limit_title(answer.systems.front().per_node_per_s)}, {"stalled"}, limit},
                capacity_cells);
  }
  systems.add({{"valid", Align::kText}}, belief_cell);
  return is_searched(answer) ? systems.table() : Table();
}

Table common_rate_table(const Answer& answer) {
  SystemTable systems(answer, "at " + offered_text(answer.common_per_s.value_or(0)));
  // The runs at the common rate are too short for a p99.
  systems.add({{"p50 ms"}}, [](const SystemAnswer& each) {
    return millis_text(each.common ? each.common->p50_ns : std::nullopt);
  });
  if (has_cpu(answer)) {
    systems.add(cpu_columns(), [](const SystemAnswer& each) {
      return cpu_cells(each.common.value_or(analysis::Point()));
    });
  }
  return answer.common_per_s ? systems.table() : Table();
}

}  // namespace raftperf::report
