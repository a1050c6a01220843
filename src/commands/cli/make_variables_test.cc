// SPDX-License-Identifier: Apache-2.0
#include "cli/make_variables.h"

#include <gtest/gtest.h>

#include "plan/option_values.h"

namespace raftperf::cli {
namespace {

/// The last flag that `run SYSTEM` gets from these variables, or the error.
std::string flag_from(const std::string& system, std::vector<std::string> words) {
  const Arguments app("raftperf", "");
  run::Options options;
  options.add_to(app.add_command("run", ""));
  words.insert(words.begin(), {"run", "systems/" + system + "/system.toml", "--make"});
  const auto taken = take_make_variables(app, words);
  return taken ? words.back() : taken.error();
}

TEST(MakeVariables, OfThePublishedRunsSetTheirKnobs) {
  EXPECT_EQ(flag_from("braft", {"PIPELINE=8"}), "--set=pipeline=8");
  EXPECT_EQ(flag_from("aeron", {"APPOINTED_LEADER?=0", "SPIN_IDLE=true", "HEAP?=1g"}),
            "--set=appointed_leader=0,idle=spin");
  EXPECT_EQ(flag_from("aeron", {"SPIN_IDLE=0"}), "--set=idle=backoff");
  EXPECT_TRUE(flag_from("aeron", {"SPIN_IDLE=maybe"}).starts_with("SPIN_IDLE=maybe: 1 or 0"));
}

TEST(MakeVariables, AnOptionWinsOverAKnobOfTheSameName) {
  EXPECT_EQ(flag_from("braft", {"THREADS=28"}), "--threads=28");
}

}  // namespace
}  // namespace raftperf::cli
