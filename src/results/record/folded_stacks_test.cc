// SPDX-License-Identifier: Apache-2.0
#include "record/folded_stacks.h"

#include <fmt/format.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include "base/files.h"

namespace raftperf::record {
namespace {

Result<FoldedStacks> read_as_folded(const std::string& text) {
  const auto path = std::filesystem::temp_directory_path() / fmt::format("{}.folded", ::getpid());
  TRY(write_file(path, text));
  auto stacks = read_folded_stacks(path);
  std::filesystem::remove(path);
  return stacks;
}

TEST(FoldedStacks, AreReadAsWritten) {
  const FoldedStacks stacks{{"main;operator new", 3}, {"main;<T as U>::run;write_[k]", 12}};
  EXPECT_EQ(folded_text(stacks), "main;<T as U>::run;write_[k] 12\nmain;operator new 3\n");
  EXPECT_EQ(*read_as_folded(folded_text(stacks)), stacks);
}

TEST(FoldedStacks, ALineWithoutACountIsNamed) {
  EXPECT_TRUE(read_as_folded("main 1\nmain;operator new\n")
                  .error()
                  .ends_with("line 2 is not a stack with a count"));
}

TEST(FoldedStacks, TheRarestAreShortenedToFitAndNoSampleIsLost) {
  FoldedStacks stacks{{"main;hot", 500}};
  for (int i = 0; i < 1000; ++i) {
    stacks[fmt::format("main;a_long_chain_of_callers_{};leaf_{}", i, i % 20)] = 1;
  }
  for (const std::size_t limit : {100U, 2000U}) {
    const std::string text = folded_text(stacks, limit);
    EXPECT_LE(text.size(), limit);
    EXPECT_EQ(total_samples(*read_as_folded(text)), 1500U);
    EXPECT_NE(text.find("hot 500\n"), std::string::npos);
  }
  EXPECT_EQ(read_as_folded(folded_text(stacks, 2000))->at("main;hot"), 500U);
}

}  // namespace
}  // namespace raftperf::record
