// SPDX-License-Identifier: Apache-2.0
#include <fmt/format.h>

#include <csignal>
#include <fstream>

#include "host/proc.h"
#include "host/process.h"
#include "tests/e2e/fixture.h"

namespace raftperf::e2e {
namespace {

class RandomFaults : public LibraftTest {
 protected:
  [[nodiscard]] Words hunt(const std::string& system) const {
    return {"chaos", system, "--random", "--seed", "1", "--port-base", port(), "--out", out()};
  }

  /// The servers among the descendants of a process.
  static std::vector<pid_t> nodes_below(pid_t parent) {
    std::vector<pid_t> nodes;
    std::error_code gone;
    for (const auto& task :
         std::filesystem::directory_iterator(fmt::format("/proc/{}/task", parent), gone)) {
      std::ifstream children(task.path() / "children");
      for (pid_t child = 0; children >> child;) {
        std::ranges::copy(nodes_below(child), std::back_inserter(nodes));
        if (has(read_file(fmt::format("/proc/{}/comm", child)), "libraf")) {
          nodes.push_back(child);
        }
      }
    }
    return nodes;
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
start.env.DB_PASSWORD = "hunter2"
)";
  const Ended found = run(hunt("./lossy.toml") + Words{"--cluster-size", "1", "--measure", "2s",
                                                       "--rate", "200", "--within", "0s"});
  EXPECT_EQ(found.status, 1) << found.err;
  EXPECT_TRUE(has(found.out, "VIOLATED SAFETY in round 1: node0 lost")) << found.out;
  EXPECT_TRUE(has(found.err, "round 1 failed after ")) << found.err;
  EXPECT_LE(line_count(found.out + found.err), 24) << found.out << found.err;
  EXPECT_TRUE(has(read_file(out() / "1" / "report.html"), "acknowledged writes"));
  EXPECT_TRUE(has(read_file(out() / "random.json"), "no elections.fast"));
  const std::string copy = read_file(out() / "1/files" / here().relative_path() / "lossy.toml");
  EXPECT_TRUE(has(copy, "DB_PASSWORD") && !has(copy, "hunter2")) << copy;
  std::filesystem::remove(here() / "lossy.toml");  // As on another machine.
  std::filesystem::rename(out() / "1", here() / "received");
  const Ended again = run({"run", "--config", "received/repeat.toml"});
  EXPECT_EQ(again.status, 1) << again.err;
  EXPECT_TRUE(has(again.out, "SAFETY VIOLATED by lossy: node0 lost")) << again.out;
}

TEST_F(RandomFaults, AnInterruptOrAKillOfSeveralRoundsLeavesNothing) {
  for (const int signal : {SIGINT, SIGKILL}) {
    std::filesystem::remove_all(out());
    Process tool = start(hunt("libraft") + Words{"--set", "election_timeout=1s", "--jobs", "3",
                                                 "--cluster-size", "3"});
    std::vector<pid_t> nodes;
    ASSERT_TRUE(eventually([&] { return (nodes = nodes_below(tool.pid())).size() >= 9; }, kLong))
        << tool.err();
    const auto directories = data_directories(nodes);
    ASSERT_FALSE(directories.empty());
    tool.send_signal(signal);
    EXPECT_EQ(tool.wait(kLong).status, 128 + signal);
    const auto is_gone = [&] {
      const auto loops = cluster::output_of({"losetup", "--all"});
      const std::string held = (loops ? *loops : "") + read_file("/proc/self/mounts");
      return std::ranges::none_of(
                 nodes, [](pid_t node) { return cluster::read_process_stat(node).has_value(); }) &&
             std::ranges::none_of(directories, [&held](const std::filesystem::path& data) {
               const auto own = data.filename() == "disk" ? data.parent_path() : data;
               return std::filesystem::exists(own) || has(held, own);
             });
    };
    EXPECT_TRUE(eventually(is_gone, kLong));
  }
}

TEST_F(RandomFaults, AnEpisodeEndsTheLoadOrStalls) {
  const Words load{"--rate", "200", "--warmup", "0", "--measure", "1h", "--fault"};
  const Ended passed = run(run_libraft(
      load + Words{"stop-leader@0s+300ms,recover:60s,kill-follower@0s+100ms,recover:60s"}));
  EXPECT_TRUE(read_record().failures.empty()) << passed.out << passed.err;
  EXPECT_EQ(read_record().faults.at(3).episode, 2);
  std::filesystem::remove_all(out());
  const Ended stalled =
      run(run_libraft(load + Words{"restart-all@0s,recover:100ms,stop-leader@0s+1s", "--set",
                                   "election_timeout=2s"}));
  EXPECT_EQ(stalled.status, 4);
  EXPECT_EQ(read_record().failures.at(0).code, "stalled") << stalled.out << stalled.err;
}

TEST_F(RandomFaults, ABacklogThatMakesEveryReplyLateIsNoStall) {
  std::ofstream(here() / "slow.toml") << R"(protocol = "wire"
executable = "{build}/raftperf-stub"
ports.client = 9100
start.command = [
  "{executable}", "--listen", "{address.client}", "--run-token", "{run_token}", "--capacity", "100/s",
]
durability = { default = "memory", memory.data_dir = "tmpfs" }
profiles.native.operation = "append"
)";
  const Ended ended = run({"run",
                           "./slow.toml",
                           "--cluster-size",
                           "1",
                           "--port-base",
                           port(),
                           "--out",
                           out(),
                           "--rate",
                           "300",
                           "--timeout",
                           "200ms",
                           "--warmup",
                           "0",
                           "--measure",
                           "10s",
                           "--check",
                           "off",
                           "--fault",
                           "stop-node:0@500ms+100ms,recover:1s,stop-node:0@0s+100ms"});
  const record::RunRecord record = read_record();
  EXPECT_EQ(std::ranges::count(record.failures, "stalled", &record::FailureRecord::code), 0);
  EXPECT_TRUE(has(read_file(out() / "run.json"), "the cluster was overloaded")) << ended.out;
}

TEST_F(RandomFaults, BadOptionsGetOneErrorAndKeepEarlierResults) {
  std::filesystem::create_directories(out() / "1");
  const std::map<std::string, Words> cases{{"not empty", {}},
                                           {"omit --fault", {"--fault", "kill-leader@1s"}},
                                           {"--within", {"--within", "soon"}},
                                           {"--jobs", {"--jobs", "0"}},
                                           {"no kind of fault", {"--without", "kill,"}},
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
