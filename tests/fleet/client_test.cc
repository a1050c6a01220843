// SPDX-License-Identifier: Apache-2.0
//
// A run by the client's machine, and its record on the way home.
#include <fmt/format.h>

#include <algorithm>
#include <csignal>
#include <nlohmann/json.hpp>
#include <set>
#include <sstream>

#include "host/client_access.h"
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

  /// The SSH files of both clients, with their contents, and whatever else holds or guards a key.
  std::string keys_of_clients() {
    const std::string list =
        "find .ssh -printf '%p %m\\n' -type f -exec cat {} ';' 2>/dev/null; "
        "find . -name 'access-*'; ps -eo args= | grep '[/]access-' | cat";
    return on("client", list) + on("client2", list);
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
  on("client", "mkdir .ssh && ssh-keygen -q -t ed25519 -N '' -f .ssh/id_ed25519");
  on("client2", "mkdir .ssh && printf '# no newline' >mine && ln -s ../mine .ssh/authorized_keys");
  const std::string before = keys_of_clients();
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
  EXPECT_TRUE(eventually([&] { return keys_of_clients() == before; }, 20s)) << keys_of_clients();
  EXPECT_EQ(on("client2", "cat mine"), "# no newline");
}

TEST_F(FleetClientTest, ClientHostsListenOnOneAddressAndFollowTheUsersSshConfiguration) {
  if (!fs::exists(fs::path(RAFTPERF_PROGRAM).parent_path() / "raftperf-mpi.so")) {
    GTEST_SKIP() << "needs libopenmpi-dev";
  }
  up({"--clients", "2"});
  expect(0, {"push", "static-http"});
  const cluster::Inventory fleet = cluster::read_inventory(env(), fs::current_path()).value();
  const std::string first = fleet.client.inside;
  const std::string second = fleet.more_clients[0].inside;
  const std::string key = on("client",
                             "mkdir .ssh && ssh-keygen -q -t ed25519 -N '' -f "
                             ".ssh/id_ed25519 && cat .ssh/id_ed25519.pub");
  on("client2", "mkdir .ssh && echo '" + key + "' >.ssh/authorized_keys");
  const auto run_with = [&](const std::string& policy) {
    on("client", "printf 'Host other\\nHostName " + second + "\\n" + policy + "\\n' >.ssh/config");
    on("client",
       "rm -rf out status; (RAFTPERF_STATE_DIR=~/state raftperf/bin/raftperf run sim "
       "--rate 100 --warmup 0 --measure 3s --out out --client-hosts " +
           first + ",other; echo $? >status) >log 2>&1 </dev/null &");
    std::string sockets;
    EXPECT_TRUE(eventually(
        [&] {
          sockets += on("client", "ss -Hltn") + on("client2", "ss -Hltn");
          return !on("client", "cat status 2>/dev/null; true").empty();
        },
        kLong));
    return sockets;
  };

  run_with("StrictHostKeyChecking yes");
  EXPECT_TRUE(has(on("client", "cat log"), "the clients could not be started"));
  EXPECT_EQ(on("client", "find . -name known_hosts"), "");

  std::istringstream sockets(run_with(""));
  EXPECT_TRUE(has(on("client", "cat out/run.json log; true"), "\"client2\""))
      << on("client", "cat log");
  EXPECT_EQ(on("client", "find . -name known_hosts"), "./state/known_hosts\n");
  std::map<std::string, std::set<std::string>> ports;
  for (std::string state, received, sent, own, peer;
       sockets >> state >> received >> sent >> own >> peer;) {
    ports[own.substr(0, own.rfind(':'))].insert(own.substr(own.rfind(':')));
  }
  EXPECT_GE(ports[second].size(), 2U) << "sshd and Open MPI";
  for (const std::string& address : Words{first, second, "127.0.0.1", "[::1]"}) {
    ports.erase(address);
  }
  EXPECT_TRUE(ports.empty()) << ports.begin()->first;
}

TEST_F(FleetClientTest, TheKeyEndsWithTheRunOfAKilledHarness) {
  if (!fs::exists(fs::path(RAFTPERF_PROGRAM).parent_path() / "raftperf-mpi.so")) {
    GTEST_SKIP() << "needs libopenmpi-dev";
  }
  up({"--clients", "2"});
  expect(0, {"push", "libraft"});
  expect(0, {"start", "libraft"});
  Process tool = start_run("2m");
  tool.send_signal(SIGKILL);
  (void)tool.wait(kLong);
  EXPECT_NE(on("client2", "cat .ssh/authorized_keys").find("restrict,expiry-time="),
            std::string::npos);
  on("client", fmt::format(R"(echo '{{"name": "{}", "signal": {}}}' | {} host signal)",
                           jobs_on("client").begin()->first, SIGKILL, "raftperf/bin/raftperf"));
  EXPECT_TRUE(eventually([&] { return keys_of_clients().empty(); }, 60s)) << keys_of_clients();
}

TEST_F(FleetClientTest, AKeyThatNoRunUsesEndsWithItsLifetime) {
  up({"--clients", "2"});
  const auto fleet = cluster::read_inventory(env(), fs::current_path()).value();
  const auto hosts = cluster::connect(fleet, {fleet.client, fleet.more_clients[0]}, nullptr);
  ASSERT_TRUE(hosts.ok()) << hosts.error();
  cluster::ClientAccess access(*hosts->front(), {hosts->back().get()});
  const auto granted = access.grant(5s);
  ASSERT_TRUE(granted.ok()) << granted.error();
  EXPECT_TRUE(eventually([&] { return keys_of_clients().empty(); }, 60s)) << keys_of_clients();
}

TEST_F(FleetClientTest, NodesStopWhenTheClientsCannotBeSetUp) {
  if (!fs::exists(fs::path(RAFTPERF_PROGRAM).parent_path() / "raftperf-mpi.so")) {
    GTEST_SKIP() << "needs libopenmpi-dev";
  }
  up({"--clients", "2"});
  on("client2", "mkdir -p .ssh/authorized_keys");  // No key can be added to a directory.
  const std::string before = keys_of_clients();
  const Ended ended = start_tool(Words{"run", "libraft", "--on", "fleet"} + kShort).wait(kLong);
  EXPECT_EQ(ended.status, 3);
  EXPECT_NE(ended.err.find("authorized_keys"), std::string::npos) << ended.err;
  EXPECT_TRUE(eventually([&] { return keys_of_clients() == before; }, 20s)) << keys_of_clients();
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
