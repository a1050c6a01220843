// SPDX-License-Identifier: Apache-2.0
#include "diagnose/machine_pauses.h"

#include <gtest/gtest.h>

#include <vector>

namespace raftperf::diagnose {
namespace {

using namespace std::chrono_literals;

constexpr load::Window kFourSeconds{0s, 4s};

TEST(MachinePauses, AQuotaIsKnownByWhenItsPausesEnd) {
  std::vector<load::Pause> pauses;
  for (int i = 1; i < 40; ++i) {
    if (i % 8 != 0) {  // In some periods the quota suffices.
      pauses.push_back({.start = i * 100ms - (6ms + i * 7 % 10 * 5ms), .end = i * 100ms});
    }
  }
  const MachinePauses sum = sum_up_pauses(pauses, kFourSeconds);
  EXPECT_EQ(sum.count, 35U);
  EXPECT_EQ(sum.longest, 51ms);
  EXPECT_EQ(sum.period, 100ms);
}

TEST(MachinePauses, HaveNoPeriodThatLeavesOutMostOfThem) {
  std::vector<load::Pause> pauses;
  for (const int beat : {1, 3, 7, 8, 10, 14, 15, 17, 21, 22, 24, 28, 29, 31, 35, 36, 38}) {
    pauses.push_back({.start = beat * 100ms - 10ms, .end = beat * 100ms});
  }
  EXPECT_FALSE(sum_up_pauses(pauses, kFourSeconds).period) << "they repeat after 700 ms";
}

TEST(MachinePauses, ImposeTheDelayThatOnePercentOfTheArrivalsExceed) {
  // 1 % is 40 ms: 30 of the first pause and 10 of the second wait longer than 20 ms.
  const std::vector<load::Pause> pauses{{.start = 100ms, .end = 150ms},
                                        {.start = 900ms, .end = 930ms},
                                        {.start = 3100ms, .end = 3110ms}};
  const MachinePauses sum = sum_up_pauses(pauses, kFourSeconds);
  EXPECT_EQ(sum.total, 90ms);
  EXPECT_EQ(sum.imposed_p99, 20ms);
  EXPECT_FALSE(sum.period);
  EXPECT_EQ(sum_up_pauses(pauses, {0s, 9s}).imposed_p99, 0ms) << "they are 1 % of that";
  EXPECT_EQ(sum_up_pauses({}, kFourSeconds).imposed_p99, 0ms);
}

}  // namespace
}  // namespace raftperf::diagnose
