// SPDX-License-Identifier: Apache-2.0
#include "experiment/headroom.h"

#include <gtest/gtest.h>

namespace raftperf::experiment {
namespace {

TEST(Headroom, NamesTheResourceThatIsHalfUsedUp) {
  const Headroom before = Headroom::read();
  Headroom after = before;
  after.free_bytes.at("memory") /= 2;
  EXPECT_EQ(after.depleted_since(before), "");
  after.free_bytes.at("space in /dev/shm") /= 3;
  EXPECT_EQ(after.depleted_since(before), "space in /dev/shm");
}

}  // namespace
}  // namespace raftperf::experiment
