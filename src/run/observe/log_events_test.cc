// SPDX-License-Identifier: Apache-2.0
#include "observe/log_events.h"

#include <gtest/gtest.h>

namespace raftperf::observe {
namespace {

using namespace std::chrono_literals;

constexpr load::Duration kNoonOnMayDay = 1'714'564'800s;  // of 2024, in UTC

TEST(LogEvents, ReadTheUsualTimestamps) {
  for (const char* line :
       {"[2024-05-01T12:00:00.250+0000] GC(3)", R"({"ts":"2024-05-01T14:00:00.25+02:00"})",
        "2024-05-01T06:30:00.250-0530", "2024-05-01 12:00:00,250 INFO", "2024-05-01T12:00:00.250Z",
        R"({"index":1234567890123,"unix_ms":1714564800250})", R"({"ts":1714564800.25})",
        "1714564800250000000"}) {
    EXPECT_EQ(time_in(line, kNoonOnMayDay), kNoonOnMayDay + 250ms) << line;
  }
  for (const char* line : {"", "no time", "2024-05-01T12:00:00Z", "1714564800", "9999999999999",
                           "9999-13-01T12:00:00.250Z", "2024-05-01T12:00:00."}) {
    EXPECT_FALSE(time_in(line, kNoonOnMayDay)) << line;
  }
}

TEST(LogEvents, AreDatedByOurClock) {
  // The node's wall clock reads noon 2 s into the window.
  const std::vector<NodeSample> samples{
      {.node = 1, .at = load::TimePoint(102s), .sample = {.wall = kNoonOnMayDay}}};
  LogReader reader({{"garbage_collection", "Pause .* ([0-9.]+ms)$"}, {"snapshot", "snapshot"}}, 1,
                   samples, load::TimePoint(100s), 10s);
  std::vector<record::EventRecord> events;
  reader.read("[2024-05-01T12:00:01.000+0000] GC(3) Pause Full 30M->9M(31M) 40", events);
  reader.read(".500ms\nsnapshot without a time\n1714564790000 snapshot before the run\n", events);
  reader.read(std::string(100'000, 'x') + "\n1714564803000 snapshot\n", events);
  ASSERT_EQ(events.size(), 2U);
  EXPECT_EQ(events[0].code, "garbage_collection");
  EXPECT_EQ(events[0].node, 1);
  EXPECT_DOUBLE_EQ(events[0].at_s, 2.9595);
  EXPECT_EQ(events[0].length_s, 0.0405);
  EXPECT_EQ(events[1].at_s, 5);
  EXPECT_FALSE(events[1].length_s);
}

TEST(ClockOffset, IsZeroHereAndWithinTheShortestRoundTripElsewhere) {
  ClockOffset here;
  EXPECT_EQ(here.correct(load::TimePoint(1s), 1001ms, load::TimePoint(1040ms)),
            load::TimePoint(1001ms));
  for (const load::Duration ahead : {load::Duration(5h), load::Duration(-900ms)}) {
    ClockOffset there;
    there.correct(load::TimePoint(1s), ahead + 1000100us, load::TimePoint(1000200us));
    // A slow exchange, in which the middle would be wrong by 15 ms.
    const auto at = there.correct(load::TimePoint(2s), ahead + 2035ms, load::TimePoint(2040ms));
    EXPECT_LE(std::chrono::abs(at - load::TimePoint(2035ms)), 200us);
  }
}

}  // namespace
}  // namespace raftperf::observe
