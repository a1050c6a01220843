// SPDX-License-Identifier: Apache-2.0
#include "report/failure_counts.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/numbers.h"

namespace raftperf::report {

using analysis::SweepRow;
using record::RunRecord;

void add_failures(const SweepRow& row, const RunRecord* record, FailureCounts& counts) {
  const auto add = [&counts](const char* why, std::optional<std::uint64_t> count) {
    if (count.value_or(0) > 0) {
      counts[why] += *count;
    }
  };
  const std::uint64_t told = row.dropped_inflight_cap.value_or(0) +
                             row.dropped_rig_late.value_or(0) + row.dropped_no_leader.value_or(0) +
                             row.dropped_not_accepted.value_or(0);
  add("not sent, in-flight limit", row.dropped_inflight_cap);
  add("not sent, the load generator was late", row.dropped_rig_late);
  add("not sent, no leader", row.dropped_no_leader);
  add("not sent, not accepted by the driver", row.dropped_not_accepted);
  add("not sent", row.dropped.value_or(0) - std::min(told, row.dropped.value_or(0)));
  add("rejected", row.rejected);
  if (record == nullptr) {
    add("unknown outcome", row.unknown);
    return;
  }
  const load::Books& books = record->books;
  add("timed out", books.count(load::Unknown::kTimeout));
  add("connection lost", books.count(load::Unknown::kConnectionLost));
  add("ambiguous response", books.count(load::Unknown::kAmbiguousReply));
  add("in flight at the end", books.count(load::Unknown::kUnanswered));
}

std::string failures_text(const FailureCounts& counts) {
  std::vector<std::pair<std::uint64_t, std::string>> sorted;
  for (const auto& [why, count] : counts) {
    sorted.emplace_back(count, why);
  }
  std::sort(sorted.rbegin(), sorted.rend());
  std::string text;
  for (const auto& [count, why] : sorted) {
    text += fmt::format("{}{} {}", text.empty() ? "" : "; ", count_text(count), why);
  }
  return text;
}

std::string shortfall_text(const std::string& achieved, const std::string& failed,
                           const std::vector<record::FindingRecord>& reasons) {
  const std::string limit =
      reasons.empty()
          ? ""
          : fmt::format(" (limit {})", value_text(reasons.front().limit, reasons.front().unit));
  const bool is_rate = !reasons.empty() && reasons.front().code == "achieved";
  return fmt::format("{} succeeded{}{}", achieved, is_rate ? limit : "",
                     failed.empty() ? "" : " and " + failed + " failed" + (is_rate ? "" : limit));
}

}  // namespace raftperf::report
