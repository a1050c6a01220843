// SPDX-License-Identifier: Apache-2.0
#include "load/steady_state.h"

#include <gtest/gtest.h>

#include <vector>

namespace raftperf::load {
namespace {

TEST(SteadyState, WaitsForThroughputCpuTimeAndTheCompiler) {
  using Names = std::vector<std::string>;
  const auto unmet = [](const WarmupSample& last) {
    const WarmupSample first{.achieved_per_s = 1000, .cpu_us = 50};
    return unmet_conditions(std::vector{first, first, first, last, last, last});
  };
  EXPECT_EQ(unmet({.achieved_per_s = 1010, .cpu_us = 50}), Names{});
  EXPECT_EQ(unmet({.achieved_per_s = 1100, .cpu_us = 50}), Names{"throughput"});
  EXPECT_EQ(unmet({.achieved_per_s = 1000, .cpu_us = 45}), Names{"cpu"});
  EXPECT_EQ(unmet({.achieved_per_s = 1000, .cpu_us = 50, .compiler_share = 0.2}),
            Names{"compiler"});
  EXPECT_EQ(unmet_conditions({}), Names{"duration"});
}

}  // namespace
}  // namespace raftperf::load
