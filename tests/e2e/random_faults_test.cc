// SPDX-License-Identifier: Apache-2.0
#include <fmt/format.h>

#include <csignal>
#include <fstream>

#include "tests/e2e/fixture.h"

namespace raftperf::e2e {
namespace {

class RandomFaults : public LibraftTest {
 protected:
  [[nodiscard]] Words hunt(const std::string& system) const {
    return {"chaos", system, "--random", "--seed", "1", "--port-base", port(), "--out", out()};
  }

  static std::ptrdiff_t line_count(const std::string& text) {
    return std::ranges::count(text, '\n');
  }
};

TEST_F(RandomFaults, AFailureComesWithAPageAndACommandThatRepeatsIt) {
  std::ofstream(here() / "lossy.toml")
      << fmt::format("executable = '{}-stub'\n", RAFTPERF_PROGRAM) << R"(
protocol = "wire"
ports.client = 9300
start.command = ["{executable}", "--listen", "{address.client}", "--run-token", "{run_token}",
                 "--ack-without-apply-every", "5"]
durability.default = "no-log"
durability.no-log = { data_dir = "tmpfs", forgets_log = true }
profiles.native.operation = "append"
elections.timeout = "100ms"
)";
  const Ended found = run(hunt("./lossy.toml") + Words{"--cluster-size", "1", "--measure", "2s",
                                                       "--rate", "200", "--within", "0s"});
  EXPECT_EQ(found.status, 1) << found.err;
  EXPECT_TRUE(has(found.out, "VIOLATED SAFETY in round 1: node0 lost")) << found.out;
  EXPECT_LE(line_count(found.out + found.err), 24) << found.out << found.err;
  EXPECT_TRUE(has(read_file(out() / "1" / "report.html"), "acknowledged writes"));
  EXPECT_TRUE(has(read_file(out() / "random.json"), "no elections.fast"));
  const Ended again = run({"run", "--config", out() / "1" / "repeat.toml"});
  EXPECT_EQ(again.status, 1) << again.err;
  EXPECT_TRUE(has(again.out, "SAFETY VIOLATED by lossy: node0 lost")) << again.out;
}

TEST_F(RandomFaults, AnInterruptOrAKillLeavesNoServer) {
  for (const int signal : {SIGINT, SIGKILL}) {
    std::filesystem::remove_all(out());
    Process tool = start(hunt("libraft") + Words{"--set", "election_timeout=1s"});
    ASSERT_TRUE(eventually([this] { return servers().size() >= 3; }, kLong)) << tool.err();
    tool.send_signal(signal);
    EXPECT_EQ(tool.wait(kLong).status, 128 + signal);
    expect_no_servers(kLong);
  }
}

TEST_F(RandomFaults, BadOptionsGetOneErrorAndKeepEarlierResults) {
  std::filesystem::create_directories(out() / "1");
  const std::map<std::string, Words> cases{{"not empty", {}},
                                           {"omit --fault", {"--fault", "kill-leader@1s"}},
                                           {"--within", {"--within", "soon"}},
                                           {"one system", {"--partitions"}},
                                           {"at least 1s", {"--measure", "900ms"}}};
  for (const auto& [words, options] : cases) {
    const Ended ended = run(hunt("libraft") + options);
    EXPECT_EQ(ended.status, 2);
    EXPECT_TRUE(has(ended.err, words) && line_count(ended.err) == 1) << ended.err;
  }
  EXPECT_TRUE(std::filesystem::exists(out() / "1"));
}

TEST_F(RandomFaults, TheSummaryOfFiftyFaultsListsNoneOfThem) {
  std::string schedule = "stop-follower@0ms+10ms";
  for (int i = 1; i < 50; ++i) {
    schedule += fmt::format(",stop-follower@{}ms+10ms", 30 * i);
  }
  const Ended ended =
      run(run_libraft({"--rate", "200", "--warmup", "0", "--measure", "5s", "--fault", schedule}));
  EXPECT_TRUE(has(ended.out, "--verbose lists")) << ended.out;
  EXPECT_FALSE(has(ended.out, "injected")) << ended.out;
}

}  // namespace
}  // namespace raftperf::e2e
