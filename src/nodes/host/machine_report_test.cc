// SPDX-License-Identifier: Apache-2.0
#include "host/machine_report.h"

#include <gtest/gtest.h>

namespace raftperf::cluster {
namespace {

TEST(MachineReport, TellsManyPausesInSeveralLinesAndThenNone) {
  DetectedPauses rest{.pauses = {}, .quota_cores = 1.5};
  for (int i = 0; i < 450; ++i) {
    rest.pauses.push_back({.start = std::chrono::seconds{i}, .end = std::chrono::seconds{i + 1}});
  }
  for (const std::size_t count : {200U, 200U, 50U}) {
    const load::Duration first = rest.pauses.front().start;
    const DetectedPauses part = parse_pauses(take_pauses_text(rest)).value();
    ASSERT_EQ(part.pauses.size(), count);
    EXPECT_EQ(part.pauses.front().start, first);
    EXPECT_EQ(part.quota_cores, 1.5);
  }
  EXPECT_TRUE(parse_pauses(take_pauses_text(rest)).value().pauses.empty());
}

TEST(MachineReport, IsNoneAfterARefusal) {
  EXPECT_FALSE(parse_machine_reading("invalid token for this node's supervisor"));
  EXPECT_FALSE(parse_pauses("invalid token for this node's supervisor"));
}

}  // namespace
}  // namespace raftperf::cluster
