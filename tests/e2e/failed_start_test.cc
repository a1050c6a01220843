// SPDX-License-Identifier: Apache-2.0
//
// Servers that fail at a start or a restart, and whose failure that is.
#include <fmt/format.h>

#include <csignal>
#include <fstream>
#include <thread>

#include "net/socket.h"
#include "tests/e2e/fixture.h"

namespace raftperf::e2e {
namespace {

class FailedStart : public LibraftTest {
 protected:
  /// libraft's server, after these commands of the shell.
  [[nodiscard]] std::string server(const std::string& name, const std::string& commands) const {
    std::ofstream(here() / name) << fmt::format("#!/bin/sh\n{}\nexec '{}-libraft-server' \"$@\"\n",
                                                commands, RAFTPERF_PROGRAM);
    std::filesystem::permissions(here() / name, std::filesystem::perms::owner_all);
    return "./" + name;
  }

  [[nodiscard]] std::string fails_once(const std::string& failure) const {
    return server("once",
                  fmt::format("mkdir '{}/failed' 2>/dev/null && {{ echo 'panic: planted'; {}; }}",
                              here().string(), failure));
  }

  [[nodiscard]] Words place() const { return {"--port-base", port(), "--out", out()}; }
};

TEST_F(FailedStart, ACrashHasARecordWithItsSignalAndLog) {
  const Ended ended = run(run_libraft({"--executable", fails_once("kill -SEGV $$")}));
  EXPECT_EQ(ended.status, 4) << ended.out << ended.err;
  const record::FailureRecord failure = read_record().failures.at(0);
  EXPECT_EQ(failure.signal, SIGSEGV);
  EXPECT_EQ(failure.log, Words{"panic: planted"});
  EXPECT_TRUE(
      has(read_file(out() / fmt::format("logs/node{}.log", failure.node.value())), "planted"));
  expect_no_servers(5s);
}

TEST_F(FailedStart, OneCrashFailsASearchWithRandomFaults) {
  const Ended ended = run(Words{"chaos", "libraft", "--random", "--within", "1s", "--executable",
                                fails_once("kill -SEGV $$")} +
                          place());
  EXPECT_EQ(ended.status, 4) << ended.out << ended.err;
  EXPECT_TRUE(has(ended.out, "FAILED in round 1")) << ended.out;
  EXPECT_TRUE(std::filesystem::exists(out() / "1/repeat.toml"));
}

TEST_F(FailedStart, OnePanicFailsAb) {
  const Ended ended = run(Words{"ab", "libraft", server("old", ""), fails_once("exit 2"),
                                "--margin", "90%", "--repeats", "2", "--cluster-size", "1",
                                "--warmup", "0", "--measure", "400ms", "--json"} +
                          place());
  EXPECT_EQ(ended.status, 4) << ended.out << ended.err;
  const auto margin = nlohmann::json::parse(ended.out)["margin"];
  EXPECT_EQ(margin["outcome"], "worse");
  EXPECT_EQ(margin["failed_runs"], 1);
  EXPECT_TRUE(has(ended.err, "panic: planted")) << ended.err;
}

TEST_F(FailedStart, AServerThatRejectsItsFlagsIsQuotedAboveItsHelp) {
  const std::string rejects =
      server("rejects", "echo 'flag provided but not defined'; seq 200; exit 2");
  for (const Words& command :
       {Words{"run", "libraft"}, Words{"chaos", "libraft", "--random", "--within", "1s"}}) {
    const Ended ended = run(command + Words{"--executable", rejects} + place());
    EXPECT_EQ(ended.status, 3) << ended.out << ended.err;
    EXPECT_TRUE(has(ended.out + ended.err, "flag provided but not defined"))
        << ended.out << ended.err;
  }
}

TEST_F(FailedStart, APortThatIsTakenDuringARestartIsNotTheSystemsFailure) {
  Process tool = start(run_libraft(
      {"--rate", "100", "--warmup", "0", "--measure", "5s", "--fault", "kill-node:2@1s+3s"}));
  const pid_t node = nodes_of(tool, 3).at(2).pid;
  const auto deadline = std::chrono::steady_clock::now() + kLong;
  Result<FileDescriptor> taken = Error{};
  while (!taken && std::chrono::steady_clock::now() < deadline) {
    std::this_thread::sleep_for(10ms);
    taken = ::kill(node, 0) == 0
                ? Error{}
                : net::listen_on("127.0.0.1", static_cast<std::uint16_t>(ports().base() + 2));
  }
  const Ended ended = tool.wait(kLong);
  EXPECT_EQ(ended.status, 1) << ended.out << ended.err;
  EXPECT_TRUE(read_record().failures.empty());
  EXPECT_TRUE(has(ended.out, "choose another --port-base")) << ended.out;
}

TEST_F(FailedStart, TooFewThreadsGiveOneErrorThatNamesTheWorkers) {
  const Ended ended = run(run_libraft({"--check", "writes", "--rate", "200", "--workers", "256",
                                       "--warmup", "0", "--measure", "1s"}),
                          {.shell = "ulimit -v 2097152"});
  EXPECT_EQ(ended.status, 3) << ended.out << ended.err;
  EXPECT_TRUE(has(ended.err, "--workers")) << ended.err;
  expect_no_servers(5s);
}

TEST_F(FailedStart, AReplicaThatAHealedProgramLeavesStuckIsAFailure) {
  const std::string noting = server(
      "noting",
      fmt::format("case \" $* \" in *' --node 2 '*) echo $$ >'{}/pid'; esac", here().string()));
  std::ofstream(here() / "stop") << "#!/bin/sh\n[ $1 = heal ] || kill -STOP $(cat pid)\n";
  std::filesystem::permissions(here() / "stop", std::filesystem::perms::owner_all);
  const Ended ended =
      run(run_libraft({"--executable", noting, "--rate", "100", "--warmup", "0", "--measure", "2s",
                       "--fault", "exec:./stop@500ms+100ms", "--patience", "12s"}));
  EXPECT_EQ(ended.status, 4) << ended.out << ended.err;
  EXPECT_EQ(read_record().failures.at(0).code, "replica_stuck");
}

}  // namespace
}  // namespace raftperf::e2e
