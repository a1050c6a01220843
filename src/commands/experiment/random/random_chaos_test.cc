// SPDX-License-Identifier: Apache-2.0
#include "experiment/random/random_chaos.h"

#include <fmt/ranges.h>

#include <nlohmann/json.hpp>
#include <set>

#include "experiment/random/random_report.h"
#include "experiment/simulation_for_test.h"
#include "report/printed.h"

namespace raftperf::experiment {
namespace {

using Status = RandomFinding::Status;

bool has(const std::string& text, const std::string& part) {
  return text.find(part) != std::string::npos;
}

void crash(record::RunRecord& run, const std::string& last_line) {
  SimulatedMeasurer::fail(run, "node_exited");
  run.failures.back().exit_status = 2;
  run.failures.back().log = {last_line};
}

class RandomHunt : public ExperimentTest {
 protected:
  using Defect = std::function<void(const std::string& schedule, record::RunRecord&)>;

  /// Every simulated run is INVALID, and has one confirmed fault and 100 writes.
  RandomOutcome hunt(load::Duration within, const Defect& defect) {
    measurer_.change = [&defect](const run::Plan& /*plan*/, run::SessionResult& result) {
      std::filesystem::create_directories(result.folder);
      result.record.rig.status = RigStatus::kInvalid;
      result.record.faults.emplace_back().confirmed = true;
      result.record.verification.acknowledged = 100;
      result.record.cluster.leader_changes = 2;
      defect(result.record.option("fault"), result.record);
    };
    std::filesystem::remove_all(out_);
    return run_random_chaos(plan_, within, out_, context_, cluster::kNobody);
  }

  [[nodiscard]] std::string text_of(const RandomOutcome& outcome) const {
    return printed(random_document(plan_, outcome));
  }

  const std::filesystem::path out_ = folder() / "random";
  RandomPlan plan_{
      .system = "libraft",
      .flags = options_,
      .name = "libraft",
      .config = {
          .faults = {{3, {"kill-leader", "stop-leader", "stop-follower", "transfer-leader"}}},
          .checks = {"writes"},
          .election_timeout = 100ms}};
};

TEST_F(RandomHunt, AnHourOfPassedRoundsLeavesOnlyItsEvidence) {
  const report::Document document = random_document(plan_, hunt(1h, [](auto&, auto&) {}));
  EXPECT_EQ(document.status, kDone);
  const std::size_t rounds = measurer_.plans.size();
  EXPECT_GT(rounds, 100U);
  EXPECT_EQ(document.standfirst,
            fmt::format("libraft passed {0} rounds with {0} confirmed faults, {1} elections, 0 "
                        "installed snapshots and {2},{3}00 checked writes.",
                        rounds, 2 * rounds, rounds / 10, rounds % 10));
  EXPECT_TRUE(entries_of(out_).empty());
}

TEST_F(RandomHunt, APassNamesWhatItDidNotTest) {
  plan_.config.faults = {{3, {"kill-leader"}}};
  const RandomOutcome outcome = hunt(10s, [](const std::string& schedule, record::RunRecord& run) {
    run.faults.back().fault = schedule.substr(0, schedule.find(','));
  });
  const auto untested = random_json(plan_, outcome)["not_tested"].get<std::set<std::string>>();
  EXPECT_FALSE(untested.contains("crashes"));
  EXPECT_TRUE(untested.contains("missing syncs") && untested.contains("stale reads"));
}

TEST_F(RandomHunt, AChangeThatWasOnlyRequestedIsNoConfirmedFault) {
  record::RunRecord run;
  run.faults = {{.confirmed = true, .is_instant = true, .action = "transferred", .id = 1},
                {.confirmed = false, .is_instant = true, .action = "requested", .id = 1},
                {.confirmed = true, .is_instant = true, .action = "removed", .id = 2}};
  EXPECT_EQ(confirmed_faults(run), 1U);
}

TEST_F(RandomHunt, ACutThatToreNothingDoesNotTestTornWrites) {
  run::Plan plan;
  plan.faults.schedule = *fault::parse_schedule("power-loss-torn@1s");
  RunReport report;
  report.result.record.faults = {{.fault = "power-loss-torn@1s", .confirmed = true}};
  RandomEvidence evidence;
  evidence.add({}, plan, report);
  EXPECT_FALSE(evidence.tested.contains("torn writes"));
  report.result.record.cluster.events.emplace_back().code = "write_torn";
  evidence.add({}, plan, report);
  EXPECT_TRUE(evidence.tested.contains("torn writes"));
}

TEST_F(RandomHunt, PrintsACommandOnOneLineHoweverLong) {
  const std::string folder = "results/" + std::string(70, 'x') + " of a store";
  const RandomOutcome outcome{
      .findings = {{.symptom = {.statement = conclude::statement("node_exited", "it exited")},
                    .first = {.round = {}, .folder = folder}}}};
  EXPECT_TRUE(has(text_of(outcome), " raftperf run --config '" + folder + "/repeat.toml'\n"))
      << text_of(outcome);
}

TEST_F(RandomHunt, DoesNotPassWithoutEvidence) {
  EXPECT_EQ(random_document(plan_, hunt(1min, [](auto&, auto& run) { run.faults.clear(); })).status,
            kInvalid);
  EXPECT_EQ(random_document(plan_, hunt(1min, [](auto&, auto& run) { run.safety = {}; })).status,
            kInvalid);
}

TEST_F(RandomHunt, APassCountsThePairsThatTookEffectAndTheSettings) {
  plan_.config.faults = {{3, {"stop-follower", "kill-leader", "transfer-leader"}}};
  plan_.config.variations["quick"] = {.knobs = {{"heartbeat", "20ms"}}};
  measurer_.change = [](const run::Plan& plan, run::SessionResult& result) {
    for (const fault::Fault& each : plan.faults.schedule) {
      result.record.faults.push_back({.fault = each.text,
                                      .confirmed = each.name != "transfer-leader",
                                      .episode = each.episode_number()});
    }
  };
  const RandomOutcome outcome = run_random_chaos(plan_, 5min, out_, context_, cluster::kNobody);
  const auto passed = random_json(plan_, outcome)["passed"];
  EXPECT_GT(passed["pairs"]["kill-leader during stop-follower"], 0);
  EXPECT_EQ(passed["pairs"]["transfer-leader during stop-follower"], 0);
  EXPECT_GT(passed["variations"]["quick"], 0);
  EXPECT_TRUE(has(text_of(outcome), "1 of 2 pairs")) << text_of(outcome);
}

TEST_F(RandomHunt, RunsAsManyRoundsAtATimeAsAskedFor) {
  plan_.jobs = 4;
  const RandomOutcome four = hunt(1h, [](auto&, auto&) {});
  EXPECT_EQ(measurer_.jobs_max, 4U);
  plan_.jobs = 1;
  EXPECT_GT(four.rounds, 3 * hunt(1h, [](auto&, auto&) {}).rounds);
}

TEST_F(RandomHunt, AddsRoundsUntilTheCoresOrTheMemoryAreUsed) {
  constexpr std::uint64_t kGiB = 1U << 30U;
  plan_.jobs = 0;
  AllowedCpu cpu{.cores = 2};
  context_.cpu = [&] {
    const double now_s = std::chrono::duration<double>(measurer_.now.time_since_epoch()).count();
    cpu.programs_s += (now_s - cpu.at_s) * 0.3 * static_cast<double>(measurer_.jobs.size());
    cpu.at_s = now_s;
    return cpu;
  };
  headroom_.free_bytes = {{"memory", 64 * kGiB}};
  const std::size_t by_cores = hunt(5min, [](auto&, auto&) {}).jobs;
  EXPECT_TRUE(by_cores >= 4 && by_cores <= 6) << by_cores;
  headroom_.free_bytes = {{"memory", 3 * kGiB}};
  EXPECT_EQ(hunt(5min, [](auto&, auto&) {}).jobs, 2U);
}

TEST_F(RandomHunt, ReducesAnIntermittentFailureToTheKindsAndSettingsThatItNeeds) {
  plan_.config.variations = {{"quick", {.knobs = {{"heartbeat", "20ms"}}}},
                             {"plain", {.knobs = {{"pre_vote", "off"}}}}};
  for (plan_.seed = 0; plan_.seed < 8; ++plan_.seed) {
    std::map<std::string, int> chances;
    const RandomOutcome outcome =
        hunt(2h, [&](const std::string& schedule, record::RunRecord& run) {
          if (has(schedule, "kill-leader") && has(schedule, "stop-follower") &&
              has(run.option("set"), "heartbeat=20ms") &&
              chances[schedule + run.option("set")]++ % 2 == 0) {
            crash(run, "panic: planted");
          }
        });
    ASSERT_EQ(outcome.findings.size(), 1U);
    const RandomFinding& found = outcome.findings[0];
    EXPECT_EQ(found.smallest().round.kinds(),
              (std::vector<std::string>{"kill-leader", "stop-follower"}));
    EXPECT_TRUE(has(text_of(outcome), "needs heartbeat=20ms\n")) << text_of(outcome);
    EXPECT_LT(found.smallest().rate.hits, found.smallest().rate.tries);
    EXPECT_EQ(entries_of(out_).size(), found.reduced ? 2U : 1U);
    EXPECT_EQ(random_document(plan_, outcome).status, kOverloaded);
  }
}

TEST_F(RandomHunt, ReducesToOneShortFaultAndDescribesThatRun) {
  ASSERT_TRUE(plan_.flags.give("set", "pre_vote=off"));
  for (plan_.seed = 0; plan_.seed < 2; ++plan_.seed) {
    const RandomOutcome outcome = hunt(1h, [](const std::string& schedule, record::RunRecord& run) {
      if (has(schedule, "kill-leader")) {
        crash(run, "panic: planted");
        run.failures.back().detail =
            fmt::format("{} entries", std::ranges::count(schedule, ',') + 1);
      }
    });
    const RandomRound& round = outcome.findings.at(0).smallest().round;
    ASSERT_EQ(round.faults().size(), 2U);  // With its recovery.
    EXPECT_LE(round.episodes[0].faults[0].at + round.episodes[0].faults[0].length, 300);
    const std::string text = text_of(outcome);
    EXPECT_TRUE(has(text, ": 2 entries.") && has(text, "with pre_vote=off")) << text;
  }
}

TEST_F(RandomHunt, GoesOnAfterAKnownDefectAndLeadsWithWhatIsNew) {
  plan_.defects["gap"] = {.title = "upstream #7", .log = "gap in the log"};
  int runs = 0;
  const RandomOutcome outcome = hunt(10min, [&](auto&, record::RunRecord& run) {
    ++runs;
    crash(run,
          fmt::format("panic: {} at index {}", runs == 9 ? "wrong term" : "gap in the log", runs));
  });
  ASSERT_EQ(outcome.findings.size(), 2U);
  EXPECT_EQ(outcome.findings[0].number, 9U);
  EXPECT_EQ(outcome.findings[1].count, outcome.rounds - 1);
  const std::string text = text_of(outcome);
  EXPECT_LT(text.find("wrong term"), text.find("upstream #7")) << text;
  EXPECT_TRUE(has(text, (out_ / "1" / "repeat.toml").string())) << text;
}

TEST_F(RandomHunt, TellsStuckReplicasApartByTheirComplaintsAndTheirDisks) {
  int runs = 0;
  const RandomOutcome outcome = hunt(10min, [&](auto&, record::RunRecord& run) {
    SimulatedMeasurer::fail(run, "replica_stuck");
    run.failures.back().log.assign(3, ++runs % 3 == 0 ? "no entry 7" : "term mismatch");
    if (runs % 3 == 1) {
      run.cluster.events.push_back({.node = 1, .code = "fault_met", .detail = ""});
    }
  });
  EXPECT_EQ(outcome.findings.size(), 3U);
}

TEST_F(RandomHunt, AKnownDefectKeepsItsExitStatus) {
  plan_.defects["loss"] = {.title = "upstream #8", .findings = {"safety_violated"}};
  const RandomOutcome outcome = hunt(1min, [](auto&, auto& run) {
    run.safety = {SafetyStatus::kViolated, "lost"};
  });
  const report::Document document = random_document(plan_, outcome);
  EXPECT_EQ(document.status, kInvalid);
  EXPECT_EQ(document.standfirst, "libraft VIOLATED SAFETY in round 1: lost (known: upstream #8).");
}

TEST_F(RandomHunt, ADefectOfOneSizeIsNotKnownInAnother) {
  plan_.defects["loss"] = {.title = "upstream #8", .findings = {"safety_violated"}, .nodes = 7};
  const RandomOutcome outcome = hunt(1min, [](auto&, auto& run) {
    run.safety = {SafetyStatus::kViolated, "lost"};
  });
  EXPECT_FALSE(has(text_of(outcome), "upstream #8"));
}

TEST_F(RandomHunt, SpendsAtMostAThirdOfItsTimeOnRepetitions) {
  std::string word;
  load::Duration repeating{0};
  hunt(20min, [&](auto&, record::RunRecord& run) {
    const run::Plan& plan = measurer_.plans.back();
    const bool repeats = has(plan.out.value().filename(), "try");
    repeating += repeats ? plan.load.schedule.measure : 0s;
    crash(run, "panic: " + (word += repeats ? "" : "x"));
  });
  EXPECT_GT(repeating, 4min);
  EXPECT_LE(repeating, 400s);
}

TEST_F(RandomHunt, KeepsAViolationThatOnlyARepetitionShowed) {
  const RandomOutcome outcome = hunt(1h, [&](auto&, record::RunRecord& run) {
    if (measurer_.plans.size() == 1) {
      SimulatedMeasurer::fail(run, "replica_stuck");
    } else if (measurer_.plans.back().out == out_ / "1-try-2") {
      run.safety = {SafetyStatus::kViolated, "lost"};
    }
  });
  const report::Document document = random_document(plan_, outcome);
  EXPECT_EQ(document.status, kInvalid);
  EXPECT_TRUE(
      document.standfirst.starts_with("libraft VIOLATED SAFETY in a repetition of round 1: lost."))
      << document.standfirst;
  EXPECT_TRUE(std::filesystem::exists(out_ / "1-try-2" / "repeat.toml"));
}

class StallAmongRounds : public RandomHunt {
 protected:
  /// Round 3 stalls beside others, for this cause. `repeats` says whether it does so alone too.
  RandomOutcome hunt_with_stall(bool repeats, std::string_view cause) {
    plan_.jobs = 3;
    return hunt(10min, [&](auto&, record::RunRecord& run) {
      const std::string name = measurer_.plans.back().out.value().filename();
      if (name == "3" || (repeats && name.starts_with("3-try") && measurer_.jobs.empty())) {
        SimulatedMeasurer::fail(run, "stalled");
        run.stalls.emplace().list.push_back({.length_ms = 3000, .cause = std::string(cause)});
      }
    });
  }
};

TEST_F(StallAmongRounds, FailsIfItRepeatsAlone) {
  EXPECT_EQ(random_document(plan_, hunt_with_stall(true, record::cause::kMachine)).status,
            kOverloaded);
}

TEST_F(StallAmongRounds, IsUndecidedIfItDoesNot) {
  const RandomOutcome outcome = hunt_with_stall(false, "");
  EXPECT_EQ(random_document(plan_, outcome).status, kInvalid);
  EXPECT_GE(outcome.findings.at(0).tries_alone, 1U);
  EXPECT_TRUE(has(text_of(outcome), "UNDECIDED: libraft stalled in round 3")) << text_of(outcome);
  EXPECT_TRUE(has(text_of(outcome), (out_ / "3" / "repeat.toml").string()));
}

TEST_F(StallAmongRounds, PassesOnlyIfTheMachineExplainsIt) {
  const RandomOutcome outcome = hunt_with_stall(false, record::cause::kMachine);
  EXPECT_EQ(outcome.findings.at(0).status, Status::kExplained);
  EXPECT_EQ(random_document(plan_, outcome).status, kDone);
}

TEST_F(RandomHunt, AnUndecidedRoundKeepsItsLogs) {
  measurer_.change = [this](const run::Plan& /*plan*/, run::SessionResult& result) {
    std::filesystem::create_directories(result.folder);
    result.record.safety = {};
    if (measurer_.plans.size() == 1) {
      result.error = {
          .kind = run::SessionFailure::kCluster, .message = "no reply", .logs = {"too large"}};
    }
  };
  const RandomOutcome outcome = run_random_chaos(plan_, 40s, out_, context_, cluster::kNobody);
  EXPECT_EQ(read_file(outcome.caveat_folder / "logs/node0.log").value(), "too large");
  EXPECT_EQ(entries_of(out_).size(), 2U);
}

TEST_F(RandomHunt, NamesAnElectionTimeoutThatNoRoundCanHold) {
  ASSERT_TRUE(options_.give("set", "election_timeout=24h"));
  EXPECT_NE(
      plan_random("libraft", options_, {.seed = 1}, place_).error().find("election timeout of"),
      std::string::npos);
}

TEST_F(RandomHunt, TheUsersSettingsWinAndScaleTheFaults) {
  ASSERT_TRUE(options_.give("set", "election_timeout=400ms,snapshot_threshold=777"));
  ASSERT_TRUE(options_.give("threads", "7"));
  const RandomPlan plan = plan_random("libraft", options_, {.seed = 1}, place_).value();
  EXPECT_EQ(plan.config.election_timeout, 400ms);
  for (std::uint64_t number = 1; number <= 10; ++number) {
    const run::Plan run = plan.run_of(plan.round(number), place_).value();
    EXPECT_EQ(run.start.knobs.at("election_timeout"), "400ms");
    EXPECT_EQ(run.start.knobs.at("snapshot_threshold"), "777");
    EXPECT_EQ(run.start.knobs.at("heartbeat"), "10ms");
    EXPECT_EQ(run.load.outstanding, 7U);
  }
}

TEST_F(RandomHunt, EpisodesWithReadsHaveSlowerTimers) {
  const RandomPlan plan = plan_random("libraft", options_, {.seed = 1}, place_).value();
  const auto knobs_of = [&](std::uint64_t number) {
    return plan.run_of(plan.round(number), place_).value().start.knobs;
  };
  EXPECT_EQ(knobs_of(2).at("election_timeout"), "100ms");
  if (plan.round(1).check == "linearizable") {
    EXPECT_EQ(knobs_of(1).at("election_timeout"), "400ms");
    EXPECT_EQ(knobs_of(1).at("heartbeat"), "40ms");
  }
  EXPECT_EQ(plan.slow_elections.at("heartbeat"), "40ms");
}

TEST_F(RandomHunt, LeavesOutTheKindsThatTheUserNames) {
  const RandomPlan plan =
      plan_random("libraft", options_, {.without = {"kill", "stop-leader"}}, place_).value();
  std::string all;
  for (std::uint64_t number = 1; number <= 100; ++number) {
    all += plan.run_of(plan.round(number), place_).value().faults.schedule.empty() ? "empty" : "";
    all += fmt::to_string(fmt::join(plan.round(number).kinds(), " "));
  }
  EXPECT_FALSE(has(all, "kill") || has(all, "stop-leader") || has(all, "empty"));
  EXPECT_TRUE(has(all, "stop-follower"));
  EXPECT_TRUE(has(plan_random("libraft", options_, {.without = {"power-los"}}, place_).error(),
                  "did you mean 'power-loss'?"));
}

}  // namespace
}  // namespace raftperf::experiment
