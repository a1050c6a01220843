// SPDX-License-Identifier: Apache-2.0
#include "record/target.h"

#include <gtest/gtest.h>

namespace raftperf::analysis {
namespace {

TEST(GivenLimits, AreWholeNamesThatHaveALimit) {
  Target target{.p99_max_ns = 1, .p99_9_max_ns = 2};
  target.p99_of_max_ns.front() = 3;
  target.mark_given(" p95 p99.9  put p9");
  EXPECT_EQ(target.given_names(), "p99.9 put");
  target.mark_given("p99");
  EXPECT_EQ(target.given_names(), "p99");
  target.mark_given("");
  EXPECT_EQ(target.given_names(), "");
}

}  // namespace
}  // namespace raftperf::analysis
