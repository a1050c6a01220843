// SPDX-License-Identifier: Apache-2.0
#include "fault/outage_events.h"

#include <gtest/gtest.h>

namespace raftperf::fault {
namespace {

using namespace std::chrono_literals;

constexpr std::chrono::steady_clock::time_point kRunStart{1h};

load::Summary after_a_second_of_warmup() {
  load::Summary summary(60s);
  summary.window = {1s, 19s};
  return summary;
}

TEST(OutageEvents, SayWhoWasSilentAndWhereTheLoadWent) {
  load::Summary summary = after_a_second_of_warmup();
  summary.pauses = {{2300ms, 7300ms}};
  summary.resumptions = {{.at = 7300ms, .from = 1, .to = 2}, {.at = 7301ms, .from = 1, .to = 2}};
  const std::vector<cluster::Silence> silences{
      {.node = 0, .from = kRunStart, .until = kRunStart + 900ms},
      {.node = 1, .was_leader = true, .from = kRunStart + 2300ms, .until = kRunStart + 21'800ms},
      {.node = 0, .refused = true, .from = kRunStart + 10s, .until = kRunStart + 12s}};
  const auto events = outage_events(summary, kRunStart, silences, {});
  ASSERT_EQ(events.size(), 3U);
  EXPECT_EQ(events[0].detail, "node1 (leader) was silent from 1.3 s to the end");
  EXPECT_EQ(events[0].length_s, 19.5);
  EXPECT_FALSE(events[0].planned);
  EXPECT_EQ(events[1].detail, "the load moved to node2 at 6.3 s");
  EXPECT_EQ(events[2].detail, "node0 was unreachable from 9.0 s to 11.0 s");
}

TEST(OutageEvents, ALeaderThatKeptServingWasNotSilent) {
  const std::vector<cluster::Silence> silences{{.was_leader = true, .from = kRunStart}};
  EXPECT_EQ(outage_events(after_a_second_of_warmup(), kRunStart, silences, {}).at(0).detail,
            "node0 (leader) did not report its status from the start to the end");
}

}  // namespace
}  // namespace raftperf::fault
