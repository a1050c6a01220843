// SPDX-License-Identifier: Apache-2.0
#include "experiment/random/random_round.h"

#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include <set>

#include "experiment/random/shorter_rounds.h"
#include "fault/schedule.h"

namespace raftperf::experiment {
namespace {

using namespace std::chrono_literals;

RoundConfig config_with(std::chrono::milliseconds timeout, std::chrono::milliseconds window) {
  RoundConfig config{.faults = {{3, candidate_faults()}, {5, candidate_faults()}},
                     .sizes = {3, 5},
                     .checks = {"writes", "linearizable"},
                     .election_timeout = timeout,
                     .window = window};
  std::erase(config.faults[3], FaultType("quorum-loss"));
  std::erase(config.faults[5], FaultType("chained"));
  return config;
}

fault::Schedule schedule_of(const RandomRound& round) {
  return fault::parse_schedule(fmt::to_string(fmt::join(round.faults(), ","))).value();
}

TEST(RandomRounds, HaveValidSchedulesAlsoWhenReduced) {
  for (const RoundConfig& config :
       {config_with(100ms, 10s), config_with(10ms, 1h), config_with(1s, 10s)}) {
    for (std::uint64_t seed = 0; seed < 200; ++seed) {
      const RandomRound drawn = draw_round(config, seed, 1 + seed % 16);
      std::vector<RandomRound> rounds = shorter_rounds(drawn, config);
      std::ranges::copy(parts_near_failure(drawn, 1, 3.0, config), std::back_inserter(rounds));
      rounds.insert(rounds.end(),
                    {drawn, drawn.without_kind(drawn.kinds().at(0)), drawn.only_episode(1)});
      for (const RandomRound& round : rounds) {
        const auto schedule = fault::parse_schedule(fmt::to_string(fmt::join(round.faults(), ",")));
        ASSERT_TRUE(schedule) << schedule.error();
        const auto valid = check_schedule(*schedule, 3 * config.window, round.nodes);
        ASSERT_TRUE(valid) << valid.error();
      }
    }
  }
}

TEST(RandomRounds, AwaitEachEventAndAreSometimesNearlyIdle) {
  RoundConfig config = config_with(100ms, 10s);
  config.sees_snapshots = true;
  config.variations[kFrequentSnapshots] = {};
  std::set<fault::Trigger> triggers;
  bool has_idle_episodes = false;
  for (std::uint64_t number = 1; number <= 100; ++number) {
    const RandomRound round = draw_round(config, 1, number);
    has_idle_episodes = has_idle_episodes || (!round.pairs.empty() && round.rate <= 10);
    for (const fault::Fault& each : schedule_of(round)) {
      triggers.insert(each.trigger);
    }
  }
  EXPECT_EQ(triggers.size(), 4U);
  EXPECT_TRUE(has_idle_episodes);
}

TEST(RandomRounds, CanBeDrawnFromAnySingleFault) {
  EXPECT_FALSE(can_fill_round({"restore-members"}));
  for (const FaultType entry : candidate_faults()) {
    RoundConfig config = config_with(100ms, 10s);
    config.sizes = {3};
    config.faults = {{3, {entry, "restore-members"}}};
    // It must not be drawn, because it would leave nothing but the restoration.
    config.variations = {{"unsafe", {.unsafe_with = {std::string(entry->name)}}}};
    for (std::uint64_t number = 1; number <= 22 && entry != "restore-members"; ++number) {
      const RandomRound round = draw_round(config, 1, number);
      EXPECT_EQ(schedule_of(round).at(0).name, entry->name) << number;
      EXPECT_TRUE(round.variations.empty()) << entry->name;
    }
  }
}

TEST(RandomRounds, CutThePowerOfAFollowerBetweenItsRestartAndTheNextWrite) {
  RoundConfig config = config_with(100ms, 10s);
  config.sizes = {3};
  config.faults[3] = {"kill-leader", "kill-follower", "kill-before-sync-follower",
                      "power-loss-follower"};
  const RandomRound round = draw_round(config, 1, 11);
  ASSERT_EQ(round.write_interval, 2s);
  EXPECT_TRUE(round.text().starts_with("3 nodes, a write every 2s, check writes")) << round.text();
  std::map<std::string, fault::Fault> faults;
  for (const fault::Fault& each : schedule_of(round)) {
    faults.emplace(each.name, each);
  }
  const auto end_of = [&](const char* name) {
    return faults.at(name).at + faults.at(name).length.value();
  };
  EXPECT_LT(faults.at("kill-follower").at, faults.at("kill-before-sync-follower").at);
  EXPECT_LT(end_of("kill-before-sync-follower"), 2s);
  EXPECT_GT(faults.at("power-loss-follower").at, 3s);
  EXPECT_LT(faults.at("kill-leader").at, 4s);
  EXPECT_GT(end_of("kill-follower"), faults.at("kill-leader").at);
  EXPECT_GE(end_of("kill-leader"), end_of("power-loss-follower") + 5 * 100ms);
  config.faults[3].pop_back();
  EXPECT_EQ(draw_round(config, 1, 11).write_interval, 0s);
}

TEST(RandomRounds, DependOnlyOnTheSeedAndCoverTheSupportedFaults) {
  const RoundConfig config = config_with(100ms, 10s);
  std::set<std::string> kinds;
  for (std::uint64_t number = 1; number <= 880; ++number) {
    const RandomRound round = draw_round(config, 7, number);
    ASSERT_EQ(round, draw_round(config, 7, number));
    ASSERT_NE(round, draw_round(config, 8, number));
    std::ranges::copy(round.kinds(), std::inserter(kinds, kinds.end()));
  }
  EXPECT_EQ(kinds.size(), candidate_faults().size());
}

TEST(RandomRounds, SampleEveryPairBeforeAnyReturns) {
  const RoundConfig config = config_with(100ms, 10s);
  const std::vector<Pair> candidates = pairs_of(config.faults.at(3), fault::Rounds::kGeneral);
  std::vector<Pair> sampled;
  for (std::uint64_t round_index = 0; sampled.size() < candidates.size(); ++round_index) {
    std::ranges::copy(sample_fault_pairs(candidates, config, 5, round_index),
                      std::back_inserter(sampled));
  }
  sampled.resize(candidates.size());
  EXPECT_TRUE(std::ranges::is_permutation(sampled, candidates));
  EXPECT_NE(sampled, candidates);
}

TEST(RandomRounds, ChangeTheMembersOnceInAnEpisodeAndRestoreThemInTheNext) {
  RoundConfig config = config_with(100ms, 10s);
  config.faults[2] = {"isolate-leader", "kill-leader", "remove-leader", "restore-members"};
  config.sizes = {2};
  const RandomRound round = draw_round(config, 1, 3);
  EXPECT_EQ(round.nodes, 2);
  std::map<int, std::string> episodes;
  for (const fault::Fault& each : schedule_of(round)) {
    episodes[each.episode] += each.name + " ";
  }
  ASSERT_GT(episodes.size(), 4U);
  const std::set<std::string> changes{"isolate-leader remove-leader ", "cut remove-leader ",
                                      "cut remove-leader kill-leader "};
  for (const auto& [number, names] : episodes) {
    EXPECT_TRUE(number % 2 == 0 ? changes.contains(names) : names == "restore-members ") << names;
  }
}

TEST(RandomRounds, InterruptAChangeThatASlowLinkDrawsOut) {
  RoundConfig config = config_with(100ms, 10s);
  config.faults[2] = {"slow-leader",   "cut-link",    "stop-follower",  "kill-leader",
                      "remove-leader", "restart-all", "restore-members"};
  config.sizes = {2};
  std::set<std::string> shapes;
  for (std::uint64_t seed = 0; seed < 50; ++seed) {
    std::map<int, std::string> episodes;
    for (const fault::Fault& each : schedule_of(draw_round(config, seed, 3))) {
      episodes[each.episode] += each.name + " ";
    }
    for (const auto& [number, names] : episodes) {
      shapes.insert(names);
    }
  }
  EXPECT_TRUE(shapes.contains("slow-leader remove-leader cut-link kill-leader "));
  EXPECT_TRUE(shapes.contains("cut-link remove-leader restart-all "));
  EXPECT_FALSE(shapes.contains("stop-follower remove-leader restart-all "));
}

TEST(RandomRounds, DrawDelaysFromFarBelowToAboveTheElectionTimeout) {
  const RoundConfig config = config_with(100ms, 10s);
  SeededRandom random(1);
  std::set<std::int64_t> delays;
  for (int i = 0; i < 1000; ++i) {
    delays.insert(draw_argument("slow-leader", config, 3, random).delay);
  }
  EXPECT_LT(*delays.begin(), 10);
  EXPECT_GT(*delays.rbegin(), 150);
}

TEST(RandomRounds, NeverCombineASettingWithWhatIsUnsafeForIt) {
  RoundConfig config = config_with(100ms, 10s);
  config.variations = {{"lease", {.knobs = {{"reads", "lease"}}, .unsafe_with = {"stop"}}},
                       {"resume", {.knobs = {{"resume", "on"}}, .unsafe_with = {"reads"}}}};
  std::set<std::vector<std::string>> seen;
  for (std::uint64_t number = 1; number <= 400; ++number) {
    RandomRound round = draw_round(config, 3, number);
    const bool pauses = std::ranges::any_of(
        round.faults(), [](const std::string& entry) { return entry.starts_with("stop-"); });
    EXPECT_FALSE(std::ranges::count(round.variations, "lease") > 0 && pauses) << number;
    EXPECT_FALSE(std::ranges::count(round.variations, "resume") > 0 && round.check != "writes");
    std::ranges::sort(round.variations);
    seen.insert(round.variations);
  }
  EXPECT_EQ(seen.size(), 4U);
}

TEST(RandomRounds, AllHaveASettingThatIsForEveryRound) {
  RoundConfig config = config_with(100ms, 10s);
  config.variations = {{"go-on", {.knobs = {{"errors", "go-on"}}, .is_in_every_round = true}}};
  for (std::uint64_t number = 1; number <= 50; ++number) {
    EXPECT_EQ(draw_round(config, 3, number).variations, std::vector<std::string>{"go-on"});
  }
}

TEST(RandomRounds, CutThePowerInRoundTwoAndSoonTryEveryStorageFault) {
  const RoundConfig config = config_with(100ms, 10s);
  for (std::uint64_t seed = 0; seed < 50; ++seed) {
    std::set<std::string_view> tested;
    for (std::uint64_t number = 2; number <= 30; ++number) {
      for (const fault::Fault& each : schedule_of(draw_round(config, seed, number))) {
        tested.insert(each.kind().tests);
      }
      EXPECT_TRUE(tested.contains("missing syncs")) << seed;
    }
    for (const char* name : {"ignored sync errors", "full disks", "failed syncs", "retried syncs",
                             "torn writes", "crashes at a sync"}) {
      EXPECT_TRUE(tested.contains(name)) << seed << name;
    }
  }
}

}  // namespace
}  // namespace raftperf::experiment
