// SPDX-License-Identifier: Apache-2.0
#include "host/sync_queue.h"

#include <gtest/gtest.h>

namespace raftperf::cluster {
namespace {

using namespace std::chrono_literals;

std::vector<std::int64_t> starts_ms(std::uint64_t limit, const std::vector<int>& arrivals_ms) {
  SyncQueue queue;
  std::vector<std::int64_t> starts;
  starts.reserve(arrivals_ms.size());
  for (const int arrival : arrivals_ms) {
    starts.push_back(
        queue.admit(SyncQueue::TimePoint(arrival * 1ms), 10ms, limit).time_since_epoch() / 1ms);
  }
  return starts;
}

TEST(SyncQueue, SyncsBeyondTheLimitWaitForTheEarliestEnd) {
  EXPECT_EQ(starts_ms(3, {0, 1, 2, 3, 3, 3, 3, 100}),
            (std::vector<std::int64_t>{0, 1, 2, 10, 11, 12, 20, 100}));
}

TEST(SyncQueue, NothingWaitsWithoutALimit) {
  EXPECT_EQ(starts_ms(0, {0, 0, 0, 0}), (std::vector<std::int64_t>{0, 0, 0, 0}));
}

}  // namespace
}  // namespace raftperf::cluster
