// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>

#include "base/nearest.h"

namespace raftperf {
namespace {

TEST(Suggestion, NeverChangesTheMeaning) {
  const std::vector<std::string> known{"ycsb-a", "--p99", "--p99.9", "--max-inflight", "--verify"};
  for (const char* other : {"ycsb-d", "--p98", "--p99.99", "--min-inflight", "--no-verify"}) {
    EXPECT_EQ(did_you_mean(other, known), "") << other;
  }
  for (const auto& [slip, meant] : {std::pair("yscb-a", "ycsb-a"),
                                    {"ycsba", "ycsb-a"},
                                    {"ycsb-A", "ycsb-a"},
                                    {"--p999", "--p99.9"},
                                    {"--max_inflihgt", "--max-inflight"}}) {
    EXPECT_EQ(did_you_mean(slip, known), std::string("; did you mean '") + meant + "'?");
  }
}

}  // namespace
}  // namespace raftperf
