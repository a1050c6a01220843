// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>

#include "fault/outcome.h"

namespace raftperf::fault {
namespace {

TEST(FaultPhases, HaveTheMedianAndTheFailuresOfTheirOwnSeconds) {
  Service service{.length_s = 10, .outages = {}, .seconds = {}};
  for (int second = 0; second < 10; ++second) {
    const bool is_faulty = second >= 3 && second < 8;
    service.seconds.push_back({.start_s = static_cast<double>(second),
                               .failed = second == 3 ? 70U : 0U,
                               .scheduled = 200,
                               .p50_us = second == 3 ? 500'000
                                         : is_faulty ? 63'000
                                                     : 2400});
  }
  std::vector<record::FaultRecord> steps{
      {.fault = "kill", .at_s = 3.01, .nodes = {1}, .evidence = "", .id = 1},
      {.fault = "kill", .healing = true, .at_s = 8.02, .nodes = {1}, .evidence = "", .id = 1}};
  judge_outcomes(service, steps);
  EXPECT_EQ(steps[0].before.value().p50_us, 2400);
  EXPECT_EQ(steps[0].before.value().failed_share, 0);
  EXPECT_EQ(steps[0].during.value().p50_us, 63'000);
  EXPECT_DOUBLE_EQ(steps[0].during.value().failed_share, 0.07);
  EXPECT_DOUBLE_EQ(steps[0].during.value().worst_failed_share, 0.35);
  EXPECT_FALSE(steps[1].during);
}

}  // namespace
}  // namespace raftperf::fault
