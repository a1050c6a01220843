// SPDX-License-Identifier: Apache-2.0
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include "experiment/sweep/plan.h"

namespace raftperf::sweep {
namespace {

constexpr const char* kBase = R"(systems = ["aeron", "braft"]
mode = "open"
burst = 10
measure = "30s"
repeats = 3
[braft]
rate = [1, 2]
max_inflight = 2000
set = "pipeline=4,snapshot_threshold=0"
)";

Result<Plan> extending(const std::string& text, const std::string& base = kBase) {
  return parse_plan("extends = 'base.toml'\n" + text, "p.toml",
                    {.systems = {"aeron", "braft"}, .base = [&base](const std::string& name) {
                       return Result(PlanText{.file = name, .text = base});
                     }});
}

std::string braft_of(const std::string& text) {
  const Plan plan = extending(text).value();
  std::string words;
  for (const Setting& setting : plan.systems.back().settings) {
    words += fmt::format("{}:{} ", setting.option, fmt::join(setting.values, "|"));
  }
  return words;
}

TEST(ExtendedPlan, KeepsTheSetUpAndReplacesWhatItStates) {
  EXPECT_EQ(extending("")->repeats, 3U);
  EXPECT_EQ(extending("")->systems.size(), 2U);
  EXPECT_EQ(braft_of("rate = 5\nset = ['pipeline=1']"),
            "rate:5 burst:10 max-inflight:2000 measure:30s set:pipeline=1,snapshot_threshold=0 ");
}

TEST(ExtendedPlan, InheritsNothingOfTheOtherLoop) {
  EXPECT_EQ(braft_of("threads = 100"),
            "threads:100 measure:30s set:pipeline=4,snapshot_threshold=0 ");
}

TEST(ExtendedPlan, NamesTheFileWithTheMistake) {
  EXPECT_TRUE(
      extending("", "systems = ['braft']\nbrust = 1").error().starts_with("base.toml:2: brust"));
  EXPECT_TRUE(extending("", "extends = 'p.toml'").error().starts_with("base.toml:1: extends"));
}

}  // namespace
}  // namespace raftperf::sweep
