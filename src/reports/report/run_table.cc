// SPDX-License-Identifier: Apache-2.0
#include <fmt/format.h>

#include <cmath>

#include "base/numbers.h"
#include "report/terminal.h"

namespace raftperf::report {
namespace {

std::string load_of(const record::RunRecord& record) {
  if (record.window.offered_per_s) {
    return offered_text(*record.window.offered_per_s);
  }
  const std::string threads = record.option("threads");
  return threads.empty() ? "closed" : threads + " clients";
}

}  // namespace

Table run_table(const std::vector<record::RunRecord>& records) {
  Table table{.columns = {{"system", Align::kText, 14},
                          {"offered", Align::kNumber, 11},
                          {"achieved", Align::kNumber, 9},
                          {"p50 ms", Align::kNumber, 6},
                          {"p99 ms", Align::kNumber, 6},
                          {"failed", Align::kNumber, 6},
                          {"verdict", Align::kText}}};
  for (const record::RunRecord& record : records) {
    const record::LatencyRecord& latency = record.response;
    table.rows.push_back({record.system, load_of(record),
                          offered_text(std::round(record.window.achieved_per_s)),
                          millis_text(latency.at(load::kP50)), millis_text(latency.at(load::kP99)),
                          percent_text(failed_share(record.books)),
                          record.safety.status == SafetyStatus::kViolated
                              ? "SAFETY VIOLATED"
                              : fmt::format("{}, {}", record.rig.status, record.load.status)});
  }
  return table;
}

}  // namespace raftperf::report
