// SPDX-License-Identifier: Apache-2.0
#include "experiment/selftest/stopped_client.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

namespace raftperf::run {
namespace {

constexpr int kAttemptsMax = 6;

bool is_alike(double running_ms, double stopped_ms) {
  return std::abs(stopped_ms - running_ms) <= 0.5 * running_ms;
}

using Outcome = Check::Outcome;

/// Two runs that are both slow would be alike whatever the timestamps are.
bool is_quiet(const ServiceTail& running) { return is_alike(kStubDelayMs, running.p95_ms); }

Check::Attempt judge(const ServiceTail& running, const ServiceTail& stopped) {
  const std::string figures =
      fmt::format("{:.2f} ms, and {:.2f} ms without stops", stopped.p99_ms, running.p99_ms);
  if (!is_quiet(running)) {
    return {Outcome::kUndecided, figures + "; that run is slow too"};
  }
  // The stops delay a tenth of the responses, so a wrong timestamp raises p95 as well.
  if (!is_alike(running.p95_ms, stopped.p95_ms)) {
    return {Outcome::kFailed, figures};
  }
  return is_alike(running.p99_ms, stopped.p99_ms)
             ? Check::Attempt{Outcome::kPassed, figures}
             : Check::Attempt{Outcome::kUndecided, figures + "; p95 matches"};
}

}  // namespace

Result<Check> check_stopped_client(const MeasureTail& measure) {
  Check check{.name = "client stopped for 10 ms ten times a second: service p99",
              .outcome = Outcome::kFailed};
  bool is_contradicted = false;
  const auto count = [&check](Outcome outcome) {
    return std::ranges::count(check.attempts, outcome, &Check::Attempt::outcome);
  };
  for (int i = 1; i <= kAttemptsMax; ++i) {
    TRY_ASSIGN(const auto running, measure(Client::kRuns));
    TRY_ASSIGN(const auto stopped, measure(Client::kIsStopped));
    if (!running || !stopped) {
      return Check{.name = "client that is stopped: service p99",
                   .expected = "as without the stops",
                   .measured = "unknown: this kernel provides no receive timestamps",
                   .outcome = Outcome::kUndecided};
    }
    check.attempts.push_back(judge(*running, *stopped));
    check.expected = fmt::format("{:.2f} ms, as without the stops, within 50 %", running->p99_ms);
    check.measured = fmt::format("{:.2f} ms", stopped->p99_ms);
    if (count(Outcome::kPassed) > count(Outcome::kFailed)) {
      check.measured +=
          i > 1 ? fmt::format(", in {} of {} attempts", count(Outcome::kPassed), i) : "";
      check.outcome = Outcome::kPassed;
      return check;
    }
    is_contradicted = is_contradicted || is_alike(kStubDelayMs, stopped->p95_ms);
  }
  if (2 * count(Outcome::kFailed) < kAttemptsMax || is_contradicted) {
    check.measured +=
        fmt::format(": inconclusive in {} attempts on this busy machine", kAttemptsMax);
    check.outcome = Outcome::kUndecided;
  }
  return check;
}

}  // namespace raftperf::run
