// SPDX-License-Identifier: Apache-2.0
//
// The load generator against a computed server whose pauses are known.
#include "diagnose/stalls.h"

#include <gtest/gtest.h>

#include "diagnose/diagnosis.h"
#include "engine/simulation.h"

namespace raftperf::diagnose {
namespace {

using namespace std::chrono_literals;

load::MicroHertz per_second(std::uint64_t rate) { return {rate * 1'000'000}; }

/// 2,000 operations a second for 6 s, each served in 0.2 ms.
run::SimulationOptions even_service(load::LoadMode mode = load::LoadMode::kOpen) {
  run::SimulationOptions options;
  options.worker.mode = mode;
  options.worker.nodes = 1;
  options.worker.leader = 0;
  options.schedule = {.rate = per_second(2000), .warmup = 1s, .measure = 6s};
  options.server.server.service_time = 200us;
  if (mode == load::LoadMode::kClosed) {
    options.slots = 4;
    options.server.server.service_time = 2ms;
  }
  return options;
}

/// 40 ms at 0.5 s, 1.7 s, ... of the window.
run::SimulationOptions stalling(load::LoadMode mode = load::LoadMode::kOpen) {
  run::SimulationOptions options = even_service(mode);
  for (int i = 0; i < 5; ++i) {
    options.server.server.stalls.push_back({.at = 1500ms + i * 1200ms, .length = 40ms});
  }
  return options;
}

record::RunRecord explained(const run::SimulationOptions& options,
                            const load::Surroundings& surroundings = {}) {
  const auto result = run::simulate(options);
  record::RunRecord record;
  record.window.measure_s = result.value().summary.measure_s();
  explain(result.value().summary, surroundings, {}, record);
  return record;
}

record::StallsRecord stalls_of(const run::SimulationOptions& options) {
  return explained(options).stalls.value();
}

load::Surroundings without_a_free_core() {
  return {.nodes = {load::NodeActivity{.machine_busy_share = 1}}, .leader = 0};
}

TEST(Stalls, AreNotTheOrdinaryWaitsAfterAChangeOfLevel) {
  load::Summary summary(60s);
  summary.mode = load::LoadMode::kClosed;
  summary.window = {.start = 0s, .end = 10s};
  summary.p50_first_third = 1ms;
  summary.by_second.assign(4, {.p50 = 1ms});
  summary.by_second.resize(10, {.p50 = 15ms});
  const auto wait = [&summary](load::Duration from, load::Duration length) {
    summary.pauses.push_back({.start = from, .end = from + length, .waiting_from = from});
  };
  wait(1s, 16ms);
  for (load::Duration from = 4s; from < 8s; from += 20ms) {
    wait(from, 16ms);
  }
  wait(9s, 200ms);
  EXPECT_EQ(find_stalls(summary, {}).size(), 202U);
  const std::vector<Stall> stalls = find_stalls(summary, {}, load::Change{.from_s = 4, .to_s = 4});
  ASSERT_EQ(stalls.size(), 2U);
  EXPECT_DOUBLE_EQ(stalls[0].from_s, 1);
  EXPECT_DOUBLE_EQ(stalls[1].from_s, 9);
}

TEST(Stalls, AreTimedToTheMillisecondInBothLoopsAndWithSeveralWorkers) {
  for (const auto mode : {load::LoadMode::kOpen, load::LoadMode::kClosed}) {
    for (const std::uint32_t workers : {1U, 4U}) {
      run::SimulationOptions options = stalling(mode);
      options.workers = workers;
      const record::StallsRecord stalls = stalls_of(options);
      ASSERT_EQ(stalls.count, 5U) << workers;
      const bool is_open = mode == load::LoadMode::kOpen;
      // A closed loop's operations were already under way for up to their 2 ms.
      EXPECT_NEAR(stalls.list[1].at_s, 1.7, is_open ? 0.001 : 0.0021);
      EXPECT_NEAR(stalls.list[1].length_ms, is_open ? 40 : 42, 1);
      EXPECT_NEAR(static_cast<double>(stalls.list[1].operations), is_open ? 80 : 4, 3);
      EXPECT_NEAR(stalls.period_s.value_or(0), 1.2, 0.002);
      EXPECT_NEAR(stalls.period_operations.value_or(0), is_open ? 2400 : 2320, 10);
      ASSERT_EQ(stalls.causes.size(), 1U);
      EXPECT_EQ(stalls.causes[0].cause, "unexplained");
    }
  }
}

TEST(Stalls, ExplainTheTailWithTheBacklogBehindThem) {
  run::SimulationOptions options = stalling();
  options.server.server.servers = 1;  // 40 % busy, so 80 operations delay 53 more.
  options.schedule.arrival = load::ArrivalPattern::kPoisson;
  const record::StallsRecord stalls = stalls_of(options);
  options.server.server.stalls.clear();
  const auto calm = run::simulate(options).value().summary.histograms.response.at(load::kP99);
  EXPECT_EQ(stalls.tail_share, 1);
  const auto truth = static_cast<double>(calm.value().count());
  EXPECT_NEAR(static_cast<double>(stalls.p99_without_ns.value_or(0)), truth, 0.25 * truth);
}

TEST(Stalls, InQuickSuccessionAddUp) {
  run::SimulationOptions options = even_service();
  options.server.server.servers = 1;
  for (int i = 0; i < 8; ++i) {
    options.server.server.stalls.push_back({.at = 3s + i * 31ms, .length = 30ms});
  }
  const record::StallsRecord stalls = stalls_of(options);
  EXPECT_EQ(stalls.count, 8U);
  EXPECT_EQ(stalls.tail_share, 1);
  EXPECT_LT(stalls.p99_without_ns.value_or(INT64_MAX), 1'000'000);
}

TEST(Stalls, AddUpWhileTheBacklogOfTheFirstRemains) {
  run::SimulationOptions options = even_service();
  options.server.server.servers = 1;  // It needs 120 ms for what arrives in 300 ms.
  options.server.server.stalls = {{.at = 3s, .length = 300ms}, {.at = 3380ms, .length = 300ms}};
  options.schedule.measure = 3s;
  const record::StallsRecord stalls = stalls_of(options);
  EXPECT_EQ(stalls.count, 2U);
  EXPECT_EQ(stalls.tail_share, 1);
}

TEST(Stalls, OneShortStallIsASmallPartOfTheTail) {
  run::SimulationOptions options = even_service();
  options.server.server.stalls = {{.at = 3s, .length = 15ms}};
  const record::StallsRecord stalls = stalls_of(options);
  EXPECT_EQ(stalls.count, 1U);
  EXPECT_FALSE(stalls.period_s);
  EXPECT_NEAR(stalls.tail_share.value_or(0), 30.0 / 120, 0.02);
}

TEST(Stalls, AreNotTheLoadsOwnGapsNorAnEvenService) {
  std::vector<run::SimulationOptions> healthy(8, even_service());
  healthy[0].schedule.rate = per_second(7);
  healthy[0].workers = 3;
  healthy[1].schedule.rate = per_second(30);
  healthy[1].schedule.arrival = load::ArrivalPattern::kPoisson;
  healthy[2].schedule.burst = 500;
  healthy[2].server.server.servers = 1;
  healthy[3].schedule.rate = per_second(20);
  healthy[3].server.server.service_time = 30ms;
  healthy[4] = even_service(load::LoadMode::kClosed);
  healthy[4].server.server.service_time = 150ms;
  healthy[5].schedule.rate = per_second(40);
  healthy[5].server.error_every = 3;
  healthy[6] = even_service(load::LoadMode::kClosed);
  for (std::size_t i = 0; i < healthy.size(); ++i) {
    const record::StallsRecord stalls = stalls_of(healthy[i]);
    EXPECT_EQ(stalls.count, 0U) << i;
    EXPECT_TRUE(stalls.causes.empty()) << i;
  }
}

TEST(Stalls, AtALowRateBeginWhenAnOperationIsDue) {
  run::SimulationOptions options = even_service();
  options.schedule.rate = per_second(10);
  options.server.server.stalls = {{.at = 2950ms, .length = 100ms}};
  const record::StallsRecord stalls = stalls_of(options);
  ASSERT_EQ(stalls.count, 1U);
  EXPECT_NEAR(stalls.list[0].at_s, 2, 0.001);
  EXPECT_NEAR(stalls.list[0].length_ms, 50, 1);
  EXPECT_EQ(stalls.list[0].operations, 1U);
}

TEST(Stalls, OfTheClientAreNotTheClusters) {
  for (const auto mode : {load::LoadMode::kOpen, load::LoadMode::kClosed}) {
    for (const bool is_dated : {false, true}) {
      run::SimulationOptions options = even_service(mode);
      options.server.dates_answers = is_dated;
      options.client_stalls = {{.at = 3s, .length = 200ms}};
      const record::RunRecord record = explained(options);
      ASSERT_EQ(record.stalls.value().count, 1U);
      EXPECT_EQ(record.stalls.value().list[0].cause, "client");
      EXPECT_NEAR(record.stalls.value().list[0].length_ms, 200, 3);
      EXPECT_NE(record.bottleneck.value_or(record::BottleneckRecord{}).code, "stalls");
    }
  }
}

TEST(Stalls, ThatRecurAreNotBlamedOnTheCores) {
  const auto found = explained(stalling(), without_a_free_core()).bottleneck.value();
  EXPECT_EQ(found.code, "stalls");
  EXPECT_EQ(found.detail,
            "it stalls for 40 ms every 1.2 s (unexplained: the nodes' threads were not sampled)");
}

TEST(Stalls, DoNotHideAnOverload) {
  run::SimulationOptions options = stalling();
  options.server.server.servers = 1;
  options.server.server.service_time = 600us;
  EXPECT_EQ(explained(options).bottleneck.value().code, "queue");
  EXPECT_EQ(explained(options, without_a_free_core()).bottleneck.value().code, "cores");
}

TEST(Stalls, OfALongRunFitABoundedRecord) {
  run::SimulationOptions options = even_service();
  options.schedule = {.rate = per_second(200), .measure = 150s};
  for (int i = 0; i < 750; ++i) {
    options.server.server.stalls.push_back({.at = 100ms + i * 200ms, .length = 20ms});
  }
  const record::StallsRecord stalls = stalls_of(options);
  EXPECT_EQ(stalls.count, 750U);
  EXPECT_EQ(stalls.list.size(), kListedStallsMax);
  EXPECT_NEAR(stalls.period_s.value_or(0), 0.2, 0.001);
}

}  // namespace
}  // namespace raftperf::diagnose
