// SPDX-License-Identifier: Apache-2.0
#include "experiment/series/headroom.h"

#include <gtest/gtest.h>

namespace raftperf::experiment {
namespace {

TEST(Headroom, NamesTheResourceThatIsHalfUsedUp) {
  Headroom before = Headroom::read();
  before.free_bytes.at("memory") = before.free_bytes.at("space in /dev/shm") = 6'000'000'000;
  Headroom after = before;
  after.free_bytes.at("memory") /= 2;
  EXPECT_EQ(after.depleted_since(before), "");
  after.free_bytes.at("space in /dev/shm") /= 3;
  EXPECT_EQ(after.depleted_since(before), "space in /dev/shm");
}

TEST(Headroom, ALargeMachineMayUseMoreThanHalf) {
  const auto with = [](std::uint64_t gib) { return Headroom{{{"memory", gib << 30}}}; };
  EXPECT_EQ(with(8).depleted_since(with(64)), "");
  EXPECT_EQ(with(7).depleted_since(with(64)), "memory");
}

}  // namespace
}  // namespace raftperf::experiment
