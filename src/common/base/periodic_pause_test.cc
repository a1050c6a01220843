// SPDX-License-Identifier: Apache-2.0
#include "base/periodic_pause.h"

#include <gtest/gtest.h>

namespace raftperf {
namespace {

using namespace std::chrono_literals;

TEST(PeriodicPause, ByTimeDoesNoWorkAtTheStartOfEachLaterPeriod) {
  PeriodicPause pause(parse_pause("1s:100ms").value());
  EXPECT_EQ(pause.after_work(0ms, 5ms), 5ms);
  EXPECT_EQ(pause.after_work(998ms, 5ms), 1103ms);
  EXPECT_EQ(pause.after_work(1050ms, 0ms), 1100ms);
  EXPECT_EQ(pause.after_work(1500ms, 5ms), 1505ms);
  EXPECT_EQ(pause.after_work(7050ms, 1s), 8200ms);
}

TEST(PeriodicPause, ByCountHoldsThatOperationAndThoseBehindIt) {
  PeriodicPause pause(parse_pause("3ops:100ms").value());
  EXPECT_EQ(pause.after_work(0ms, 1ms), 1ms);
  EXPECT_EQ(pause.after_work(10ms, 1ms), 11ms);
  EXPECT_EQ(pause.after_work(20ms, 1ms), 121ms);
  EXPECT_EQ(pause.after_work(30ms, 1ms), 121ms);
  EXPECT_EQ(pause.after_work(5s, 1ms), 5001ms);
  EXPECT_EQ(pause.after_work(6s, 1ms), 6101ms);
}

TEST(PeriodicPause, MistakesNameTheFix) {
  for (const char* text :
       {"", "1s", "1s:", ":1s", "1s:0", "1s:1s", "0ops:1s", "ops:1s", "2h:61m"}) {
    const auto plan = parse_pause(text);
    ASSERT_FALSE(plan.ok()) << text;
    EXPECT_TRUE(plan.error().ends_with("example: 2s:100ms or 50000ops:30ms")) << plan.error();
  }
}

}  // namespace
}  // namespace raftperf
