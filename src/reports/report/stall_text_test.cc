// SPDX-License-Identifier: Apache-2.0
#include "report/stall_text.h"

#include <gtest/gtest.h>

#include "report/printed.h"
#include "report/run_conclusion.h"
#include "report/terminal.h"

namespace raftperf::report {
namespace {

record::RunRecord run_with_snapshots() {
  record::RunRecord run{.system = "libraft", .mode = "open"};
  run.window.offered_per_s = 30'000;
  run.rig.status = RigStatus::kValid;
  run.load.status = LoadStatus::kCarried;
  run.response.count = 900'000;
  run.response.quantiles.fill(18'000'000);
  run.bottleneck = {.code = "stalls"};
  run.stalls = {.count = 18,
                .period_s = 1.667,
                .length_ms = 34,
                .tail_share = 1,
                .p99_without_ns = 1'200'000,
                .causes = {{"snapshot", 1, "all nodes, at a snapshot", 18, 34, 1.667}}};
  return run;
}

TEST(StallText, LeadsWithTheStallsAndAdvisesByTheirCause) {
  const conclude::Conclusion conclusion =
      run_conclusion(run_with_snapshots(), analysis::kDefaultTarget, {});
  EXPECT_EQ(conclusion.headline,
            "libraft misses the target at 30,000/s: p99 is 18 ms (limit 10 ms), because requests "
            "stall for 34 ms every 1.7 s (all nodes, at a snapshot). The measurement is VALID.");
  EXPECT_TRUE(conclusion.advice.starts_with("take snapshots less often")) << conclusion.advice;
  EXPECT_EQ(printed(stall_lines(run_with_snapshots())),
            "stalls      18 of about 34 ms   every 1.7 s   100 % of the tail from p99\n"
            "cause       all nodes, at a snapshot (18 of 18 stalls)\n"
            "            without these stalls p99 would be about 1.2 ms\n");
}

TEST(StallText, BlamesNoStallsForATargetThatIsMetOrMissedAnyway) {
  for (const std::int64_t limit_ns : {1'000'000, 50'000'000}) {
    const auto conclusion = run_conclusion(run_with_snapshots(), {.p99_max_ns = limit_ns}, {});
    EXPECT_EQ(conclusion.headline.find("because"), std::string::npos) << conclusion.headline;
  }
}

TEST(StallText, ARunThatMeetsItsTargetShowsPeriodicStallsOnlyWithTheirCause) {
  record::RunRecord run = run_with_snapshots();
  const auto shows_stalls = [&run](std::int64_t limit_ns) {
    return run_summary(run, {.p99_max_ns = limit_ns}).find("\nstalls ") != std::string::npos;
  };
  EXPECT_TRUE(shows_stalls(50'000'000));
  run.stalls->causes.front().cause = "unexplained";
  EXPECT_FALSE(shows_stalls(50'000'000));
  EXPECT_TRUE(shows_stalls(10'000'000));
}

TEST(StallText, DoesNotBlameOneStallForALatencyFarBeyondItsLength) {
  record::RunRecord run = run_with_snapshots();
  run.response.quantiles.fill(1'400'000'000);
  run.stalls->causes.push_back({"disk_sync", 0.05, "all nodes, in fdatasync", 1, 565});
  run.stalls->list = {{1, 34, 3, "snapshot"}, {9.1, 565, 60, "disk_sync"}};
  const std::string headline = run_conclusion(run, analysis::kDefaultTarget).headline;
  EXPECT_NE(headline.find("(all nodes, at a snapshot)"), std::string::npos) << headline;
}

TEST(StallText, NamesTheOneLongStallAmongShortOnes) {
  record::RunRecord run = run_with_snapshots();
  run.response.quantiles.fill(1'960'000'000);
  run.response.quantiles[0] = 1'000'000;
  run.response.count = 1000;
  run.stalls->causes.push_back({"stopped", 0.4, "node0, stopped by a signal", 1, 2000});
  run.stalls->list = {{1, 34, 3, "snapshot"}, {3.1, 2000, 200, "stopped"}};
  for (const analysis::Target& target :
       {analysis::Target{.p99_max_ns = 1'000'000'000}, {.p95_max_ns = 1'000'000'000}}) {
    const conclude::Conclusion conclusion = run_conclusion(run, target);
    EXPECT_EQ(conclusion.status, kSlow);
    EXPECT_NE(conclusion.headline.find(" is 1.96 s (limit 1 s), because of a stall of 2.0 s at 3.1 "
                                       "s (node0, stopped by a signal)."),
              std::string::npos)
        << conclusion.headline;
  }
}

}  // namespace
}  // namespace raftperf::report
