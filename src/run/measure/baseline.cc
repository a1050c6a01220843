// SPDX-License-Identifier: Apache-2.0
#include "measure/baseline.h"

#include <algorithm>

#include "drivers/protocol.h"
#include "measure/brief_run.h"
#include "stub/stub_process.h"

namespace raftperf::run {
namespace {

// More are outstanding in an open loop only when a system is slow, which a stub is not.
constexpr std::uint32_t kOutstandingMax = 1000;
// Long enough to meet what a busy machine does to a tail, and short beside a run.
constexpr std::chrono::milliseconds kFloorWarmup{200};
constexpr std::chrono::milliseconds kFloorMeasure{2000};

}  // namespace

record::FloorRecord measure_floor(const RunPlan& plan, const drivers::DriverFactory& factory,
                                  const std::filesystem::path& stub_program,
                                  const std::vector<std::string>& stub_arguments,
                                  const Signals& signals) {
  record::FloorRecord floor;
  auto stub = stub::StubProcess::start(stub_program, stub_arguments);
  if (!stub) {
    return floor;
  }
  RunPlan null_plan = plan;
  null_plan.driver.nodes = {stub->endpoint()};
  // The stub knows neither TLS nor users.
  for (const drivers::AccessSetting& access : drivers::protocol_named(factory.protocol).access) {
    null_plan.driver.settings.erase(access.name);
  }
  null_plan.send_to = load::SendTo::kLeader;
  null_plan.leader = 0;
  null_plan.workload.mix = {};  // Nor does it keep objects.
  // Many outstanding first: a client library in a virtual machine is slow until it was used.
  const std::uint32_t outstanding = std::min(plan.outstanding, kOutstandingMax);
  if (const auto full = closed_loop(null_plan, outstanding, factory, signals)) {
    floor.rate_max_per_s = full->achieved_per_s();
  }
  if (const auto single = closed_loop(null_plan, 1, factory, signals)) {
    if (const auto p50 = single->histograms.service.at(load::kP50)) {
      floor.service_p50_ns = p50->count();
    }
  }
  if (plan.mode == load::LoadMode::kOpen) {
    null_plan.schedule.warmup = std::min<load::Duration>(plan.schedule.warmup, kFloorWarmup);
    null_plan.schedule.measure = std::min<load::Duration>(plan.schedule.measure, kFloorMeasure);
    // Of a load that changes the server gets the highest rate: what it can do there it can do
    // below.
    null_plan.schedule.rate = null_plan.schedule.highest_rate();
    null_plan.schedule.changes.clear();
    null_plan.schedule.recorded.reset();
    if (const auto same = measure_briefly(null_plan, factory, signals)) {
      floor.response = record::summarize(same->histograms.response);
    }
  }
  (void)stub->stop();  // with SIGTERM: one that keeps buffers in shared memory removes them
  return floor;
}

}  // namespace raftperf::run
