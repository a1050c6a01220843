// SPDX-License-Identifier: Apache-2.0
#include "observe/server_metrics.h"

#include <gtest/gtest.h>

namespace raftperf::observe {
namespace {

MetricsSample idle(double at_s) {
  return {.at_s = at_s, .syncs = Timed{}, .compactions = Timed{}, .defragmentations = Timed{}};
}

TEST(ServerMetrics, ASampleHasWhatThePageHasInSeconds) {
  const MetricsSample sample = read_sample(R"(# HELP sync_seconds_sum 9
sync_seconds_bucket{le="+Inf"} 4
sync_seconds_sum 0.08
sync_seconds_count 4
compaction_milliseconds_sum 1500
compaction_milliseconds_count 2
sent{to="a} 7",why="\"} 8"} 100 1700000000000
sent{to="b"} 2e+02
sent_failures 5
not_sent 6
received 30
resident 2.5e+07
cpu NaN
entries -1)",
                                           {.syncs = "sync_seconds",
                                            .compactions = "compaction_milliseconds",
                                            .defragmentations = "absent_seconds",
                                            .entries = "entries",
                                            .cpu_seconds = "cpu",
                                            .resident_bytes = "resident",
                                            .network_bytes = {"sent", "received", "absent"}},
                                           0);
  EXPECT_EQ(sample.sync_mean_us(), 20'000);
  EXPECT_EQ(sample.compactions.value_or(Timed{}).seconds, 1.5);
  EXPECT_EQ(sample.network_bytes, 330);
  EXPECT_EQ(sample.resident_bytes, 25'000'000U);
  EXPECT_FALSE(sample.defragmentations || sample.cpu_s || sample.entries);
}

TEST(ServerMetrics, AnEventHasItsLengthAndEndsBetweenTwoScrapes) {
  MetricsHistory history(2);
  history.add(idle(4));
  MetricsSample sample = idle(5);
  sample.compactions = Timed{.count = 1, .seconds = 2};
  history.add(sample);
  const auto events = history.events();
  ASSERT_EQ(events.size(), 1U);
  EXPECT_EQ(events[0].code, "compaction");
  EXPECT_EQ(events[0].node, 2);
  EXPECT_EQ(events[0].at_s, 2.5);
  EXPECT_EQ(events[0].length_s, 2);
  EXPECT_EQ(events[0].uncertainty_s, 0.5);
}

TEST(ServerMetrics, ARunningDefragmentationIsAnEventAndNarrowsItsStart) {
  MetricsHistory history(0);
  history.add(idle(1));
  MetricsSample sample = idle(2);
  sample.defragmenting = true;
  history.add(sample);
  sample.at_s = 3;
  history.add(sample);
  ASSERT_EQ(history.events().size(), 1U);
  EXPECT_EQ(history.events()[0].at_s, 1.5);
  EXPECT_EQ(history.events()[0].length_s, 1.5);
  sample = idle(4);
  sample.defragmentations = Timed{.count = 1, .seconds = 1.25};
  history.add(sample);
  ASSERT_EQ(history.events().size(), 1U);
  EXPECT_EQ(history.events()[0].at_s, 1.875) << "between 1.75 s and 2 s";
}

TEST(ServerMetrics, OnlyTheLongestEventsOfHoursAreKept) {
  MetricsHistory history(0);
  Timed total;
  for (int second = 0; second < 10'000; ++second) {
    MetricsSample sample = idle(second);
    total = {.count = total.count + 1, .seconds = total.seconds + (second == 77 ? 0.5 : 0.125)};
    sample.compactions = total;
    history.add(sample);
  }
  const auto events = history.events();
  EXPECT_EQ(events.size(), MetricsHistory::kEventsMax);
  EXPECT_EQ(events.front().length_s, 0.5);
  EXPECT_EQ(history.change().value_or(idle(0)).compactions.value_or(Timed{}).count, 9999);
}

TEST(ServerMetrics, ARestartIsNoChange) {
  MetricsHistory history(0);
  history.add({.at_s = 0, .cpu_s = 1, .process_start = 1000});
  EXPECT_FALSE(history.add({.at_s = 9, .cpu_s = 2, .process_start = 1060}));
  history.add({.at_s = 10, .cpu_s = 3, .process_start = 1060});
  EXPECT_TRUE(history.restarted());
  EXPECT_FALSE(history.change());
}

TEST(ServerMetrics, TheP99IsThatOfTheWindowAsPrometheusComputesIt) {
  const cluster::MetricsSource source{.commits = "c_seconds", .database_bytes = "db"};
  MetricsHistory history(0);
  history.add(
      read_sample("c_seconds_bucket{le=\"0.016\"} 9000\nc_seconds_bucket{le=\"0.032\"} 9000\n"
                  "c_seconds_bucket{le=\"+Inf\"} 9000\ndb 5\n",
                  source, 0));
  history.add(
      read_sample("c_seconds_bucket{le=\"0.016\"} 9098\nc_seconds_bucket{le=\"0.032\"} 9100\n"
                  "c_seconds_bucket{le=\"+Inf\"} 9100\ndb 7\n",
                  source, 1));
  const MetricsSample change = history.change().value();
  EXPECT_NEAR(p99_us(change.commits_up_to_s).value(), 24'000, 1);
  EXPECT_EQ(change.database_bytes, 7U);
  EXPECT_EQ(p99_us(change.syncs_up_to_s), std::nullopt);
}

}  // namespace
}  // namespace raftperf::observe
