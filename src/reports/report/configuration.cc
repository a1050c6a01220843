// SPDX-License-Identifier: Apache-2.0
#include "report/configuration.h"

#include <algorithm>

#include "base/numbers.h"

namespace raftperf::report {
namespace {

Cell log_cell(const std::string& durability) {
  if (durability.empty() || durability == "unknown") {
    return {"unknown", Tone::kQuiet};
  }
  return durability == record::kNoLog ? Cell("none")
         : durability == "memory"     ? Cell("on tmpfs")
         : durability == "page-cache" ? Cell("on disk, not synced")
         : durability == "fsync"      ? Cell("on disk, synced")
                                      : Cell(durability);
}

}  // namespace

Table configuration_table(const analysis::Answer& answer) {
  Table table{.columns = {{"set-up", Align::kText},
                          {"protocol", Align::kText},
                          {"log", Align::kText},
                          {"snapshot every", Align::kText}}};
  for (const analysis::SystemAnswer& system : answer.systems) {
    if (system.row.protocol.empty() ||
        !system.conditions.nodes) {  // The simulated server has none.
      continue;
    }
    table.rows.push_back({Cell(system.label, Tone::kStrong), system.row.protocol,
                          log_cell(system.conditions.durability),
                          system.row.snapshot_entries
                              ? Cell(count_text(*system.row.snapshot_entries) + " entries")
                              : Cell("not stated", Tone::kQuiet)});
  }
  return table;
}

bool mixes_no_log(const analysis::Answer& answer) {
  return std::ranges::count(answer.unlike, "durability") > 0 &&
         std::ranges::any_of(answer.systems, [](const analysis::SystemAnswer& system) {
           return system.conditions.durability == record::kNoLog;
         });
}

}  // namespace raftperf::report
