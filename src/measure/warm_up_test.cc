// SPDX-License-Identifier: Apache-2.0
#include "measure/warm_up.h"

#include <gtest/gtest.h>

#include "drivers/registry.h"

namespace raftperf::run {
namespace {

TEST(WarmUp, RehearsesAfterItsFirstSecond) {
  RunPlan plan;
  plan.mode = load::LoadMode::kClosed;
  plan.outstanding = 1;
  plan.timeout = plan.drain = std::chrono::seconds{20};
  plan.leader = 0;
  plan.driver.nodes = {{.host = "sim", .port = 1}};
  plan.driver.settings = {{"service_time", "1ms"}};
  Signals signals;
  const record::AutoWarmupRecord record = warm_up(
      plan, **drivers::find_driver("sim", "/nonexistent"), {}, signals,
      [](const std::string& /*step*/) {}, [&] { signals.stop(); });
  EXPECT_TRUE(signals.stopping());
  EXPECT_EQ(record.achieved_per_s.size(), 1U);
}

}  // namespace
}  // namespace raftperf::run
