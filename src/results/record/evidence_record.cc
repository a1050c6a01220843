// SPDX-License-Identifier: Apache-2.0
#include "record/evidence_record.h"

#include "record/run_record.h"

namespace raftperf::record {

double failure_time_s(const RunRecord& record) {
  for (const WriteViolationRecord& violation : record.verification.violations) {
    if (violation.sent_at_s) {
      return *violation.sent_at_s;
    }
  }
  if (const auto& history = record.linearizability;
      history && history->status == SafetyStatus::kViolated) {
    if (!history->stale_read.empty()) {
      return history->stale_read_at_s;
    }
    // The last operation before the final read is the one that a loss contradicts.
    for (std::size_t i = history->spans.size(); i-- > 0;) {
      if (history->spans[i].from_s < record.window.measure_s) {
        return history->spans[i].from_s;
      }
    }
  }
  return record.failures.empty() ? record.window.measure_s : record.failures.front().at_s;
}

}  // namespace raftperf::record
