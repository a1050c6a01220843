// SPDX-License-Identifier: Apache-2.0
#include "fault/network_findings.h"

#include <gtest/gtest.h>

namespace raftperf::fault {
namespace {

RigStatus verdict(double requested_us, double measured_us, const record::RelayRecord& relay = {}) {
  load::RigJudgement rig;
  for (const auto& finding :
       network_findings({"relay", {{0, 1, requested_us, measured_us}}, relay})) {
    rig.add(finding, conclude::kAlways);
  }
  return rig.status;
}

TEST(NetworkJudgement, AllowsTheLargerOfTwoTolerances) {
  EXPECT_EQ(verdict(400, 600), RigStatus::kValid);
  EXPECT_EQ(verdict(400, 601), RigStatus::kSuspect);
  EXPECT_EQ(verdict(30'000, 31'499), RigStatus::kValid);
  EXPECT_EQ(verdict(30'000, 28'499), RigStatus::kSuspect);
}

TEST(NetworkJudgement, AnOverloadedRelayInvalidatesTheRun) {
  EXPECT_EQ(verdict(400, 400,
                    {.cpu_share = 0.89,
                     .packets = 1001,
                     .dropped = 1,
                     .lateness_p50_us = 200,
                     .lateness_p99_us = 1000}),
            RigStatus::kValid);
  EXPECT_EQ(verdict(400, 400, {.cpu_share = 0.91}), RigStatus::kInvalid);
  EXPECT_EQ(verdict(400, 400, {.packets = 999, .dropped = 1}), RigStatus::kInvalid);
  EXPECT_EQ(verdict(400, 400, {.lateness_p50_us = 201}), RigStatus::kInvalid);
  EXPECT_EQ(verdict(400, 400, {.lateness_p99_us = 1001}), RigStatus::kSuspect);
}

}  // namespace
}  // namespace raftperf::fault
