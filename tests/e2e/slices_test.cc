// SPDX-License-Identifier: Apache-2.0
//
// Two real clusters that run in interleaved time slices in `bench`.
#include <algorithm>
#include <csignal>
#include <fstream>

#include "tests/e2e/fixture.h"

namespace raftperf::e2e {
namespace {

class PairRuns : public LibraftTest {
 protected:
  /// The node processes of all clusters, from their supervisors' directories.
  [[nodiscard]] std::vector<pid_t> node_processes() const {
    std::vector<pid_t> pids;
    std::error_code gone;
    for (const auto& job : std::filesystem::directory_iterator(state() / "jobs", gone)) {
      const auto program =
          nlohmann::json::parse(read_file(job.path() / "program.json"), nullptr, false);
      if (program.is_object()) {
        pids.push_back(program.value("pid", 0));
      }
    }
    return pids;
  }

  static bool is_frozen(pid_t pid) {
    return read_file("/proc/" + std::to_string(pid) + "/status").find("State:\tT") !=
           std::string::npos;
  }

  Process start_twins(const Words& more) {
    std::string description = read_file("systems/libraft/system.toml");
    const std::string name = R"(name = "libraft")";
    std::ofstream(here() / "twin.toml")
        << description.replace(description.find(name), name.size(), R"(name = "twin")");
    return start(Words{"bench", "libraft", "./twin.toml", "--cluster-size", "3", "--warmup", "0",
                       "--measure", "300ms", "--threads", "2", "--port-base", port(), "--out",
                       out()} +
                 more);
  }
};

TEST_F(PairRuns, TheWaitingClusterIsFrozenGoesOnAndEndsWithAKilledTool) {
  Process tool = start_twins({});
  const auto has_resumed = [this] {
    const std::string table = read_file(out() / "sweep.csv");
    return table.find("\nlibraft,", table.find("\ntwin,")) != std::string::npos;
  };
  ASSERT_TRUE(eventually([&] { return has_resumed() || !tool.running(); }, 3 * kLong));
  std::vector<pid_t> nodes;
  const auto one_waits = [&] {
    nodes = node_processes();
    return nodes.size() == 6 && std::ranges::count_if(nodes, is_frozen) == 3;
  };
  ASSERT_TRUE(has_resumed() && eventually(one_waits, kLong)) << tool.out() << tool.err();
  tool.send_signal(SIGKILL);
  tool.wait(kLong);
  EXPECT_TRUE(eventually([&] { return std::ranges::none_of(nodes, is_alive); }, kLong));
}

TEST_F(PairRuns, ANodeThatDiesWhileItsClusterWaitsFailsTheBench) {
  Process tool = start_twins({"--quick", "--within", "26s"});
  pid_t frozen = 0;
  const auto one_waits = [&] {
    for (const pid_t node : node_processes()) {
      frozen = is_frozen(node) ? node : frozen;
    }
    return frozen > 0 || !tool.running();
  };
  ASSERT_TRUE(eventually(one_waits, 2 * kLong) && frozen > 0) << tool.out() << tool.err();
  ::kill(frozen, SIGKILL);
  const Ended ended = tool.wait(2 * kLong);
  EXPECT_EQ(ended.status, 4) << ended.out << ended.err;
  EXPECT_TRUE(has(read_file(out() / "sweep.csv"), "was killed by SIGKILL"));
  EXPECT_TRUE(has(ended.out, ") FAILED: node")) << ended.out;
}

class ShortTurns : public PairRuns, public ::testing::WithParamInterface<int> {};

TEST_P(ShortTurns, LeaveNoLibraftProcessAfterASignal) {
  Process tool = start_twins({"--quick", "--within", "5m"});
  std::vector<pid_t> nodes;
  const auto is_in_slices = [&] {
    nodes = node_processes();
    return std::filesystem::exists(out() / "twin-peak-r1/run.hlog") && nodes.size() == 6;
  };
  ASSERT_TRUE(eventually([&] { return is_in_slices() || !tool.running(); }, 3 * kLong));
  ASSERT_TRUE(tool.running()) << tool.out() << tool.err();
  EXPECT_TRUE(std::ranges::none_of(nodes, is_frozen));
  tool.send_signal(GetParam());
  const Ended ended = tool.wait(kLong);
  if (GetParam() == SIGINT) {
    EXPECT_EQ(ended.status, 130) << ended.out << ended.err;
    EXPECT_TRUE(std::ranges::none_of(nodes, is_alive));
  }
  EXPECT_TRUE(eventually([&] { return std::ranges::none_of(nodes, is_alive); }, kLong));
}

INSTANTIATE_TEST_SUITE_P(Signal, ShortTurns, ::testing::Values(SIGINT, SIGKILL));

}  // namespace
}  // namespace raftperf::e2e
