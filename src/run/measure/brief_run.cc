// SPDX-License-Identifier: Apache-2.0
#include "measure/brief_run.h"

namespace raftperf::run {

using namespace std::chrono_literals;

std::optional<load::Summary> measure_briefly(const RunPlan& plan,
                                             const drivers::DriverFactory& factory,
                                             const Signals& signals) {
  // The first interruption ends it: nobody waits for the answers of a stub.
  Signals own;
  const ObserverCallbacks pass_on{.sampled = [&] {
    if (signals.stopping()) {
      own.abandon();
    }
  }};
  auto result = execute(plan, factory, own, pass_on);
  // Of a protocol whose replies the stub does not know nothing is ok.
  return result && !own.stopping() && result->summary.books.ok > 0
             ? std::optional(std::move(result->summary))
             : std::nullopt;
}

std::optional<load::Summary> closed_loop(RunPlan plan, std::uint32_t outstanding,
                                         const drivers::DriverFactory& factory,
                                         const Signals& signals) {
  plan.mode = load::LoadMode::kClosed;
  plan.outstanding = outstanding;
  plan.workers = 1;
  plan.schedule.warmup = 50ms;
  plan.schedule.measure = 250ms;
  return measure_briefly(plan, factory, signals);
}

}  // namespace raftperf::run
