// SPDX-License-Identifier: Apache-2.0
#include "measure/idle_wait.h"

#include <algorithm>
#include <thread>

#include "measure/brief_run.h"
#include "record/run_record.h"

namespace raftperf::run {

using namespace std::chrono_literals;

load::Duration wait_until_idle(RunPlan plan, const drivers::DriverFactory& factory,
                               load::Duration first_p50, const Signals& signals) {
  constexpr auto kWaitMax = 30s;
  // Operations of a lone client are alike in all runs, whatever these send.
  plan.workload.value_size = load::WorkloadOptions().value_size;
  plan.workload.read_percent = 0;
  plan.timeout = std::min<load::Duration>(plan.timeout, 5s);
  plan.drain = plan.timeout;
  plan.workload.keys = 0;
  plan.workload.mix = {};
  plan.workload.key_size = 0;
  plan.send_to = load::SendTo::kLeader;
  plan.check = HistoryCheck::kOff;
  plan.workload.key_first += load::KeySpace::kKeysMax;
  const auto deadline = std::chrono::steady_clock::now() + kWaitMax;
  while (true) {
    const auto alone = closed_loop(plan, 1, factory, signals);
    const auto p50 = alone ? alone->histograms.response.at(load::kP50) : std::nullopt;
    // Nothing was answered in time: it takes at least that long.
    const load::Duration now = p50.value_or(plan.timeout);
    if (first_p50.count() == 0 || record::is_idle(now.count(), first_p50.count()) ||
        signals.stopping() || std::chrono::steady_clock::now() >= deadline) {
      return now;
    }
    std::this_thread::sleep_for(100ms);
  }
}

}  // namespace raftperf::run
