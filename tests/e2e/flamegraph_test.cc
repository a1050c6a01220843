// SPDX-License-Identifier: Apache-2.0
#include <fstream>
#include <nlohmann/json.hpp>

#include "observe/perf_profiler.h"
#include "tests/e2e/fixture.h"

namespace raftperf::e2e {
namespace {

namespace fs = std::filesystem;

constexpr const char* kFakeSystem = R"(name = "fake"
title = "A server for tests"
upstream = "none"
version = "1"
licence = "Apache-2.0"
protocol = "wire"
executable = "{build}/tests/raftperf-fake-server"
ports.client = 8300
start.command = ["{executable}", "--node", "{node}", "--listen", "{address.client}",
                 "--run-token", "{run_token}", "--leader-file", "none", "--pid-file", "-"]
durability = { default = "memory", memory.data_dir = "tmpfs" }
knobs.bad = { flag = "--bad", default = "no" }
profiles.native.operation = "append"
)";

class Flamegraph : public ToolTest {
 protected:
  /// `more` completes the system definition.
  Words run_fake(const std::string& more = "") const {
    fs::create_directories(here() / "fake");
    std::ofstream(here() / "fake/system.toml") << kFakeSystem << more;
    return {"run", "--flamegraph", here() / "fake/system.toml"};
  }

  /// Whether the machine let the measurement be valid is not under test.
  nlohmann::json profile(const std::string& folder, const std::string& bad) {
    const Ended ended = run(run_fake() + Words{"--threads", "2", "--warmup", "0", "--measure", "2s",
                                               "--verify", "off", "--set", "bad=" + bad,
                                               "--port-base", port(), "--out", folder});
    EXPECT_NE(ended.out.find("flamegraph-leader.folded"), std::string::npos) << ended.err;
    nlohmann::json record = nlohmann::json::parse(read_file(here() / folder / "run.json"));
    record["rig"]["status"] = "VALID";
    std::ofstream(here() / folder / "run.json") << record;
    return record["flamegraphs"];
  }

  void expect_refusal(const Words& words, const Extras& extras, const std::string& reason) {
    const Ended ended = run(words + Words{"--out", out()}, extras);
    EXPECT_EQ(ended.status, 2);
    EXPECT_TRUE(ended.err.starts_with("raftperf: --flamegraph" + reason)) << ended.err;
    EXPECT_EQ(std::ranges::count(ended.err, '\n'), 1) << ended.err;
    EXPECT_FALSE(fs::exists(out()));
  }
};

TEST_F(Flamegraph, AFunctionMadeSlowTopsTheDifference) {
  if (const auto usable = observe::check_perf(); !usable) {
    GTEST_SKIP() << usable.error();
  }
  profile("a", "no");
  const nlohmann::json profiles = profile("b", "slow");
  ASSERT_EQ(profiles.size(), 2U);
  EXPECT_EQ(profiles[1]["role"], "follower");
  EXPECT_EQ(read_file(here() / "b/flamegraph-follower.folded").find("slow_on_purpose"),
            std::string::npos);
  EXPECT_TRUE(fs::is_empty(scratch()));

  const Ended compared = run({"compare", "a", "b", "--json"});
  const auto leader = nlohmann::json::parse(compared.out)["cpu_profiles"]["roles"].at(0);
  EXPECT_EQ(leader["role"], "leader");
  EXPECT_EQ(leader["grew"].at(0)["function"], "(anonymous namespace)::slow_on_purpose");
  for (const Words& format : {Words{}, Words{"--markdown"}}) {
    const std::string text = run(Words{"compare", "a", "b"} + format).out;
    EXPECT_NE(text.find("B-A\n(anonymous namespace)::slow_on_purpose "), std::string::npos) << text;
  }
}

TEST_F(Flamegraph, AFunctionThatSleepsTopsTheWaits) {
  if (const auto usable = observe::check_perf(); !usable) {
    GTEST_SKIP() << usable.error();
  }
  if (const nlohmann::json leader = profile("a", "no").at(0); leader["kernel"] == false) {
    GTEST_SKIP() << leader["wall_note"];
  }
  profile("b", "sleepy");
  const auto waits_of = [this](const Words& sides) {
    const Ended compared = run(Words{"compare", "--json"} + sides);
    return nlohmann::json::parse(compared.out)["cpu_profiles"]["roles"].at(0)["waiting"];
  };
  EXPECT_EQ(waits_of({"a", "b"})["grew"].at(0)["function"],
            "(anonymous namespace)::sleep_on_purpose");
  EXPECT_EQ(waits_of({"b", "a"})["shrank"].at(0)["function"],
            "(anonymous namespace)::sleep_on_purpose");
}

TEST_F(Flamegraph, WhatIsMissingIsOneLineBeforeAnythingStarts) {
  const Extras no_tools{.environment = {{"PATH", here()}}};
  expect_refusal(run_fake(), no_tools, ": perf is missing; run: apt-get install linux-perf");
  expect_refusal(run_fake("packages = [\"default-jre-headless\"]\n"), no_tools,
                 ": jattach is missing; run: apt-get install jattach");
  expect_refusal(run_fake() + Words{"--nodes", "127.0.0.1:" + port()}, {},
                 " applies to a local cluster");
}

}  // namespace
}  // namespace raftperf::e2e
