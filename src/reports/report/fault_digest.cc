// SPDX-License-Identifier: Apache-2.0
#include "report/fault_digest.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>

#include "base/escape.h"
#include "report/run_details.h"

namespace raftperf::report {

bool has_many_faults(const record::RunRecord& record) {
  constexpr std::size_t kStepsListed = 12;
  return record.faults.size() > kStepsListed;
}

std::string brief_schedule_text(const record::RunRecord& record) {
  constexpr std::ptrdiff_t kEntriesNamed = 4;
  const std::string schedule = record.option("fault");
  const std::ptrdiff_t entries = 1 + std::ranges::count(schedule, ',');
  return entries <= kEntriesNamed ? schedule_text(schedule) : fmt::format("{} faults", entries);
}

Blocks fault_digest(const record::RunRecord& record) {
  std::map<std::string, std::uint64_t> by_kind;
  std::uint64_t unconfirmed = 0;
  std::uint64_t elections = 0;
  for (const record::FaultRecord& step : record.faults) {
    elections += step.elections;
    if (!step.healing) {
      ++(step.confirmed ? by_kind[step.fault.substr(0, step.fault.find_first_of(":@"))]
                        : unconfirmed);
    }
  }
  std::vector<std::string> parts;
  parts.reserve(by_kind.size() + 1);
  for (const auto& [kind, count] : by_kind) {
    parts.push_back(fmt::format("{} {}", count, printable_text(kind)));
  }
  if (unconfirmed > 0) {
    parts.push_back(fmt::format("{} NOT CONFIRMED", unconfirmed));
  }
  const bool is_known = std::ranges::any_of(record.faults, &record::FaultRecord::knows_elections);
  return field(
      "faults",
      {fmt::format("{}; {} (--verbose lists each fault)", fmt::join(parts, ", "),
                   is_known ? fmt::format("{} election{}", elections, elections == 1 ? "" : "s")
                            : "elections unknown")});
}

}  // namespace raftperf::report
