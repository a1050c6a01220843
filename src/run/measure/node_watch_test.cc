// SPDX-License-Identifier: Apache-2.0
#include "measure/node_watch.h"

#include <gtest/gtest.h>

namespace raftperf::run {
namespace {

using namespace std::chrono_literals;
using cluster::NodeUsage;

/// Two readings, two seconds apart.
struct Readings {
  NodeUsage from{.at = 10s,
                 .cpu = 5s,
                 .threads = {{.id = 1, .name = "main", .ran = 3s, .waited = 1s},
                             {.id = 2, .name = "apply", .ran = 1s, .waited = 0s},
                             {.id = 3, .name = "ended", .ran = 1s, .waited = 0s}},
                 .disk_written = 1000,
                 .machine = MachineCpu{.total = 1000, .busy = 500, .stolen = 10},
                 .disk_waited = 1s,
                 .network = cluster::NetworkUsage{.sent = 100, .received = 200}};
  NodeUsage to{.at = 12s,
               .cpu = 8s,
               .threads = {{.id = 1, .name = "main", .ran = 3200ms, .waited = 1s},
                           {.id = 2, .name = "apply", .ran = 2s, .waited = 500ms},
                           {.id = 4, .name = "new", .ran = 600ms, .waited = 0s}},
               .disk_written = 5000,
               .machine = MachineCpu{.total = 1400, .busy = 800, .stolen = 30},
               .disk_waited = 1500ms,
               .network = cluster::NetworkUsage{.sent = 300, .received = 1200}};
};

TEST(ActivityBetween, AddsUpCompilerThreads) {
  Readings readings;
  readings.to.threads[1].name = "C2 CompilerThre";
  readings.to.threads[2].name = "C1 CompilerThre";
  EXPECT_DOUBLE_EQ(activity_between(readings.from, readings.to)->compiler_share, 0.8);
}

TEST(ActivityBetween, IsAShareOfTheTime) {
  const Readings readings;
  const auto activity = activity_between(readings.from, readings.to);
  ASSERT_TRUE(activity);
  EXPECT_DOUBLE_EQ(activity->cpu_share, 1.5);
  EXPECT_EQ(activity->thread, "apply");
  EXPECT_DOUBLE_EQ(activity->thread_share, 0.5);
  EXPECT_DOUBLE_EQ(activity->thread_waiting_share, 0.25);
  EXPECT_DOUBLE_EQ(activity->disk_written_per_s, 2000);
  EXPECT_DOUBLE_EQ(*activity->machine_busy_share, 0.8) << "with what the hypervisor took";
  EXPECT_DOUBLE_EQ(*activity->disk_wait_share, 0.25);
  EXPECT_DOUBLE_EQ(*activity->sent_per_s, 100);
  EXPECT_DOUBLE_EQ(*activity->received_per_s, 500);
}

TEST(ActivityBetween, CountsAThreadFromItsStart) {
  Readings readings;
  readings.to.threads.back().ran = 1900ms;
  EXPECT_EQ(activity_between(readings.from, readings.to)->thread, "new");
  readings.to.threads.back().id = 1;  // The number was given to another thread since.
  EXPECT_DOUBLE_EQ(activity_between(readings.from, readings.to)->thread_share, 0.95);
}

TEST(ActivityBetween, IsUnknownAcrossARestart) {
  Readings readings;
  EXPECT_FALSE(activity_between(std::nullopt, readings.to));
  EXPECT_FALSE(activity_between(readings.from, std::nullopt));
  EXPECT_FALSE(activity_between(readings.from, readings.from));
  readings.to.process = readings.from.process + 1;
  EXPECT_FALSE(activity_between(readings.from, readings.to)) << "though it has used more by now";
  readings.to.process = readings.from.process;
  readings.to.cpu = 1s;
  EXPECT_FALSE(activity_between(readings.from, readings.to));
}

}  // namespace
}  // namespace raftperf::run
