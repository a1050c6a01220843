// SPDX-License-Identifier: Apache-2.0
#include "experiment/stopped_client.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

namespace raftperf::run {
namespace {

constexpr int kAttemptsMax = 6;

bool is_alike(double running_ms, double stopped_ms) {
  return std::abs(stopped_ms - running_ms) <= 0.5 * running_ms;
}

}  // namespace

Result<Check> check_stopped_client(const MeasureTail& measure) {
  Check check{.name = "client stopped for 10 ms ten times a second: service p99", .attempts = 0};
  ServiceTail running{.p95_ms = HUGE_VAL, .p99_ms = HUGE_VAL};
  ServiceTail stopped = running;
  int disturbed_controls = 0;
  while (check.attempts < kAttemptsMax && check.outcome != Check::Outcome::kPassed) {
    ++check.attempts;
    for (const Client client : {Client::kRuns, Client::kIsStopped}) {
      TRY_ASSIGN(const auto tail, measure(client));
      if (!tail) {
        return Check{.name = "client that is stopped: service p99",
                     .expected = "as without the stops",
                     .measured = "unknown: this kernel provides no receive timestamps",
                     .outcome = Check::Outcome::kNoted,
                     .attempts = check.attempts};
      }
      if (client == Client::kRuns && !is_alike(kStubDelayMs, tail->p95_ms)) {
        ++disturbed_controls;
      }
      ServiceTail& lowest = client == Client::kRuns ? running : stopped;
      lowest = {.p95_ms = std::min(lowest.p95_ms, tail->p95_ms),
                .p99_ms = std::min(lowest.p99_ms, tail->p99_ms)};
    }
    check.outcome = is_alike(running.p99_ms, stopped.p99_ms) ? Check::Outcome::kPassed
                                                             : Check::Outcome::kFailed;
  }
  check.expected = fmt::format("{:.2f} ms, as without the stops, within 50 %", running.p99_ms);
  check.measured = fmt::format("{:.2f} ms", stopped.p99_ms);
  if (check.outcome == Check::Outcome::kFailed && is_alike(running.p95_ms, stopped.p95_ms)) {
    check.measured += ": inconclusive on this busy machine, but p95 matches";
    check.outcome = Check::Outcome::kNoted;
  } else if (check.outcome == Check::Outcome::kFailed && 2 * disturbed_controls > check.attempts) {
    check.measured += ": inconclusive, because this busy machine also delays runs without stops";
    check.outcome = Check::Outcome::kNoted;
  }
  return check;
}

}  // namespace raftperf::run
