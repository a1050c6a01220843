// SPDX-License-Identifier: Apache-2.0
//
// An old result never stands in for a new one.
#include <fstream>

#include "record/sweep_row.h"
#include "tests/e2e/fixture.h"

namespace raftperf::e2e {
namespace {

namespace fs = std::filesystem;

class Resuming : public ToolTest {
 protected:
  /// A busy machine can make a point INVALID, and such a sweep has not finished.
  Ended sweep(const std::string& system, const std::string& clients, const Words& more = {}) {
    std::ofstream(here() / "plan.toml")
        << "systems = ['" << system << "']\norder = 'up'\nwarmup = 0\nmeasure = '600ms'\n"
        << "pace = 'block'\nmode = 'closed'\nthreads = " << clients;
    return run(Words{"sweep", "plan.toml"} + more);
  }

  [[nodiscard]] Words place() const { return {"--port-base", port(), "--cluster-size", "1"}; }

  [[nodiscard]] bool has_finished() const { return fs::exists(here() / "results/plan/.finished"); }

  [[nodiscard]] nlohmann::json planned(const std::string& system, const std::string& clients,
                                       const Words& more = {}) {
    return nlohmann::json::parse(sweep(system, clients, more + Words{"--dry-run", "--json"}).out);
  }

  /// Writes a system definition whose server is a script with this remark.
  void describe(const std::string& remark,
                const std::string& files = "['{build}/raftperf-stub']") const {
    std::ofstream(here() / "server")
        << "#!/bin/sh\n# " << remark << "\nexec "
        << (fs::path(RAFTPERF_PROGRAM).parent_path() / "raftperf-stub") << " \"$@\"\n";
    fs::permissions(here() / "server", fs::perms::owner_all);
    std::ofstream(here() / "mine.toml") << "files = " << files << R"(
protocol = "wire"
executable = "./server"
ports.client = 9100
start.command = ["{executable}", "--listen", "{address.client}", "--run-token", "{run_token}"]
durability = { default = "memory", memory.data_dir = "tmpfs" }
profiles.uniform.operation = "append"
leader.move = "none"
)";
  }
};

constexpr const char* kUnfinished =
    "the machine made a point INVALID, so the sweep has not finished";

TEST_F(Resuming, AFinishedCommandIsMeasuredAnewButAGainedLoadAlone) {
  describe("first");
  sweep("./mine.toml", "[1]", place());
  if (!has_finished()) {
    GTEST_SKIP() << kUnfinished;
  }
  EXPECT_EQ(planned("./mine.toml", "[1]", place())["folder"], "results/plan-2");
  const auto grown = planned("./mine.toml", "[1, 2]", place());
  EXPECT_EQ(grown["folder"], "results/plan");
  EXPECT_EQ(grown["done"], 1);
}

TEST_F(Resuming, AChangedServerGetsANewDirectoryAndIsRefusedTheOldOne) {
  describe("first");
  const Ended first = sweep("./mine.toml", "[1]", place());
  if (!has_finished()) {
    ASSERT_EQ(first.status, 1) << first.err;
    GTEST_SKIP() << kUnfinished;
  }
  EXPECT_EQ(planned("./mine.toml", "[1, 2]", place())["done"], 1);
  describe("second");
  const auto changed = planned("./mine.toml", "[1, 2]", place());
  EXPECT_EQ(changed["folder"], "results/plan-2");
  EXPECT_EQ(changed["done"], 0);
  EXPECT_EQ(sweep("./mine.toml", "[1]", place() + Words{"--out", "results/plan"}).status, 2);
}

TEST_F(Resuming, NoRunOfAWrapperWithoutFilesIsUsedAgain) {
  describe("first", "[]");
  sweep("./mine.toml", "[1]", place());
  fs::remove(here() / "results/plan/.finished");  // As after an interruption or an INVALID point.
  EXPECT_EQ(planned("./mine.toml", "[1, 2]", place())["folder"], "results/plan-2");
  const Ended named = sweep("./mine.toml", "[1]", place() + Words{"--out", "results/plan"});
  EXPECT_EQ(named.status, 2);
  EXPECT_TRUE(has(named.err, "does not list in `files`")) << named.err;
}

TEST_F(Resuming, ADirectoryWithASystemThatIsNotNamedIsUsedOnlyWithOut) {
  describe("first");
  sweep("./mine.toml", "[1]", place());
  fs::copy_file(here() / "mine.toml", here() / "other.toml");
  const Ended other = sweep("./other.toml", "[1]", place() + Words{"--dry-run"});
  EXPECT_TRUE(has(other.out, "results go to results/plan-2")) << other.out;
  EXPECT_TRUE(has(other.err, "has results of mine, which this command does not name")) << other.err;
  EXPECT_EQ(planned("./other.toml", "[1]", place() + Words{"--out", "results/plan"})["folder"],
            "results/plan");
}

TEST_F(Resuming, FinishedResultsOfAServerBehindNodesAreNeverUsedAgain) {
  const auto stub = start_stub({});
  const Words nodes{"--nodes", to_string(stub.endpoint())};
  sweep("libraft", "[1]", nodes);
  if (!has_finished()) {
    GTEST_SKIP() << kUnfinished;
  }
  EXPECT_EQ(planned("libraft", "[1, 2]", nodes)["folder"], "results/plan-2");
  EXPECT_EQ(sweep("libraft", "[1]", nodes + Words{"--out", "results/plan"}).status, 2);
}

TEST_F(Resuming, ADryRunNeedsLessThan50KilobytesForEachPoint) {
  std::string rates;
  for (int rate = 100; rate < 600; ++rate) {
    rates += std::to_string(rate) + ",";
  }
  std::ofstream(here() / "plan.toml")
      << "systems = ['etcd-raft']\nexecutable = '/bin/sh'\nrepeats = 3\nrate = [" << rates << "]";
  const Ended ended = run({"sweep", "plan.toml", "--dry-run"}, {.shell = "ulimit -d 75000"});
  EXPECT_EQ(ended.status, 0) << ended.err;
  EXPECT_TRUE(has(ended.out, "1501 of 1501 points to measure"));
}

TEST_F(Resuming, ATruncatedTableIsRebuiltFromItsRecords) {
  describe("first");
  sweep("./mine.toml", "[1, 2]", place());
  if (!has_finished()) {
    GTEST_SKIP() << kUnfinished;
  }
  const fs::path table = here() / "results/plan/sweep.csv";
  const std::string whole = read_file(table);
  for (const std::size_t size : {whole.find('\n') + 40, std::size_t{100}}) {
    fs::resize_file(table, size);
    EXPECT_TRUE(has(sweep("./mine.toml", "[1, 2]", place() + Words{"--out", "results/plan"}).out,
                    "3 of 3 points are done"));
    EXPECT_TRUE(std::ranges::is_permutation(analysis::read_sweep_csv(read_file(table))->rows,
                                            analysis::read_sweep_csv(whole)->rows));
  }
}

}  // namespace
}  // namespace raftperf::e2e
