// SPDX-License-Identifier: Apache-2.0
#include "measure/service_failures.h"

#include <fmt/format.h>

#include "base/numbers.h"
#include "base/units.h"
#include "config/secrets.h"

namespace raftperf::run {

void note_service_failure(const RunResult& result, SessionState& state) {
  if (!state.plan.is_in_experiment || !state.record.failures.empty()) {
    return;
  }
  const load::Summary& summary = result.summary;
  load::Books books = summary.books;
  books.add(summary.warmup_books);
  const std::uint64_t timeouts = books.count(load::Unknown::kTimeout);
  const bool is_overloaded = books.dropped_total() + timeouts > 0;
  const double refused = static_cast<double>(summary.refused) /
                         static_cast<double>(std::max<std::uint64_t>(1, books.scheduled));
  // If no request has ever succeeded, the requests themselves may be wrong.
  state.has_served = state.has_served || books.ok > 0;
  if (refused >= load::kFailedShareMax && !is_overloaded && state.has_served) {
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
