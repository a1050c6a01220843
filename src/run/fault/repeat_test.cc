// SPDX-License-Identifier: Apache-2.0
#include "fault/repeat.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

namespace raftperf::fault {
namespace {

using namespace std::chrono_literals;

/// The second in which each fault starts.
Result<std::string> planned(std::string_view text, std::chrono::seconds window, int nodes) {
  TRY_ASSIGN(auto schedule, parse_schedule(text));
  TRY_ASSIGN(schedule, with_repetitions(schedule, window));
  TRY(check_schedule(schedule, window, nodes));
  std::string starts;
  for (const Fault& fault : schedule) {
    starts += fmt::format("{} ", fault.at / 1s);
  }
  return starts;
}

std::string plan_of(std::string_view text, std::chrono::seconds window = 20s, int nodes = 3) {
  const auto starts = planned(text, window, nodes);
  return starts ? *starts : starts.error();
}

TEST(Repeat, OnlyRepetitionsThatEndWithinTheWindowArePlanned) {
  EXPECT_EQ(plan_of("isolate-follower@1s+3s/5s"), "1 6 11 16 ");
  EXPECT_EQ(plan_of("isolate-follower@1s+3s/5s", 19s), "1 6 11 ");
  EXPECT_EQ(plan_of("restart-all@2s/8s,cut:0-1+1-to-2@11s"), "2 10 11 18 ");
  EXPECT_EQ(plan_of("stop-leader@19s+3s/8760h"), "19 ");
}

TEST(Repeat, EachMistakeIsNamed) {
  for (const auto& [text, message] :
       {std::pair("kill-leader@1s/5s", "needs a duration"),
        std::pair("kill-leader@1s+5s/5s", "longer than the duration"),
        std::pair("kill-leader@1s+1s/", "expected an interval"),
        std::pair("kill-leader@1s+1s/2s/3s", "expected an interval"),
        std::pair("kill-leader@1s+0s/0s", "expected an interval"),
        std::pair("kill-leader@30s+1s/2s", "start the fault earlier"),
        std::pair("kill-leader@1s+2s/5s,restart-all@12s", "overlaps")}) {
    EXPECT_NE(plan_of(text).find(message), std::string::npos) << text << ": " << plan_of(text);
  }
  EXPECT_TRUE(plan_of("stop-leader@0+1s/2s", 1h).starts_with("a run takes at most 1000"));
}

TEST(Partition, NeedsAClusterThatHasItsLinks) {
  EXPECT_TRUE(plan_of("cut:0-3@1s").starts_with("cut needs at least 4 nodes, not 3"));
  EXPECT_TRUE(plan_of("quorum-loss@1s").starts_with("quorum-loss needs at least 5 nodes"));
  EXPECT_TRUE(plan_of("chained@1s", 20s, 5).starts_with("chained needs 3 nodes, not 5"));
  EXPECT_TRUE(plan_of("cut@1s").starts_with("expected links"));
  EXPECT_EQ(plan_of("constrained-election@1s", 20s, 5), "1 ");
}

}  // namespace
}  // namespace raftperf::fault
