// SPDX-License-Identifier: Apache-2.0
//
// What a reader needs to repeat a measurement, and to check this report.
#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <tuple>

#include "base/json_text.h"
#include "base/numbers.h"
#include "report/sections.h"

namespace raftperf::report {
namespace {

using analysis::SweepRow;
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
  Section section{.title = "Environment", .id = "environment"};
  std::set<std::string> seen;
  for (const RunInput& run : subject.inputs.runs) {
    if (!run.record.environment || !run.record.environment->is_object()) {
      continue;
    }
    const Json environment = lasting(*run.record.environment);
    Json set_up = environment;
    set_up.erase("client_runtime");  // Its counters differ in every run.
    if (!seen.insert(json_text(set_up, -1)).second) {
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
                          {"dropped, ops"},
                          {"burst, ops"},
                          {"durability", Align::kText},
                          {"measurement", Align::kText},
                          {"load", Align::kText}},
              .place = Table::Place::kPageOnly};
  std::vector<SweepRow> rows = subject.inputs.rows;
  std::stable_sort(rows.begin(), rows.end(), [](const SweepRow& a, const SweepRow& b) {
    return std::tie(a.system, a.mode, a.burst, a.offered_per_s, a.outstanding) <
           std::tie(b.system, b.mode, b.burst, b.offered_per_s, b.outstanding);
  });
  const std::string csv = analysis::sweep_csv(rows);
  for (const SweepRow& row : rows) {
    const std::string closed = !row.rates.empty() ? row.rates
                               : row.outstanding
                                   ? fmt::format("{} clients", *row.outstanding)
                                   : std::string(row.mode == "closed" ? "closed" : "-");
    table.rows.push_back({row.system,
                          row.offered_per_s ? offered_text(*row.offered_per_s) : closed,
                          row.achieved_per_s ? rate_text(*row.achieved_per_s) : "-",
                          micros_brief_text(row.p50_ns),
                          micros_brief_text(row.p99_ns),
                          micros_brief_text(row.lag_p99_ns),
                          row.dropped ? count_text(*row.dropped) : "-",
                          row.burst ? count_text(*row.burst) : "-",
                          row.durability.empty() ? "-" : row.durability,
                          {row.is_violation()            ? "VIOLATED"
                           : row.rig == RigStatus::kNone ? "-"
                                                         : std::string(to_string(row.rig)),
                           row.rig == RigStatus::kInvalid   ? Tone::kBad
                           : row.rig == RigStatus::kSuspect ? Tone::kDoubt
                                                            : Tone::kPlain},
                          row.load == LoadStatus::kNone ? "-" : std::string(to_string(row.load))});
  }
  Section section{.title = "All runs", .id = "rows"};
  section.add(Download{.name = "raftperf.csv",
                       .label = "Download as CSV, with all columns",
                       .text = std::move(csv)});
  section.add(std::move(table));
  return section;
}

}  // namespace raftperf::report
