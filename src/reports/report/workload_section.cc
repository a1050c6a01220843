// SPDX-License-Identifier: Apache-2.0
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <set>

#include "report/run_details.h"
#include "report/sections.h"

namespace raftperf::report {

Section workload_section(const Subject& subject) {
  Section section{.title = "Workload and network", .id = "workload"};
  Table table{.columns = {{"system", Align::kText},
                          {"workload", Align::kText},
                          {"round trip between nodes (first run)", Align::kText}},
              .place = Table::Place::kPageOnly};
  std::set<std::pair<analysis::Conditions, std::string>> seen;
  for (const RunInput& run : subject.inputs.runs) {
    const std::string workload = fmt::format("{}", fmt::join(workload_parts(run.record), "; "));
    const std::string network = fmt::format("{}", fmt::join(network_parts(run.record), "; "));
    if ((!workload.empty() || !network.empty()) &&
        seen.emplace(run.row.conditions(), workload).second) {
      table.rows.push_back({{run.row.system, Tone::kStrong},
                            workload,
                            network.empty() ? Cell("not emulated", Tone::kQuiet) : Cell(network)});
    }
  }
  if (!table.rows.empty()) {
    section.add(std::move(table));
  }
  return section;
}

}  // namespace raftperf::report
