// SPDX-License-Identifier: Apache-2.0
#include "cluster/push.h"

#include <gtest/gtest.h>

namespace raftperf::cluster {
namespace {

TEST(Bundle, IsRefusedForAnotherArchitectureInBothDirections) {
  const auto problem = [](const char* built_on, const char* machine) {
    const auto checked = check_architecture({.architecture = built_on}, {.architecture = machine});
    return checked ? std::string() : checked.error();
  };
  EXPECT_EQ(problem("x86_64", "x86_64"), "");
  EXPECT_EQ(problem("aarch64", "aarch64"), "");
  EXPECT_EQ(problem("x86_64", "aarch64"),
            "is aarch64, but the programs are for x86_64; build them on aarch64");
  EXPECT_EQ(problem("aarch64", "x86_64"),
            "is x86_64, but the programs are for aarch64; build them on x86_64");
}

}  // namespace
}  // namespace raftperf::cluster
