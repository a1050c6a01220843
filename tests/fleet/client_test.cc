// SPDX-License-Identifier: Apache-2.0
//
// A run by the client's machine, and its record on the way home.
#include <fmt/format.h>

#include <algorithm>
#include <csignal>
#include <nlohmann/json.hpp>

#include "record/results_folder.h"
#include "tests/fleet/fixture.h"

namespace raftperf::e2e {
namespace {

namespace fs = std::filesystem;

const Words kShort{"--warmup", "0", "--measure", "1s"};

class FleetClientTest : public FleetTest {
 protected:
  /// The records in `results`, newest last.
  [[nodiscard]] std::vector<fs::path> results() const {
    std::vector<fs::path> folders;
    std::error_code code;
    for (fs::directory_iterator entry(here() / "results", code), end; !code && entry != end;
         entry.increment(code)) {
      folders.push_back(entry->path());
    }
    std::sort(folders.begin(), folders.end());
    return folders;
  }

  /// Nothing of a run is left on the client's machine.
  void expect_tidy_client() {
    const auto jobs = jobs_on("client");
    EXPECT_TRUE(jobs.empty()) << jobs.begin()->first << " " << jobs.begin()->second;
  }

  Process start_run(const std::string& measure) {
    Process tool = start_fleet({"client", "libraft", "--mode", "open", "--rate", "200", "--warmup",
                                "0", "--measure", measure, "--out", out()});
    // The load generator's progress, a line a second.
    EXPECT_TRUE(eventually([&] { return tool.err().find("at qps=") != std::string::npos; }, 60s))
        << tool.err();
    return tool;
  }
};

TEST_F(FleetClientTest, TheWholeWayInBothModesWithALostLeaderBetween) {
  up();
  const Ended started = make({"push", "start"});
  EXPECT_EQ(started.status, 0) << started.err;
  const Ended made =
      make({"client", "THREADS=4", "WARMUP=0", "MEASURE=1s", "OUT=" + out().string()});
  ASSERT_TRUE(fs::exists(out())) << made.err;
  // Where the record is here, not where it was there.
  EXPECT_NE(made.out.find(out().string()), std::string::npos) << made.out;
  EXPECT_EQ((made.out + made.err).find("results/client-"), std::string::npos) << made.err;
  const record::RunRecord record = read_record();
  EXPECT_EQ(record.cluster.placement, "on other machines than the client");
  EXPECT_EQ(record.cluster.leader_at_start, 0);
  EXPECT_EQ(record.verification.status, VerificationStatus::kPassed) << record.verification.detail;
  expect_books_close(record);
  const auto& fleet_json = record.environment->at("fleet");
  EXPECT_EQ(fleet_json.at("machines").size(), 4U);
  EXPECT_EQ(fleet_json.at("node_rtt").at("pairs").size(), 3U);
  EXPECT_EQ(fleet_json.at("started").at("durability"), "memory");
  ASSERT_EQ(record.cluster.server_cpu_share.size(), 3U);
  for (const auto& share : record.cluster.server_cpu_share) {
    EXPECT_GT(share, 0);
  }

  // Two of three can be measured, one of three not.
  expect(0, {"stop", "libraft", "--node", "node0"});
  const Ended run = fleet(
      Words{"client", "libraft", "--mode", "open", "--rate", "200", "--leader", "any"} + kShort);
  EXPECT_NE(run.err.find("libraft is not running; the others are measured"), std::string::npos);
  ASSERT_EQ(results().size(), 1U);
  EXPECT_EQ(run.status, expected_status(record::read_record(results()[0] / "run.json").value()))
      << run.err;
  EXPECT_NE(results()[0].string().find("libraft-open-200"), std::string::npos);
  const std::string without = read_file(results()[0] / "run.json");
  EXPECT_NE(without.find("\"node_down\""), std::string::npos);
  expect_tidy_client();
  expect(0, {"stop", "libraft", "--node", "node1"});
  EXPECT_NE(expect(3, Words{"client", "libraft"} + kShort).err.find("is not running"),
            std::string::npos);

  // Its data outlived it, and end with the next stop.
  EXPECT_NE(on("node0", "ls /dev/shm"), "");
  expect(0, {"start", "libraft", "--node", "node0"});
  const Ended rest = make({"transfer-leader", "LEADER=node2", "logs", "stop"});
  EXPECT_EQ(rest.status, 0) << rest.err;
  EXPECT_NE(rest.out.find("node2 leads"), std::string::npos) << rest.out;
  EXPECT_NE(rest.out.find("\"event\":\"ready\""), std::string::npos) << rest.out;
  for (const char* node : {"node0", "node1"}) {
    EXPECT_EQ(on(node, "ls /dev/shm; ps -eo args= | grep '[r]aftperf host keep' | cat"), "");
  }
}

TEST_F(FleetClientTest, TwoMachinesShareTheLoad) {
  if (!fs::exists(fs::path(RAFTPERF_PROGRAM).parent_path() / "raftperf-mpi.so")) {
    GTEST_SKIP() << "needs libopenmpi-dev";
  }
  up({"--clients", "2"});
  const Ended ended =
      start_tool(Words{"run", "libraft", "--on", "fleet", "--rate", "500", "--out", out()} + kShort)
          .wait(kLong);
  ASSERT_TRUE(fs::exists(out())) << ended.err;
  const record::RunRecord record = read_record();
  EXPECT_EQ(record.books.scheduled, 500U);
  expect_books_close(record);
  ASSERT_EQ(record.client.machines.size(), 2U);
  EXPECT_EQ(record.client.machines[0].name, "client");
  EXPECT_EQ(record.client.machines[1].name, "client2");
}

TEST_F(FleetClientTest, NodesStopWhenTheClientsCannotBeSetUp) {
  if (!fs::exists(fs::path(RAFTPERF_PROGRAM).parent_path() / "raftperf-mpi.so")) {
    GTEST_SKIP() << "needs libopenmpi-dev";
  }
  up({"--clients", "2"});
  on("client", "mkdir -p ~/.ssh/id_ed25519");  // No key can be generated in its place.
  const Ended ended = start_tool(Words{"run", "libraft", "--on", "fleet"} + kShort).wait(kLong);
  EXPECT_EQ(ended.status, 3);
  EXPECT_NE(ended.err.find("id_ed25519.pub"), std::string::npos) << ended.err;
  EXPECT_EQ(on("node0", "ps -eo args= | grep '[r]aftperf host keep' | cat"), "");
}

TEST_F(FleetClientTest, SurvivesABrokenConnectionAndACleanUpThatFails) {
  up_with_libraft();
  on("client", "true");  // Connects: a busy machine may take longer for that than the run lasts.
  Process tool = start_run("12s");
  // A folder in which nothing can be removed, not even by its owner without a thought.
  on("client", "cd raftperf/jobs/client-* && mkdir locked && touch locked/x && chmod 555 locked");
  // Every ssh of this tool, known by the socket that it shares.
  for (const pid_t pid : processes_with(std::to_string(tool.pid()) + "-client")) {
    ::kill(pid, SIGKILL);
  }
  const Ended ended = tool.wait(kLong);
  EXPECT_EQ(ended.status, expected_status(read_record())) << ended.err;
  EXPECT_NE(ended.err.find("reconnecting"), std::string::npos) << ended.err;
  EXPECT_NE(ended.err.find("clean-up: "), std::string::npos) << ended.err;
  EXPECT_EQ(read_record().books.scheduled, 2400U);
}

TEST_F(FleetClientTest, AnInterruptedRunEndsWithARecord) {
  up_with_libraft();
  Process tool = start_run("1m");
  tool.send_signal_to_group(SIGINT);
  EXPECT_EQ(tool.wait(kLong).status, 130);
  EXPECT_TRUE(read_record().window.interrupted);
  expect_tidy_client();
}

TEST_F(FleetClientTest, TheRecordOfAKilledHarnessIsCollected) {
  up_with_libraft();
  Process tool = start_run("15s");
  // Held, so that it is still under way then, however slow this machine is.
  const std::string signal = "raftperf/bin/raftperf host signal";
  const std::string name = jobs_on("client").begin()->first;
  const auto send = [&](int number) {
    on("client",
       fmt::format(R"(echo '{{"name": "{}", "signal": {}}}' | {})", name, number, signal));
  };
  send(SIGSTOP);
  tool.send_signal(SIGKILL);
  (void)tool.wait(kLong);
  EXPECT_NE(expect(3, Words{"client", "libraft"} + kShort).err.find("another run is in progress"),
            std::string::npos);
  send(SIGCONT);
  EXPECT_TRUE(eventually(
      [&] {
        const auto jobs = jobs_on("client");
        return !jobs.empty() && jobs.begin()->second == "ended";
      },
      60s));
  expect(0, {"collect"});
  EXPECT_EQ(results().size(), 1U);
  expect_tidy_client();
}

}  // namespace
}  // namespace raftperf::e2e
