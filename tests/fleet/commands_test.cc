// SPDX-License-Identifier: Apache-2.0
//
// Every command that measures does so on every kind of cluster: on one that it starts here, on one
// that runs already, and on a fleet.
#include <fmt/format.h>

#include <algorithm>
#include <csignal>
#include <fstream>

#include "record/results_folder.h"
#include "record/sweep_row.h"
#include "tests/fleet/fixture.h"

namespace raftperf::e2e {
namespace {

namespace fs = std::filesystem;
using Rows = std::vector<analysis::SweepRow>;

class CommandsTest : public FleetTest {
 protected:
  /// The first record below `folder`; one of an interrupted run counts.
  static std::optional<record::RunRecord> record_below(const fs::path& folder) {
    std::error_code code;
    for (fs::recursive_directory_iterator entry(folder, code), end; !code && entry != end;
         entry.increment(code)) {
      if (entry->path().filename() == "run.json") {
        const auto record = record::read_record(entry->path());
        return record ? std::optional(*record) : std::nullopt;
      }
    }
    return std::nullopt;
  }

  /// Starts a command, and interrupts it once it has measured something.
  record::RunRecord first_record_of(const Words& command, const Words& place) {
    const fs::path folder = here() / "first";
    fs::remove_all(folder);
    // `bench` has results/ for its own.
    const Words out = command.front() == "bench" ? Words{} : Words{"--out", folder};
    const fs::path results = command.front() == "bench" ? here() / "results" : folder;
    Process tool = start_tool(command + place + out);
    EXPECT_TRUE(eventually([&] { return record_below(results) || !tool.running(); }, kLong));
    tool.send_signal_to_group(SIGINT);
    const Ended ended = tool.wait(kLong);
    const auto record = record_below(results);
    EXPECT_TRUE(record) << command.front() << " ended with " << ended.status << "\n"
                        << ended.err << ended.out;
    fs::remove_all(here() / "results");
    return record.value_or(record::RunRecord{});
  }

  /// Of all commands but those that are `tested` elsewhere.
  void expect_every_command(const Words& place, const std::string& placement,
                            const Words& tested = {}) {
    const Words brief{"--warmup", "0", "--measure", "500ms"};
    const std::string plan = here() / "plan.toml";
    std::ofstream(plan) << "systems = [\"libraft\"]\nrate = [500, 600]\n";
    for (const Words& command :
         {Words{"run", "libraft", "--rate", "500", "--fault", "kill-leader@100ms+100ms"} + brief,
          Words{"sweep", plan} + brief, Words{"search", "libraft"} + brief,
          Words{"bench", "libraft"} + brief,
          Words{"chaos", "libraft", "--fault", "stop-leader@100ms+100ms"} + brief,
          Words{"verify", "libraft", "--only", "modes"}}) {
      if (std::find(tested.begin(), tested.end(), command.front()) != tested.end()) {
        continue;
      }
      const record::RunRecord record = first_record_of(command, place);
      EXPECT_EQ(record.cluster.placement, placement) << command.front();
      EXPECT_EQ(record.cluster.nodes.size(), 3U) << command.front();
      if (place.back() == "fleet" && command.front() == "search" && record.environment) {
        EXPECT_EQ(record.environment->at("fleet").at("machines")[2].at("free_bytes").size(), 3U);
      }
      const auto& events = record.cluster.events;
      EXPECT_EQ(std::any_of(events.begin(), events.end(),
                            [](const auto& event) { return event.code.starts_with("fault_"); }),
                command.front() == "run" || command.front() == "chaos")
          << command.front();
    }
  }
};

TEST_F(CommandsTest, MeasureAClusterThatTheyStartHere) {
  expect_every_command({"--port-base", port()}, "sharing this machine with the client",
                       {"run", "sweep", "verify"});
  expect_no_servers(2s);
}

TEST_F(CommandsTest, MeasureAClusterThatRuns) {
  ASSERT_EQ(run({"cluster", "start", "libraft", "--port-base", port()}).status, 0);
  std::string nodes;
  for (int node = 0; node < 3; ++node) {
    nodes += fmt::format("{}127.0.0.1:{}", node == 0 ? "" : ",", ports().base() + node);
  }
  expect_every_command({"--nodes", nodes}, "sharing this machine with the client");
  EXPECT_EQ(servers().size(), 3U) << "who was killed by a fault runs again";

  // Of somebody else's nodes none can be stopped, which decides nothing.
  const Extras stranger{.shell = "export RAFTPERF_STATE_DIR=/dev/null/none"};
  const Ended verified =
      run({"verify", "libraft", "--only", "stall", "--nodes", nodes, "--out", out()}, stranger);
  EXPECT_EQ(verified.status, 1) << verified.err;
  EXPECT_NE(verified.out.find("no leader could be stopped"), std::string::npos) << verified.out;
  EXPECT_EQ(run({"run", "libraft", "--nodes", nodes, "--fault", "kill-leader@1s"}, stranger).status,
            2);
  run({"cluster", "stop", "libraft"});
}

TEST_F(CommandsTest, MeasureAFleet) {
  up();
  expect_every_command({"--on", "fleet"}, "on other machines than the client");
  for (const char* node : {"node0", "node2"}) {
    EXPECT_EQ(on(node, "ls /dev/shm; ps -eo args= | grep '[r]aftperf host keep' | cat"), "");
  }
  const Ended both = start_tool({"run", "libraft", "--on", "fleet", "--nodes", "a:1"}).wait(kLong);
  EXPECT_EQ(both.status, 2);
  EXPECT_EQ(both.err, "raftperf: --nodes: --on fleet measures the machines of .env\n");
}

TEST_F(CommandsTest, ABenchOnAFleetWarmsAeronsClientAndAttemptsNoTransfer) {
  if (!fs::exists(RAFTPERF_PROGRAM "-aeron-server")) {
    GTEST_SKIP() << "needs the system aeron";
  }
  up();
  Process tool = start_tool({"bench", "aeron", "--on", "fleet", "--quick", "--out", out()});
  const auto has_two_trials = [&] {
    return std::ranges::count(read_file(out() / "sweep.csv"), '\n') > 2;
  };
  EXPECT_TRUE(eventually([&] { return has_two_trials() || !tool.running(); }, 2 * kLong));
  tool.send_signal_to_group(SIGINT);
  const Ended ended = tool.wait(kLong);
  const Rows rows = analysis::read_sweep_csv(read_file(out() / "sweep.csv")).value().rows;
  ASSERT_GT(rows.size(), 1U) << ended.err;
  EXPECT_FALSE(has(ended.err, "did not become the leader")) << ended.err;
  EXPECT_EQ(has(rows[1].deciding_settings, "idle=backoff"),
            rows[1].p50_ns.value_or(0) <= 10'000'000);
  EXPECT_TRUE(
      has(read_file(out() / rows[1].folder / "run.json"), "the client's JVM was warmed up"));
}

TEST_F(CommandsTest, ASweepOfTwoSystemsOnAFleetGoesOnAfterCtrlCAndAfterSigkill) {
  up();
  std::ofstream(here() / "plan.toml")
      << "systems = [\"libraft\", \"static-http\"]\non = \"fleet\"\norder = \"up\"\n"
         "rate = [500, 600, 700]\nwarmup = 0\nmeasure = \"300ms\"\n";
  const Words sweep{"sweep", "plan.toml", "--out", out()};
  const auto rows = [&] {
    const auto table = analysis::read_sweep_csv(read_file(out() / "sweep.csv"));
    return table ? table->rows : Rows{};
  };
  const auto runs_there = [&] {
    const auto jobs = jobs_on("node0");
    return std::any_of(jobs.begin(), jobs.end(),
                       [](const auto& job) { return job.second == "running"; });
  };
  {
    Process tool = start_tool(sweep);
    ASSERT_TRUE(tool.says("[2/7]", kLong)) << tool.err();
    tool.send_signal_to_group(SIGINT);
    EXPECT_EQ(tool.wait(kLong).status, 130);
    EXPECT_FALSE(runs_there());
    EXPECT_EQ(rows().size(), 1U);
  }
  {
    Process tool = start_tool(sweep);
    ASSERT_TRUE(tool.says("[2/", kLong)) << tool.err();
    // Held while its nodes run, so that they are what it leaves.
    const bool left = eventually(
        [&] {
          tool.send_signal(SIGSTOP);
          const bool runs = runs_there();
          if (!runs) {
            tool.send_signal(SIGCONT);
          }
          return runs;
        },
        kLong);
    ASSERT_TRUE(left) << tool.err();
    tool.send_signal(SIGKILL);
    (void)tool.wait(kLong);
  }
  const Ended ended = start_tool(sweep).wait(kLong);
  EXPECT_EQ(ended.status, expected_status(rows())) << ended.err;
  EXPECT_NE(ended.err.find("left over from an earlier run"), std::string::npos) << ended.err;
  EXPECT_FALSE(runs_there());
  EXPECT_EQ(rows().size(), 7U) << ended.out;
  for (const analysis::SweepRow& row : rows()) {
    const auto record = record::read_record(out() / row.folder / "run.json");
    ASSERT_TRUE(record.ok()) << record.error();
    EXPECT_EQ(record->cluster.placement, "on other machines than the client");
  }
}

}  // namespace
}  // namespace raftperf::e2e
