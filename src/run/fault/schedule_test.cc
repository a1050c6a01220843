// SPDX-License-Identifier: Apache-2.0
#include "fault/schedule.h"

#include <gtest/gtest.h>

#include "fault/round_trips.h"

namespace raftperf::fault {
namespace {

using namespace std::chrono_literals;

std::string problem_of(const std::string& text, int nodes = 3) {
  const auto schedule = parse_schedule(text);
  const auto checked = schedule ? check_schedule(*schedule, 10s, nodes) : Error{schedule.error()};
  return checked ? "" : checked.error();
}

TEST(Schedule, AFaultMayAwaitAnEvent) {
  const Schedule schedule = *parse_schedule("kill-leader@new-leader:20ms+1s,restart-all@restart");
  EXPECT_EQ(schedule.at(0).trigger, Trigger::kNewLeader);
  EXPECT_EQ(schedule.at(0).after_trigger, 20ms);
  EXPECT_EQ(schedule.at(0).length, 1s);
  EXPECT_EQ(schedule.at(1).trigger, Trigger::kRestart);
  EXPECT_TRUE(check_schedule(schedule, 10s, 3));
  EXPECT_FALSE(lasts_throughout(*parse_schedule("isolate-follower@snapshot"), 10s));
  EXPECT_TRUE(
      problem_of("kill-leader@restart:soon").starts_with("expected a delay after 'restart:'"));
  EXPECT_TRUE(problem_of("kill-leader@restart+1s/2s").starts_with("a fault that awaits an event"));
}

TEST(Schedule, IsSortedAndHasAmounts) {
  const Schedule schedule =
      *parse_schedule("slow-disk-all:10ms@5s,loss-leader:2.5%@1s+500ms,restart-all@7");
  ASSERT_EQ(schedule.size(), 3U);
  EXPECT_EQ(schedule[0].text, "loss-leader:2.5%@1s+500ms");
  EXPECT_EQ(schedule[0].argument, "2.5%");
  EXPECT_EQ(schedule[0].length, 500ms);
  EXPECT_EQ(schedule[1].argument, "10ms");
  EXPECT_EQ(schedule[1].length, std::nullopt);
  EXPECT_EQ(schedule[2].at, 7s);
  EXPECT_EQ(schedule[2].length, 0s);
}

TEST(Schedule, CountsTheMembersThatEarlierFaultsAdd) {
  EXPECT_EQ(problem_of("add-learner@1s,remove-leader@2s", 1), "");
  EXPECT_EQ(problem_of("add-learner@1s,voters:3@2s,kill-node:3@3s"), "");
  EXPECT_EQ(problem_of("add-learner@1s,voters:4@2s"), "there is no node4; raise --cluster-size");
  EXPECT_EQ(problem_of("add-learner@2s,remove-leader@1s", 1),
            "the only member cannot be removed; use add-learner");
}

TEST(Schedule, RecoverEndsAnEpisodeWhoseSuccessorCountsItsOwnTime) {
  const Schedule schedule = *parse_schedule(
      "transfer-leader@2s,cut-link@1s+2s,recover:3s,restart-all@0s,recover,kill-leader@1s");
  ASSERT_EQ(schedule.size(), 4U);
  EXPECT_EQ(schedule[0].name, "cut-link");
  EXPECT_EQ(schedule[1].recovers_within, 3s);
  EXPECT_EQ(schedule[2].episode_number(), 2);
  EXPECT_EQ(schedule[2].recovers_within, 10s);
  EXPECT_EQ(schedule[3].episode, 2);
  EXPECT_EQ(schedule[3].recovers_within, std::nullopt);
  EXPECT_EQ(problem_of("kill-leader@1s+3s,recover,restart-all@2s"), "");
}

TEST(Schedule, KeepsAPathWhole) {
  const Fault fault = parse_schedule("exec:/home/a@b/c+d: e@2s+1s")->at(0);
  EXPECT_EQ(fault.argument, "/home/a@b/c+d: e");
  EXPECT_EQ(fault.at, 2s);
  EXPECT_EQ(fault.length, 1s);
}

TEST(Schedule, NamesEachMistake) {
  for (const auto& [text, problem] : std::map<std::string, std::string>{
           {"stop-leader@5s", "missing pause duration (example: stop-leader@5s+1s)"},
           {"kill-laeder@5s", "did you mean 'kill-leader'?"},
           {"kill-leader", "start time"},
           {"recover", "must follow a fault"},
           {"restart-all@1s,recover@2s", "takes no start time"},
           {"restart-all@1s,recover:1ms", "from 100ms to 24h"},
           {"cut-link@1s,recover", "cut-link must end before recover"},
           {"restart-all@1s,recover,cut-link@0s+1s/2s", "takes no interval"},
           {"kill-leader@1s+", "duration after"},
           {"kill-leader@1s,", "unknown fault"},
           {"cut-link:5%@1s", "no amount"},
           {"loss-leader@1s", "0.1% to 100%"},
           {"loss-leader:nan%@1s", "0.1% to 100%"},
           {"loss-leader:101%@1s", "0.1% to 100%"},
           {"slow-link:50@1s", "100us to 2s"},
           {"transfer-leader@1s+1s", "takes no duration (example: transfer-leader@5s)"},
           {"rolling-restart:@1s", "expected a program"},
           {"exec@1s", "expected a program after ':' (example: exec:./event.sh@5s+1s)"},
           {"exec:./event.sh", "start time"},
           {"cut-link@1s,cut-link@10s", "raise --measure"},
           {"kill-leader@1s,restart-all@5s", "overlaps"},
           {"power-loss@1s+2s,stop-leader@2s+1s", "overlaps"}}) {
    EXPECT_NE(problem_of(text).find(problem), std::string::npos)
        << text << ": " << problem_of(text);
  }
  EXPECT_EQ(problem_of("isolate-leader@1s", 1), "a cluster of one node has no follower");
  EXPECT_EQ(problem_of("kill-leader@1s+1s,restart-all@5s,slow-disk-all:1ms@0"), "");
}

TEST(RoundTrips, CoverEveryPair) {
  EXPECT_EQ(*parse_round_trips("2-0:30ms,0.4ms", 3),
            (RoundTrips{{{0, 1}, 400us}, {{0, 2}, 30ms}, {{1, 2}, 400us}}));
  EXPECT_EQ(parse_round_trips("0-1:1ms", 3)->at({1, 2}), 0s);
  for (const char* text :
       {"2", "-1ms", "1ms,", "1ms,2ms", "0-3:1ms", "1-1:1ms", "1:1ms", "0-1:", "0-1:1ms,1-0:1ms"}) {
    EXPECT_EQ(parse_round_trips(text, 3).code(), ErrorCode::kInvalid) << text;
  }
}

}  // namespace
}  // namespace raftperf::fault
