// SPDX-License-Identifier: Apache-2.0
#include "engine/run_result.h"

#include <utility>

namespace raftperf::run {

void add(drivers::TransportStats& to, const drivers::TransportStats& from) noexcept {
  to.connections_asked += from.connections_asked;
  to.connections_live += from.connections_live;
  to.frames_sent += from.frames_sent;
  to.sends += from.sends;
  to.frames_received += from.frames_received;
  to.receives += from.receives;
  to.protocol_errors += from.protocol_errors;
  if (to.runtime.empty()) {
    to.runtime = from.runtime;  // of the process, not of a worker
  }
  if (to.trouble.empty()) {
    to.trouble = from.trouble;
  }
}

RunResult sum_up(load::SummaryBuilder seconds, std::vector<WorkerReport> workers,
                 load::TimePoint start) {
  std::vector<const load::WorkerTotals*> totals;
  totals.reserve(workers.size());
  for (const WorkerReport& worker : workers) {
    totals.push_back(&*worker.totals);
  }
  RunResult result{.summary = std::move(seconds).finish(totals), .workers = std::move(workers)};
  result.start = start;
  bool refusal_lasts = true;
  double busiest = -1;
  for (const WorkerReport& report : result.workers) {
    const load::WorkerFacts& facts = report.totals->facts;
    const auto share = [&facts](load::Duration time) {
      return std::chrono::duration<double>(time) / std::max(facts.looped, load::Duration{1});
    };
    if (share(facts.busy) > busiest) {
      busiest = share(facts.busy);
      result.summary.cpu_wait_share = share(report.cpu_wait);
      result.summary.overslept_share = share(report.overslept);
    }
    add(result.transport, report.transport);
    result.connections_at_start += report.connections_at_start;
    result.request_bytes = report.request_bytes;
    result.pace = report.pace;
    refusal_lasts = refusal_lasts && report.refusal.lasts;
    if (!report.refusal.words.empty() && report.refusal.since > result.refusal.since) {
      result.refusal = report.refusal;
    }
  }
  result.refusal.lasts = refusal_lasts;
  return result;
}

}  // namespace raftperf::run
