// SPDX-License-Identifier: Apache-2.0
#include "engine/thread_times.h"

#include <gtest/gtest.h>

#include <thread>

#include "drivers/sim/sim_driver.h"
#include "engine/run.h"

namespace raftperf::run {
namespace {

using namespace std::chrono_literals;

TEST(IterationTime, IsCpuTimeThenWaitingAndThenTheRest) {
  const IterationTime late = split_iteration_time(950ms, {.ran = 290ms, .cpu_wait = 400ms});
  EXPECT_EQ(late.busy, 290ms);
  EXPECT_EQ(late.cpu_wait, 400ms);
  EXPECT_EQ(late.overslept, 260ms);
  const IterationTime spinning = split_iteration_time(100ms, {.ran = 990ms, .cpu_wait = 10ms});
  EXPECT_EQ(spinning.busy, 100ms);
  EXPECT_EQ(spinning.cpu_wait + spinning.overslept, 0ms);
}

class SleepsInEachSend final : public drivers::SimDriver {
 public:
  SleepsInEachSend() : SimDriver({}) {}

  std::size_t submit(std::span<const load::Operation> operations) noexcept override {
    const std::size_t taken = SimDriver::submit(operations);
    std::this_thread::sleep_for(10ms);
    return taken;
  }
};

TEST(IterationTime, AWorkerThatSleepsIsNotBusy) {
  RunPlan plan;
  plan.mode = load::LoadMode::kClosed;
  plan.schedule = {.measure = 1s};
  plan.outstanding = 1;
  plan.timeout = plan.drain = 20s;
  plan.leader = 0;
  plan.driver.nodes = {{.host = "sim", .port = 1}};
  const drivers::DriverFactory sleepy{
      .protocol = "sim", .create = [](const drivers::DriverConfig&) -> Result<drivers::DriverPtr> {
        return drivers::DriverPtr(std::make_unique<SleepsInEachSend>());
      }};
  const auto result = execute(plan, sleepy, Signals{}, {});
  ASSERT_TRUE(result) << result.error();
  EXPECT_LT(result->summary.busy_share, 0.5);
  EXPECT_GT(result->summary.cpu_wait_share + result->summary.overslept_share, 0.5);
}

}  // namespace
}  // namespace raftperf::run
