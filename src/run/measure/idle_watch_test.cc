// SPDX-License-Identifier: Apache-2.0
#include "measure/idle_watch.h"

#include <gtest/gtest.h>

namespace raftperf::run {
namespace {

IdleWatch::Clock::time_point at_second(int second) {
  return IdleWatch::Clock::time_point(std::chrono::seconds{second});
}

TEST(IdleWatch, CountsOnlyTheRestsThatHaveBothEnds) {
  IdleWatch watch;
  watch.begin(10, at_second(0));
  watch.end(10.5, at_second(1));
  watch.begin(20, at_second(2));
  watch.end(std::nullopt, at_second(3));
  watch.begin(30, at_second(4));
  watch.end(30.5, at_second(7));
  watch.begin(40, at_second(8));
  EXPECT_EQ(watch.take_cores(), 0.25);
  EXPECT_FALSE(watch.is_idle() || watch.take_cores());
}

}  // namespace
}  // namespace raftperf::run
