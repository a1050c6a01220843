// SPDX-License-Identifier: Apache-2.0
//
// Runs on simulated time, in which it is known who paused.
#include <gtest/gtest.h>

#include <algorithm>
#include <memory>
#include <string>

#include "check/validity.h"
#include "diagnose/diagnosis.h"
#include "diagnose/machine_pauses.h"
#include "engine/simulation.h"

namespace raftperf::load {
namespace {

using namespace std::chrono_literals;

class Paused : public testing::Test {
 protected:
  struct Rhythm {
    Duration length;
    Duration every;
    Duration first = 500ms;
  };

  Paused() {
    options.worker.mode = LoadMode::kOpen;
    options.worker.leader = 0;
    options.schedule.rate.count = 1000 * MicroHertz::kPerHertz;
    options.schedule.warmup = 0s;
    options.schedule.measure = 10s;
    options.server.dates_answers = true;
    options.server.server.service_time = 200us;
    surroundings.machines = {{.name = "all"}};
  }

  void pause_server(Rhythm rhythm) {
    auto& stalls = options.server.server.stalls;
    for (Duration at = rhythm.first; at < options.schedule.measure; at += rhythm.every) {
      stalls.push_back({.at = at, .length = rhythm.length});
    }
    std::ranges::sort(stalls, {}, [](const auto& stall) { return stall.at; });
  }
  void pause_client(Rhythm rhythm) {
    for (Duration at = rhythm.first; at < options.schedule.measure; at += rhythm.every) {
      options.client_stalls.push_back({.at = at, .length = rhythm.length});
    }
  }
  void detector(Rhythm rhythm) {
    for (Duration at = rhythm.first; at < options.schedule.measure; at += rhythm.every) {
      surroundings.machines.back().pauses.push_back({.start = at, .end = at + rhythm.length});
    }
  }
  /// As under a quota, which exempts a client of real-time priority.
  void pause_machine(Rhythm rhythm) {
    pause_server(rhythm);
    detector(rhythm);
  }

  /// "SUSPECT steal"
  std::string verdict() {
    const auto result = run::simulate(options);
    const Summary& summary = result.value().summary;
    record = {};
    for (const WatchedMachine& machine : surroundings.machines) {
      record.pauses.push_back(diagnose::pauses_record(machine, summary.window));
    }
    record.take(summary, judge_rig(summary, surroundings), judge_load(summary, surroundings));
    diagnose::explain(summary, surroundings, {}, record);
    std::string text(to_string(record.rig.status));
    for (const record::FindingRecord& reason : record.rig.reasons) {
      text += " " + reason.code;
    }
    return text;
  }
  [[nodiscard]] std::string cause() const { return record.stalls.value().causes.at(0).cause; }

  run::SimulationOptions options;
  Surroundings surroundings;
  record::RunRecord record;
};

TEST_F(Paused, TheServerAloneIsAResult) {
  pause_server({40ms, 1s});
  EXPECT_EQ(verdict(), "VALID");
  EXPECT_EQ(record.bottleneck.value().code, "stalls");
}

TEST_F(Paused, TheSamePausesOfTheMachineAreADoubt) {
  pause_machine({40ms, 1s});
  EXPECT_EQ(verdict(), "SUSPECT machine_pauses");
  EXPECT_EQ(cause(), "machine");
  EXPECT_EQ(record.bottleneck.value().detail,
            "the machine stopped for about 40 ms every 1.0 s, like one whose host has a CPU quota");
  EXPECT_GT(record.response.at(kP99), Duration{25ms}.count()) << "it stays as measured";
  EXPECT_EQ(record.stalls.value().time_share, 0);
}

TEST_F(Paused, TheMachineIsTheCauseOfALateClientOnIt) {
  pause_machine({40ms, 1s});
  pause_client({40ms, 1s});
  EXPECT_EQ(verdict(), "INVALID rig_share_p99 machine_pauses little");
  EXPECT_EQ(record.rig.reasons.at(1).effect, "invalid");
  EXPECT_EQ(cause(), "machine");
}

TEST_F(Paused, TheClientAloneIsNotTheMachine) {
  pause_client({40ms, 1s});
  EXPECT_EQ(verdict(), "INVALID rig_share_p99 little");
  EXPECT_EQ(cause(), "client");
}

TEST_F(Paused, AClosedLoopLosesThroughputWithItsMachine) {
  options.worker.mode = LoadMode::kClosed;
  options.slots = 2;
  pause_machine({70ms, 1s});
  pause_client({70ms, 1s});
  EXPECT_EQ(verdict(), "SUSPECT machine_pauses");
  EXPECT_NEAR(record.rig.reasons.at(0).measured, 7, 0.01);
}

TEST_F(Paused, PausesThatDoNotSetP99ChangeNothing) {
  pause_machine({15ms, 1s, 200ms});
  pause_server({90ms, 1s});
  EXPECT_EQ(verdict(), "VALID");
  EXPECT_EQ(record.rig.notes.at(0).code, "machine_pauses");
}

TEST_F(Paused, TheMachineIsNamedIfItCausesMostOfTheStalledTime) {
  pause_machine({15ms, 200ms, 100ms});
  pause_server({70ms, 2s, 1s});
  EXPECT_EQ(verdict(), "SUSPECT machine_pauses");
  EXPECT_EQ(record.bottleneck.value().code, "machine");
}

TEST_F(Paused, ARarePauseMattersOnlyForAHigherPercentile) {
  pause_machine({40ms, 20s});
  EXPECT_EQ(verdict(), "VALID");
  surroundings.judged.push_back(kQuantiles[4]);
  EXPECT_EQ(verdict(), "SUSPECT machine_pauses");
}

TEST_F(Paused, AQuotaIsOneFindingAndNotThree) {
  pause_machine({30ms, 100ms});
  surroundings.machines.front().quota_cores = 0.5;
  surroundings.throttled_periods = 95;
  surroundings.steal_share = 0.2;
  EXPECT_EQ(verdict(), "SUSPECT quota_pauses");
  EXPECT_TRUE(record.bottleneck.value().detail.ends_with("100 ms, at its CPU quota of 0.50 cores"));
}

TEST_F(Paused, AFollowersMachineCountsOnlyIfOperationsWaitForIt) {
  surroundings.machines = {{.name = "client"}, {.name = "node2", .is_decisive = false}};
  detector({30ms, 100ms});
  EXPECT_EQ(verdict(), "VALID");
  pause_server({30ms, 100ms});
  EXPECT_EQ(verdict(), "SUSPECT machine_pauses");
  EXPECT_EQ(record.stalls.value().causes.at(0).detail, "the machine of node2 stood still");
}

TEST_F(Paused, AnOutageIsInDoubtIfTheMachineStoodStillInMuchOfIt) {
  surroundings.fault_planned = true;
  pause_server({1s, 20s, 2s});
  detector({100ms, 20s, 2100ms});
  EXPECT_EQ(verdict(), "VALID");
  detector({300ms, 20s, 2500ms});
  EXPECT_EQ(verdict(), "SUSPECT machine_pauses");
}

TEST_F(Paused, TheLatencyApartFromAFaultIsJudgedByItsOwnSeconds) {
  surroundings.fault_planned = true;
  pause_machine({40ms, 20s});
  options.schedule.measure = 1s;
  const auto first_second = run::simulate(options);
  options.schedule.measure = 10s;
  pause_server({1s, 20s, 2s});
  EXPECT_EQ(verdict(), "VALID");
  const auto response =
      std::make_shared<Histogram>(first_second->summary.histograms.response.range_max());
  response->add(first_second->summary.histograms.response);
  surroundings.slow_apart_from_faults = {.response = response, .first = 0, .end = 1};
  EXPECT_EQ(verdict(), "SUSPECT machine_pauses");
}

TEST_F(Paused, ARunWithFaultsIsCheckedForOtherPrograms) {
  surroundings.fault_planned = true;
  surroundings.neighbour_share = 0.5;
  EXPECT_EQ(verdict(), "SUSPECT neighbour");
}

}  // namespace
}  // namespace raftperf::load
