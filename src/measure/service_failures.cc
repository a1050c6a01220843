// SPDX-License-Identifier: Apache-2.0
#include "measure/service_failures.h"

#include <fmt/format.h>

#include "base/numbers.h"
#include "base/units.h"
#include "config/secrets.h"

namespace raftperf::run {

bool has_refused(const load::Summary& summary) {
  constexpr std::uint64_t kRefusalsMin = 10;  // A short trial has few operations.
  load::Books books = summary.books;
  books.add(summary.warmup_books);
  // An overloaded server may shed load with errors, about as much as it fails to answer.
  const std::uint64_t unanswered = books.dropped_total() + books.count(load::Unknown::kTimeout);
  const std::uint64_t unexplained = summary.refused - std::min(summary.refused, unanswered);
  return unexplained >= kRefusalsMin &&
         static_cast<double>(unexplained) >=
             load::kFailedShareMax * static_cast<double>(books.scheduled);
}

void note_service_failure(const RunResult& result, SessionState& state) {
  if (!state.plan.is_in_experiment || !state.record.failures.empty()) {
    return;
  }
  const load::Summary& summary = result.summary;
  load::Books books = summary.books;
  books.add(summary.warmup_books);
  // If no request has ever succeeded, the requests themselves may be wrong.
  state.has_served = state.has_served || books.ok > 0;
  if (has_refused(summary) && state.has_served) {
    const double refused =
        static_cast<double>(summary.refused) / static_cast<double>(books.scheduled);
    const std::string reply = record::server_line(
        record::without_credentials(result.refusal.words, state.load.driver.settings));
    state.record.failures.push_back(
        {.code = "refused_requests",
         .at_s = summary.measure_s(),
         .detail = fmt::format("it refused {} of the requests{}{}", report::percent_text(refused),
                               reply.empty() ? "" : ": ", reply)});
  }
  // A turn lasts until every request has ended, so a hang in it runs into the timeout. A timeout
  // below the default may be meant to cut off slow replies.
  const std::uint64_t timeouts = summary.silent_timeouts;
  if (summary.turns > 0 && timeouts >= summary.slots && state.load.timeout >= RunPlan().timeout &&
      state.record.cluster.leader_changes == 0) {
    state.record.failures.push_back(
        {.code = "stopped_serving",
         .at_s = summary.measure_s(),
         .detail = fmt::format("it did not answer {} requests within {}",
                               report::count_text(timeouts), format_duration(state.load.timeout))});
  }
}

}  // namespace raftperf::run
