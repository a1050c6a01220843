// SPDX-License-Identifier: Apache-2.0
//
// A cluster that outlives the tool, and everyone else's processes that outlive both.
#include <sys/stat.h>

#include <csignal>
#include <fstream>
#include <nlohmann/json.hpp>
#include <thread>

#include "tests/e2e/fixture.h"

namespace raftperf::e2e {
namespace {

namespace fs = std::filesystem;

constexpr int kUsage = 2;
constexpr int kNoCluster = 3;

class ClusterCommand : public LibraftTest {
 protected:
  void TearDown() override {
    if (is_up_) {
      run({"cluster", "stop", "libraft"});
    }
  }

  Ended cluster(const Words& words) { return run(Words{"cluster"} + words); }

  Ended up(const Words& more = {}) {
    is_up_ = true;
    return cluster(Words{"start", "libraft", "--port-base", port()} + more);
  }

  nlohmann::json status() {
    const Ended ended = cluster({"status", "libraft", "--json"});
    EXPECT_EQ(ended.status, 0) << ended.out << ended.err;
    return nlohmann::json::parse(ended.out, nullptr, false);
  }

  static int leader_of(const nlohmann::json& status) {
    for (const auto& node : status) {
      if (node.value("role", "") == "leader") {
        return node.at("node");
      }
    }
    return -1;
  }

  [[nodiscard]] std::string endpoints() const {
    std::string list;
    for (int node = 0; node < 3; ++node) {
      list += (node == 0 ? "127.0.0.1:" : ",127.0.0.1:") + std::to_string(ports().base() + node);
    }
    return list;
  }

 private:
  bool is_up_ = false;
};

TEST_F(ClusterCommand, OutlivesTheToolUntilDown) {
  const Ended started = up({"--set", "heartbeat=50ms"});
  ASSERT_EQ(started.status, 0) << started.err;
  EXPECT_NE(started.out.find("--nodes " + endpoints()), std::string::npos) << started.out;
  const auto pids = servers();
  EXPECT_EQ(pids.size(), 3U);
  const auto data = data_directories(pids);
  const auto seen = status();
  ASSERT_EQ(seen.size(), 3U);
  EXPECT_GE(leader_of(seen), 0);
  for (const auto& node : seen) {
    EXPECT_TRUE(node.at("answers").get<bool>());
    EXPECT_TRUE(is_alive(node.at("pid").get<pid_t>()));
  }
  const Ended other = cluster({"client", "libraft", "--set", "heartbeat=70ms"});
  EXPECT_EQ(other.status, kUsage);
  EXPECT_NE(other.err.find("libraft runs with 50ms"), std::string::npos) << other.err;
  cluster({"client", "libraft", "--set", "heartbeat=50ms", "--threads", "4", "--warmup", "0s",
           "--measure", "1s", "--out", out()});
  const auto record = read_record();
  EXPECT_EQ(record.verification.status, VerificationStatus::kPassed) << record.verification.detail;
  EXPECT_EQ(record.cluster.placement, "sharing this machine with the client");
  EXPECT_EQ(servers().size(), 3U) << "a run stops only what it started";
  const Ended logs = cluster({"logs", "libraft"});
  EXPECT_NE(logs.out.find("=== node2\n"), std::string::npos) << logs.out << logs.err;
  EXPECT_NE(logs.out.find("\"event\":\"ready\""), std::string::npos) << logs.out;
  EXPECT_EQ(cluster({"stop", "libraft"}).status, 0);
  expect_no_servers(2s);
  for (const fs::path& each : data) {
    EXPECT_FALSE(fs::exists(each)) << each;
  }
  const Ended after = cluster({"status", "libraft"});
  EXPECT_EQ(after.status, kNoCluster);
  EXPECT_NE(after.err.find("cluster start libraft"), std::string::npos) << after.err;
  EXPECT_EQ(cluster({"stop", "libraft"}).status, kNoCluster);
}

// It was forgotten, most likely, and takes CPU time from whatever is measured.
TEST_F(ClusterCommand, IsNamedByARunThatMeasuresSomethingElse) {
  ASSERT_EQ(up().status, 0);
  const Words brief{"--threads", "1", "--warmup", "0", "--measure", "200ms", "--out"};
  const Ended other = run(Words{"run", "sim"} + brief + Words{out()});
  EXPECT_NE(other.out.find("also running here: 3 nodes of libraft since"), std::string::npos)
      << other.out;
  const Ended own = cluster(Words{"client", "libraft"} + brief + Words{here() / "own"});
  EXPECT_NE(own.out.find("\nsafety "), std::string::npos) << own.out << own.err;
  EXPECT_EQ(own.out.find("also running here"), std::string::npos) << own.out;
}

TEST_F(ClusterCommand, TransferLeaderMovesIt) {
  ASSERT_EQ(up().status, 0);
  const int from = leader_of(status());
  ASSERT_GE(from, 0);
  const std::string wanted = "node" + std::to_string((from + 1) % 3);
  const Ended moved = cluster({"transfer-leader", "libraft", "--leader", wanted});
  EXPECT_EQ(moved.status, 0) << moved.err;
  EXPECT_EQ(leader_of(status()), (from + 1) % 3);
  const Ended wrong = cluster({"transfer-leader", "libraft", "--to", "node9"});
  EXPECT_EQ(wrong.status, kUsage);
  EXPECT_NE(wrong.err.find("--leader 'node9'"), std::string::npos) << wrong.err;
  const Ended named = run({"cluster", "transfer-leader", "libraft"},
                          {.environment = {{"RAFTPERF_LEADER", "node8"}}});
  EXPECT_TRUE(has(named.err, "--leader 'node8'")) << named.err;
}

TEST_F(ClusterCommand, ARunPutsTheLeaderWhereItWasAskedFor) {
  ASSERT_EQ(up().status, 0);
  const int wanted = (leader_of(status()) + 1) % 3;
  run({"run", "libraft", "--nodes", endpoints(), "--leader", "node" + std::to_string(wanted),
       "--out", out(), "--threads", "2", "--warmup", "0s", "--measure", "500ms"});
  const auto record = read_record();
  EXPECT_EQ(record.cluster.leader_at_start, wanted);
  EXPECT_EQ(record.cluster.leader_changes, 0U);
}

TEST_F(ClusterCommand, UpTwiceSaysSo) {
  ASSERT_EQ(up().status, 0);
  const auto pids = servers();
  const Ended again = up();
  EXPECT_EQ(again.status, kNoCluster);
  EXPECT_NE(again.err.find("already running"), std::string::npos) << again.err;
  EXPECT_NE(again.err.find("cluster stop libraft"), std::string::npos) << again.err;
  EXPECT_EQ(servers(), pids);
}

TEST_F(ClusterCommand, NodesThatDiedAreShownAndCleanedUp) {
  ASSERT_EQ(up().status, 0);
  const auto seen = status();
  ASSERT_EQ(seen.size(), 3U);
  const int leader = leader_of(seen);
  const auto& victim = seen.at(static_cast<std::size_t>((leader + 1) % 3));
  ASSERT_EQ(::kill(victim.at("pid").get<pid_t>(), SIGKILL), 0);
  const auto after = status();
  EXPECT_FALSE(after.at(static_cast<std::size_t>((leader + 1) % 3)).at("answers").get<bool>());
  cluster({"stop", "libraft"});
  expect_no_servers(2s);
}

TEST_F(ClusterCommand, ANodeThatWasStoppedGoesOnWithItsData) {
  ASSERT_EQ(up().status, 0);
  const int follower = (leader_of(status()) + 1) % 3;
  const std::string name = "node" + std::to_string(follower);
  const Ended stopped = cluster({"stop", "libraft", "--node", name});
  EXPECT_EQ(stopped.status, 0) << stopped.err;
  EXPECT_NE(stopped.out.find(name), std::string::npos) << stopped.out;
  EXPECT_EQ(status().at(static_cast<std::size_t>(follower)).at("process"), "ended");
  const Ended started = cluster({"start", "libraft", "--node", name});
  EXPECT_EQ(started.status, 0) << started.err;
  EXPECT_EQ(status().at(static_cast<std::size_t>(follower)).at("process"), "running");
  EXPECT_EQ(servers().size(), 3U);
}

TEST_F(ClusterCommand, AForeignServerOnThePortIsNamed) {
  stub::StubProcess foreign = start_stub({"--listen", "127.0.0.1:" + port()});
  for (const Ended& ended : {up(), run(run_libraft({"--warmup", "0s", "--measure", "1s"}))}) {
    EXPECT_EQ(ended.status, kNoCluster);
    EXPECT_NE(ended.err.find(port()), std::string::npos) << ended.err;
    EXPECT_NE(ended.err.find(std::to_string(foreign.pid())), std::string::npos) << ended.err;
  }
  EXPECT_TRUE(is_alive(foreign.pid()));
  EXPECT_FALSE(fs::exists(out()));
  EXPECT_EQ(foreign.stop(), 0);
}

// C115: nothing is ever stopped for its name.
TEST_F(ClusterCommand, DecoysSurviveEverything) {
  const std::string name = "raftperf-libraft-server";
  const Process::Start decoy{.command = {"/bin/sleep", "600"},
                             .name = name,
                             .environment = {},
                             .directory = "/",
                             .out = here() / "decoy-out",
                             .err = here() / "decoy-err"};
  Process by_name(decoy);
  Process::Start following = decoy;
  following.command = {"/usr/bin/tail", "-f", "/dev/null", name};
  following.name.clear();
  Process by_arguments(following);
  ASSERT_EQ(up().status, 0);
  EXPECT_EQ(cluster({"stop", "libraft"}).status, 0);
  run(run_libraft({"--warmup", "0s", "--measure", "500ms"}));
  fs::remove_all(out());
  Process killed = start(run_libraft({"--warmup", "0s", "--measure", "60s"}));
  nodes_of(killed, 3);
  killed.send_signal(SIGKILL);
  killed.wait(10s);
  expect_no_servers(6s);
  EXPECT_TRUE(by_name.running());
  EXPECT_TRUE(by_arguments.running());
}

TEST_F(ClusterCommand, InterruptedUpLeavesNothing) {
  for (const int delay : {20, 300, 700}) {
    Process tool = start({"cluster", "start", "libraft", "--port-base", port()});
    std::this_thread::sleep_for(std::chrono::milliseconds(delay));
    tool.send_signal_to_group(SIGINT);
    const Ended ended = tool.wait(40s);
    if (ended.status == 0) {  // it was up before the signal came
      cluster({"stop", "libraft"});
    } else {
      EXPECT_EQ(ended.status, 130) << ended.err;
    }
    expect_no_servers(6s);
  }
}

TEST_F(ClusterCommand, AMissingProgramIsNoClusterThatFailed) {
  const Ended ended = run({"cluster", "start", "consul"}, {.environment = {{"PATH", "/no-such"}}});
  EXPECT_EQ(ended.status, kUsage);
  EXPECT_NE(ended.err.find("consul cannot be started: "), std::string::npos) << ended.err;
}

TEST_F(ClusterCommand, WhatAnotherVersionStartedIsNamed) {
  fs::create_directories(state() / "jobs/libraft-node0");
  std::ofstream(state() / "jobs/libraft-node0/job.json") << R"({"name": "libraft-node0"})";
  const Ended ended = cluster({"status", "libraft"});
  EXPECT_EQ(ended.status, kNoCluster);
  EXPECT_NE(ended.err.find("by another version of raftperf"), std::string::npos) << ended.err;
}

TEST_F(ClusterCommand, InterruptedWhileItReadsItsOptions) {
  const fs::path file = here() / "systems/slow/system.toml";
  fs::create_directories(file.parent_path());
  ASSERT_EQ(::mkfifo(file.c_str(), 0600), 0);
  Process tool = start({"cluster", "status", "slow"}, {.environment = {{"RAFTPERF_ROOT", here()}}});
  // It sleeps once it waits for somebody who writes.
  const std::string stat = "/proc/" + std::to_string(tool.pid()) + "/stat";
  ASSERT_TRUE(eventually([&] { return read_file(stat).find(") S ") != std::string::npos; }, kLong));
  tool.send_signal(SIGINT);
  EXPECT_EQ(tool.wait(kLong).status, 130) << tool.err();
}

class Make : public ClusterCommand {
 protected:
  /// In systems/libraft, with these variables in the environment.
  Ended make(const Words& words, std::map<std::string, std::string> environment) {
    environment["RAFTPERF_STATE_DIR"] = state();
    environment["RAFTPERF_ENV"] = here() / ".env";
    environment["MAKELEVEL"] = "0";  // As from a shell, although `make test` may have started us.
    const fs::path build = fs::path(RAFTPERF_PROGRAM).parent_path();
    Process process({.command = Words{"/usr/bin/make", "-C", "systems/libraft",
                                      "BUILD=" + build.string(), "OUT=" + out().string()} +
                                words,
                     .name = {},
                     .environment = environment,
                     .directory = fs::current_path(),
                     .out = here() / "make-out",
                     .err = here() / "make-err"});
    return process.wait(kLong);
  }

  /// It deletes its data at each start.
  [[nodiscard]] std::string forgetful_server() const {
    const fs::path script = here() / "forgetful";
    std::ofstream(script) << "#!/bin/sh\nfor word; do [ \"$last\" != --dir ] || find \"$word\" "
                             "-type f ! -name '.*' -delete; last=$word; done\n"
                          << "exec '" << RAFTPERF_PROGRAM << "-libraft-server' \"$@\"\n";
    fs::permissions(script, fs::perms::owner_all);
    return script;
  }
};

// What the shell of a user has set for other programs is not meant; .env and the command line are.
TEST_F(Make, HandsOnOptionsOfItsCommandLineAndOfEnvOnly) {
  std::ofstream(here() / ".env") << "SEED = 7\nTHREADS = 3\nSSH_USER = me\n";
  const Ended ended = make({"run", "PORT_BASE=" + port(), "WARMUP=0", "MEASURE=1s", "THREADS=4",
                            "FAULT=stop-follower@100ms+100ms", "CXX=clang++"},
                           {{"TIMEOUT", "1"}, {"WORKERS", "4"}, {"PROFILE", "dev"}});
  std::map<std::string, std::string> chosen;
  for (const auto& option : read_record().options) {
    if (option.source == "flag") {
      chosen[option.name] = option.value;
    }
  }
  EXPECT_EQ(chosen, (std::map<std::string, std::string>{{"fault", "stop-follower@100ms+100ms"},
                                                        {"measure", "1s"},
                                                        {"out", out().string()},
                                                        {"port_base", port()},
                                                        {"seed", "7"},
                                                        {"threads", "4"},
                                                        {"warmup", "0"}}));
}

TEST_F(Make, TakesKnobsAsVariablesAndWarnsOfAnyOtherThatHasNoEffect) {
  const Ended ended =
      make({"run", "PORT_BASE=" + port(), "WARMUP=0", "MEASURE=200ms", "BATCH_MAX=8",
            "SET=snapshot_threshold=5000", "PIPELINE=8", "CXX=clang++"},
           {});
  EXPECT_EQ(read_record().option("set"), "snapshot_threshold=5000,batch_max=8") << ended.err;
  EXPECT_TRUE(has(ended.err, "warning: PIPELINE has no effect")) << ended.err;
  EXPECT_FALSE(has(ended.err, "CXX")) << ended.err;
  EXPECT_TRUE(has(make({"help", "RATE=5000"}, {}).err, "RATE has no effect on make help"));
}

TEST_F(Make, IgnoresLoadOptionsWithANoteWhereATargetSendsNoLoad) {
  // Both fail later, for want of a cluster and of a fleet.
  const Ended stopped = make({"stop", "MODE=open", "RATE=5000"}, {});
  const Ended pushed = make({"push", "MODE=open"}, {});
  for (const Ended& ended : {stopped, pushed}) {
    EXPECT_NE(ended.err.find("note: MODE is ignored"), std::string::npos) << ended.err;
    EXPECT_EQ(ended.err.find("unknown option"), std::string::npos) << ended.err;
  }
}

TEST_F(Make, ForgetsNoVariableThatWasMistyped) {
  const Ended slip = make({"run", "RTAE=5000"}, {});
  EXPECT_NE(slip.status, 0);
  EXPECT_NE(slip.err.find("RTAE on make's command line: unknown option '--rtae'; did you mean "
                          "'--rate'?"),
            std::string::npos)
      << slip.err;
  const Ended other = make({"run", "WITHIN=1m"}, {});
  EXPECT_NE(other.status, 0);
  EXPECT_NE(other.err.find("only other commands have it"), std::string::npos) << other.err;
  const Ended elsewhere = run({"start", "libraft"});
  EXPECT_NE(elsewhere.err.find("there is `raftperf cluster start`"), std::string::npos)
      << elsewhere.err;
}

TEST_F(Make, RejectsAMistypedNameInEnv) {
  std::ofstream(here() / ".env") << "DURABILTY=fsync\n";
  const Ended typo = make({"run"}, {});
  EXPECT_NE(typo.status, 0);
  EXPECT_NE(typo.err.find("DURABILTY in .env: unknown setting; did you mean DURABILITY?"),
            std::string::npos)
      << typo.err;
  EXPECT_FALSE(fs::exists(out()));

  std::ofstream(here() / ".env") << "AWS_PROFILE=work\nDATE=today\nP99_9=1s\n";
  const Ended others = make({"run", "THREADS=0"}, {});
  EXPECT_TRUE(others.err.starts_with(
      "raftperf: warning: DATE in .env: unknown setting; did you mean RATE?\n"
      "raftperf: --threads '0'"))
      << others.err;
}

TEST_F(Make, FailsAfterALostWrite) {
  ASSERT_EQ(
      make({"start", "PORT_BASE=" + port(), "CLUSTER_SIZE=1", "EXECUTABLE=" + forgetful_server()},
           {})
          .status,
      0);
  const Ended ended =
      make({"client", "RATE=100", "WARMUP=0", "MEASURE=2s", "FAULT=restart-all@1s"}, {});
  EXPECT_EQ(make({"stop"}, {}).status, 0);
  EXPECT_NE(ended.status, 0);
  EXPECT_NE(ended.out.find("SAFETY VIOLATED"), std::string::npos) << ended.out << ended.err;
}

TEST_F(Make, CompletesAChainWhoseLoadIsTooHigh) {
  const Ended ended = make({"start", "client", "stop", "PORT_BASE=" + port(), "RATE=200k",
                            "MAX_INFLIGHT=1", "WARMUP=0", "MEASURE=1s"},
                           {});
  EXPECT_EQ(ended.status, 0) << ended.out << ended.err;
  const record::RunRecord record = read_record();
  EXPECT_TRUE(record.load.status == LoadStatus::kOverloaded ||
              record.rig.status == RigStatus::kInvalid);
  EXPECT_NE(ended.out.find("OVERLOADED"), std::string::npos) << ended.out;
  expect_no_servers(6s);
}

}  // namespace
}  // namespace raftperf::e2e
