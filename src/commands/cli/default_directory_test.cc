// SPDX-License-Identifier: Apache-2.0
#include "cli/default_directory.h"

#include <gtest/gtest.h>

#include <fstream>

#include "base/temporary_directory.h"

namespace raftperf::cli {
namespace {

TEST(DefaultDirectory, IsGivenOnceEvenBeforeItIsCreated) {
  const auto parent = TemporaryDirectory::create("raftperf-default");
  const std::string wanted = parent->path() / "ab";
  std::ofstream(wanted + "-2") << "in the way";
  EXPECT_EQ(claim_default_directory(wanted), wanted);
  EXPECT_EQ(claim_default_directory(wanted), wanted + "-3");
  EXPECT_FALSE(std::filesystem::exists(wanted));
}

}  // namespace
}  // namespace raftperf::cli
