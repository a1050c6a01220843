// SPDX-License-Identifier: Apache-2.0
//
// Both error rates of the measurement verdict, over seeded runs on simulated time.
#include <gtest/gtest.h>

#include <cmath>
#include <random>

#include "check/validity.h"
#include "engine/simulation.h"

namespace raftperf::tests {
namespace {

using namespace std::chrono_literals;
using Random = std::mt19937_64;

constexpr int kRuns = 20;

double between(Random& random, double low, double high) {
  return low + (high - low) * std::ldexp(static_cast<double>(random()), -64);
}

load::Duration millis(double value) { return load::Duration(std::llround(value * 1e6)); }

struct Trial {
  run::SimulationOptions options;
  load::Surroundings surroundings;
};

/// M/M/1 at half capacity, with the small disturbances of an idle virtual machine.
Trial steady(Random& random) {
  Trial trial;
  run::SimulationOptions& options = trial.options;
  options.worker.mode = load::LoadMode::kOpen;
  options.worker.leader = 0;
  options.schedule.rate.count = 250 * load::MicroHertz::kPerHertz;
  options.schedule.arrival = load::ArrivalPattern::kPoisson;
  options.schedule.seed = random();
  options.schedule.warmup = 1s;
  options.schedule.measure = random() % 2 == 0 ? 3s : 6s;
  options.server.dates_answers = true;
  options.server.server = {.service_time = 2ms,
                           .distribution = drivers::ServiceTime::kExponential,
                           .servers = 1,
                           .seed = random(),
                           .stalls = {}};
  options.client_stalls = {{.at = millis(between(random, 900, 4000)), .length = 5ms}};
  trial.surroundings.steal_share = between(random, 0, 0.03);
  trial.surroundings.neighbour_share = between(random, 0, 0.08);
  return trial;
}

int flagged(void (*disturb)(Trial&, Random&)) {
  int count = 0;
  for (int seed = 1; seed <= kRuns; ++seed) {
    Random random(static_cast<std::uint64_t>(seed));
    Trial trial = steady(random);
    disturb(trial, random);
    const auto result = run::simulate(trial.options);
    const load::RigJudgement judged = judge_rig(result->summary, trial.surroundings);
    count += judged.status == load::RigStatus::kValid && !judged.change ? 0 : 1;
  }
  return count;
}

TEST(ErrorRates, SteadyRunsAreRarelyFlagged) {
  EXPECT_LE(flagged([](Trial&, Random&) {}), kRuns / 10);
}

/// The warm-up is detected by latency alone, as for a JVM whose threads cannot be seen.
TEST(ErrorRates, AServerThatWarmsUpDuringTheWindowIsFlagged) {
  const auto cold = [](Trial& trial, Random& random) {
    for (load::Duration at{0}; at < 1s + trial.options.schedule.measure / 2; at += 100ms) {
      trial.options.server.server.stalls.push_back(
          {.at = at, .length = millis(between(random, 25, 45))});
    }
  };
  EXPECT_GE(flagged(cold), kRuns * 9 / 10);
}

/// Under 1 % above capacity, so the load still counts as CARRIED.
TEST(ErrorRates, AGrowingQueueIsFlagged) {
  const auto growing = [](Trial& trial, Random& random) {
    trial.options.schedule.arrival = load::ArrivalPattern::kUniform;
    trial.options.server.server.distribution = drivers::ServiceTime::kFixed;
    trial.options.server.server.service_time = millis(4 * between(random, 1.004, 1.008));
  };
  EXPECT_GE(flagged(growing), kRuns * 9 / 10);
}

TEST(ErrorRates, APausedClientIsFlagged) {
  const auto paused = [](Trial& trial, Random& random) {
    trial.options.worker.mode = random() % 2 == 0 ? load::LoadMode::kOpen : load::LoadMode::kClosed;
    trial.options.slots = trial.options.worker.mode == load::LoadMode::kOpen ? 1000 : 4;
    trial.options.client_stalls = {
        {.at = millis(between(random, 1000, 3500)), .length = millis(between(random, 120, 400))}};
  };
  EXPECT_GE(flagged(paused), kRuns * 9 / 10);
}

TEST(ErrorRates, TheSameDriftIsSuspectInAQuietRunAndANoteInANoisyOne) {
  const auto judge = [](std::initializer_list<double> p50_ms) {
    load::Summary summary(60s);
    summary.window = {.start = 0s, .end = 9s};
    summary.books = {.scheduled = 900, .sent = 900, .ok = 900};
    summary.completed_in_window = 900;
    summary.p50_first_third = 2ms;
    summary.p50_last_third = 1ms;
    for (const double each : p50_ms) {
      summary.by_second.push_back({.p50 = millis(each), .p99 = 5ms});
    }
    return judge_rig(summary, {});
  };
  EXPECT_EQ(judge({2, 2, 2, 2, 1, 1, 1, 1, 1}).reasons.at(0).code, "drift");
  const load::RigJudgement noisy = judge({2, 1, 2, 2, 1, 2, 1, 2, 1});
  EXPECT_EQ(noisy.status, load::RigStatus::kValid);
  EXPECT_EQ(noisy.notes.at(0).code, "drift");
}

}  // namespace
}  // namespace raftperf::tests
