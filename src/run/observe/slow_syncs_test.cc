// SPDX-License-Identifier: Apache-2.0
#include <fmt/format.h>
#include <gtest/gtest.h>

#include "observe/server_metrics.h"

namespace raftperf::observe {
namespace {

/// Syncs of 1 ms and of 600 ms.
MetricsSample after_syncs(double at_s, int quick, int slow) {
  const std::string page = fmt::format(
      "sync_seconds_bucket{{le=\"0.002\"}} {0}\nsync_seconds_bucket{{le=\"0.512\"}} {0}\n"
      "sync_seconds_bucket{{le=\"1.024\"}} {1}\nsync_seconds_bucket{{le=\"+Inf\"}} {1}\n"
      "sync_seconds_sum {2}\nsync_seconds_count {1}\n",
      quick, quick + slow, 0.001 * quick + 0.6 * slow);
  return read_sample(page, {.syncs = "sync_seconds"}, at_s);
}

TEST(SlowSyncs, AreFoundInTheTailOfTheHistogram) {
  MetricsHistory history(2);
  history.add(after_syncs(0, 1000, 1));
  history.add(after_syncs(1, 1100, 1));
  history.add(after_syncs(2, 1140, 2));
  const auto events = history.events();
  ASSERT_EQ(events.size(), 1U);
  EXPECT_EQ(events[0].code, "disk_sync");
  EXPECT_EQ(events[0].node, 2);
  EXPECT_NEAR(events[0].length_s.value(), 0.6, 0.001);
  const SyncBucket slowest = history.change().value().slowest_syncs().value();
  EXPECT_EQ(slowest.count, 1);
  EXPECT_EQ(slowest.over_s, 0.512);
}

}  // namespace
}  // namespace raftperf::observe
