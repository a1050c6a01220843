// SPDX-License-Identifier: Apache-2.0
#include "measure/warm_up.h"

#include <gtest/gtest.h>

#include "drivers/driver.h"
#include "load/steady_state.h"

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
      plan, {}, signals, [](const std::string& /*step*/) {}, [&] { signals.stop(); },
      [&](const RunPlan& step) { return execute(step, drivers::kSimDriver, signals, {}); });
  EXPECT_TRUE(signals.stopping());
  EXPECT_EQ(record.achieved_per_s.size(), 1U);
}

using namespace std::chrono_literals;

RunPlan open_loop(std::uint64_t per_s) {
  RunPlan plan;
  plan.mode = load::LoadMode::kOpen;
  plan.schedule = {.rate = {.count = per_s * load::MicroHertz::kPerHertz}, .measure = 30s};
  plan.outstanding = 1000;
  plan.timeout = plan.drain = 20s;
  plan.leader = 0;
  plan.driver.nodes = {{.host = "sim", .port = 1}};
  plan.driver.settings = {{"service_time", "1ms"}};
  return plan;
}

TEST(WarmUp, SendsTheRunsRateToAClusterWithoutSupervisors) {
  Signals signals;
  const record::AutoWarmupRecord record = warm_up(
      open_loop(2), {}, signals, [](const std::string& /*step*/) {}, [&] { signals.stop(); },
      [&](const RunPlan& step) { return execute(step, drivers::kSimDriver, signals, {}); });
  EXPECT_EQ(record.operations, 2U);
  EXPECT_GE(record.length_s, 1);
}

TEST(WarmUp, SaturatesOnlyAClusterThatRaftperfStarted) {
  const RunPlan own = warm_up_step(open_loop(150), ClusterOwner::kRaftperf);
  EXPECT_EQ(own.mode, load::LoadMode::kClosed);
  EXPECT_EQ(own.outstanding, 100U);

  RunPlan plan = open_loop(150);
  plan.schedule.offer(*parse_rates("150..9k"));
  EXPECT_EQ(warm_up_step(plan, ClusterOwner::kUser).schedule.highest_rate().per_second(), 150);

  plan.schedule.measure = 8s;
  plan.schedule.recorded =
      std::make_shared<const load::Recording>(std::vector<load::Duration>{1s, 1s, 20s});
  const RunPlan replayed = warm_up_step(plan, ClusterOwner::kUser);
  EXPECT_EQ(replayed.schedule.highest_rate().per_second(), 0.25);
  EXPECT_TRUE(check(replayed).ok());

  plan.mode = load::LoadMode::kClosed;
  plan.outstanding = 3;
  EXPECT_EQ(warm_up_step(plan, ClusterOwner::kUser).outstanding, 3U);
}

TEST(WarmUp, IsNotSettledWhileThroughputOrLatencyFalls) {
  const auto steady = [](const load::WarmupSample& last) {
    const load::WarmupSample first{.achieved_per_s = 1000, .cpu_us = {}, .p50_us = 500};
    return load::unmet_conditions(std::vector{first, first, first, last, last, last}).empty();
  };
  EXPECT_TRUE(steady({.achieved_per_s = 970, .cpu_us = {}, .p50_us = 495}));
  EXPECT_FALSE(steady({.achieved_per_s = 500, .cpu_us = {}, .p50_us = 500}));
  EXPECT_FALSE(steady({.achieved_per_s = 930, .cpu_us = {}, .p50_us = 500}));
  EXPECT_FALSE(steady({.achieved_per_s = 1000, .cpu_us = {}, .p50_us = 400}));
}

}  // namespace
}  // namespace raftperf::run
