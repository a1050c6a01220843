// SPDX-License-Identifier: Apache-2.0
#include "experiment/random/random_chaos.h"

#include <fmt/ranges.h>

#include <nlohmann/json.hpp>
#include <set>

#include "experiment/random/random_report.h"
#include "experiment/simulation_for_test.h"
#include "fault/schedule.h"
#include "report/printed.h"

namespace raftperf::experiment {
namespace {

Repertoire repertoire_with(std::chrono::milliseconds timeout, std::chrono::milliseconds window) {
  const auto general = candidate_faults(timeout, fault::Rounds::kGeneral);
  Repertoire repertoire{.faults = {{3, general}, {5, general}},
                        .checks = {"writes", "linearizable"},
                        .election_timeout = timeout,
                        .window = window};
  std::erase(repertoire.faults[3], "quorum-loss");
  std::erase(repertoire.faults[5], "chained");
  repertoire.storage_faults[3] = repertoire.storage_faults[5] =
      candidate_faults(timeout, fault::Rounds::kStorage);
  return repertoire;
}

TEST(RandomRounds, HaveValidSchedulesAlsoWithoutAKind) {
  for (const Repertoire& repertoire :
       {repertoire_with(100ms, 10s), repertoire_with(10ms, 1h), repertoire_with(1s, 10s)}) {
    for (std::uint64_t seed = 0; seed < 300; ++seed) {
      const RandomRound drawn = draw_round(repertoire, seed, 1 + seed % 8);
      for (const RandomRound& round : {drawn, drawn.without(drawn.kinds().at(0))}) {
        const auto schedule = fault::parse_schedule(fmt::to_string(fmt::join(round.faults, ",")));
        ASSERT_TRUE(schedule) << schedule.error();
        const auto valid = check_schedule(*schedule, repertoire.window, round.nodes);
        ASSERT_TRUE(valid) << valid.error();
      }
    }
  }
}

TEST(RandomRounds, DependOnlyOnTheSeedAndCoverTheRepertoire) {
  const Repertoire repertoire = repertoire_with(100ms, 10s);
  std::set<std::string> alone;
  std::set<std::tuple<int, std::string, std::uint32_t>> conditions;
  for (std::uint64_t number = 1; number <= 6000; ++number) {
    const RandomRound round = draw_round(repertoire, 7, number);
    ASSERT_EQ(round, draw_round(repertoire, 7, number));
    ASSERT_NE(round, draw_round(repertoire, 8, number));
    conditions.emplace(round.nodes, round.check, round.rate);
    if (number % 2 == 1 && round.kinds().size() == 1) {
      alone.insert(round.kinds().front());
    }
  }
  EXPECT_EQ(alone.size(), candidate_faults(100ms, fault::Rounds::kGeneral).size());
  EXPECT_EQ(conditions.size(), 2U * 2 * 4);
}

TEST(RandomRounds, OfGeneralFaultsDoNotDependOnTheStorageFaults) {
  const Repertoire all = repertoire_with(100ms, 10s);
  Repertoire general = all;
  general.storage_faults.clear();
  for (std::uint64_t number = 1; number <= 10; ++number) {
    EXPECT_EQ(draw_round(general, 3, number), draw_round(all, 3, 2 * number - 1));
  }
}

TEST(RandomRounds, CutThePowerInRoundTwoAndTryEveryStorageFaultByRoundEight) {
  const Repertoire repertoire = repertoire_with(100ms, 10s);
  for (std::uint64_t seed = 0; seed < 50; ++seed) {
    std::set<std::string_view> tested;
    for (std::uint64_t number = 2; number <= 8; number += 2) {
      const RandomRound round = draw_round(repertoire, seed, number);
      EXPECT_EQ(round.check, "writes");
      for (const std::string& entry : round.faults) {
        tested.insert(fault::parse_schedule(entry).value().at(0).kind().tests);
      }
      EXPECT_TRUE(tested.contains("missing syncs")) << seed;
    }
    for (const char* name :
         {"ignored sync errors", "full disks", "failed syncs", "crashes at a sync"}) {
      EXPECT_TRUE(tested.contains(name)) << seed << name;
    }
  }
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

  const std::filesystem::path out_ = folder() / "random";
  RandomPlan plan_{
      .system = "libraft",
      .flags = options_,
      .name = "libraft",
      .repertoire = {
          .faults = {{3, {"kill-leader", "stop-leader", "stop-follower", "transfer-leader"}}},
          .checks = {"writes"},
          .election_timeout = 100ms}};
};

TEST_F(RandomHunt, AnHourOfPassedRoundsLeavesOnlyItsEvidence) {
  const report::Document document = random_document(plan_, hunt(1h, [](auto&, auto&) {}));
  EXPECT_EQ(document.status, kDone);
  EXPECT_EQ(document.standfirst,
            "libraft passed 360 rounds with 360 confirmed faults, 720 elections, 0 installed "
            "snapshots and 36,000 checked writes.");
  EXPECT_TRUE(entries_of(out_).empty());
}

TEST_F(RandomHunt, APassNamesWhatItDidNotTest) {
  plan_.repertoire.faults = {{3, {"kill-leader"}}};
  const RandomOutcome outcome = hunt(10s, [](const std::string& schedule, record::RunRecord& run) {
    run.faults.back().fault = schedule.substr(0, schedule.find(','));
  });
  const auto untested = random_json(plan_, outcome)["not_tested"].get<std::set<std::string>>();
  EXPECT_FALSE(untested.contains("crashes"));
  EXPECT_TRUE(untested.contains("missing syncs") && untested.contains("stale reads"));
}

TEST_F(RandomHunt, DoesNotPassWithoutEvidence) {
  EXPECT_EQ(random_document(plan_, hunt(1min, [](auto&, auto& run) { run.faults.clear(); })).status,
            kInvalid);
  EXPECT_EQ(random_document(plan_, hunt(1min, [](auto&, auto& run) { run.safety = {}; })).status,
            kInvalid);
}

TEST_F(RandomHunt, ReducesAnIntermittentFailureToTheKindsThatItNeeds) {
  for (plan_.seed = 0; plan_.seed < 8; ++plan_.seed) {
    int chances = 0;
    const RandomOutcome outcome =
        hunt(1h, [&](const std::string& schedule, record::RunRecord& run) {
          if (schedule.find("kill-leader") != std::string::npos &&
              schedule.find("stop-follower") != std::string::npos && chances++ % 2 == 0) {
            SimulatedMeasurer::fail(run, "node_exited");
          }
        });
    const FailedRun& first = outcome.failures.at(0);
    EXPECT_EQ(first.tries, 5U);
    EXPECT_EQ(first.hits, 2U);
    EXPECT_EQ(outcome.reduced.value_or(first).round.kinds(),
              (std::vector<std::string>{"kill-leader", "stop-follower"}));
    EXPECT_EQ(entries_of(out_).size(), outcome.reduced ? 2U : 1U);
    EXPECT_EQ(random_document(plan_, outcome).status, kOverloaded);
  }
}

TEST_F(RandomHunt, KeepsAViolationThatOnlyARepetitionShowed) {
  int runs = 0;
  const RandomOutcome outcome = hunt(1h, [&](auto&, record::RunRecord& run) {
    if (++runs == 1) {
      SimulatedMeasurer::fail(run, "replica_stuck");
    } else if (runs == 3) {
      run.safety = {SafetyStatus::kViolated, "lost"};
      signals_.stop();
    }
  });
  const report::Document document = random_document(plan_, outcome);
  EXPECT_EQ(document.status, kInvalid);
  EXPECT_EQ(document.standfirst,
            "libraft VIOLATED SAFETY in a repetition of round 1: lost. libraft FAILED in round 1: "
            "planted.");
  EXPECT_TRUE(std::filesystem::exists(out_ / "1-try-2" / "repeat.toml"));
}

TEST_F(RandomHunt, CountsEveryFailedTryAndLeadsToTheWorst) {
  int runs = 0;
  const RandomOutcome outcome = hunt(30s, [&](auto&, record::RunRecord& run) {
    if (++runs == 2) {
      run.safety = {SafetyStatus::kViolated, "lost"};
    } else {
      SimulatedMeasurer::fail(run, runs == 1 ? "replica_stuck" : "not_recovered");
    }
  });
  const std::string text = printed(random_document(plan_, outcome));
  EXPECT_NE(text.find("(failed in 2 of 2 tries)"), std::string::npos) << text;
  EXPECT_EQ(outcome.failures.at(0).folder, out_ / "1-try-1");
  EXPECT_EQ(outcome.failures.size(), 3U);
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
  const RandomOutcome outcome = run_random_chaos(plan_, 20s, out_, context_, cluster::kNobody);
  EXPECT_EQ(read_file(outcome.doubt_folder / "logs/node0.log").value(), "too large");
  EXPECT_EQ(entries_of(out_).size(), 2U);
}

TEST_F(RandomHunt, NamesAnElectionTimeoutThatNoRoundCanHold) {
  ASSERT_TRUE(options_.give("set", "election_timeout=24h"));
  EXPECT_NE(plan_random("libraft", options_, 1, place_).error().find("election timeout of"),
            std::string::npos);
}

TEST_F(RandomHunt, TheUsersSettingsWinAndScaleTheFaults) {
  ASSERT_TRUE(options_.give("set", "election_timeout=400ms,snapshot_threshold=777"));
  ASSERT_TRUE(options_.give("threads", "7"));
  const RandomPlan plan = plan_random("libraft", options_, 1, place_).value();
  EXPECT_EQ(plan.repertoire.election_timeout, 400ms);
  for (std::uint64_t number = 1; number <= 10; ++number) {
    const run::Plan run = plan.run_of(plan.round(number), place_).value();
    EXPECT_EQ(run.start.knobs.at("election_timeout"), "400ms");
    EXPECT_EQ(run.start.knobs.at("snapshot_threshold"), "777");
    EXPECT_EQ(run.start.knobs.at("heartbeat"), "10ms");
    EXPECT_EQ(run.load.outstanding, 7U);
  }
}

}  // namespace
}  // namespace raftperf::experiment
