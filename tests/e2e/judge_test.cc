// SPDX-License-Identifier: Apache-2.0
//
// Checks that real runs give the judge its evidence. tests/judge has its rules.
#include <fmt/format.h>

#include <csignal>
#include <fstream>

#include "host/process.h"
#include "host/sync_delay.h"
#include "tests/e2e/fixture.h"

namespace raftperf::e2e {
namespace {

class Judged : public ToolTest {
 protected:
  static constexpr const char* kStatusPage =
      R"(leader = { status_path = "/status", is_leader = '"leads":true', applied_index = '"applied":' })";

  void describe(const std::string& defect, const std::string& leader = R"(leader.find = "none")") {
    std::filesystem::remove_all(here() / "shared");
    std::filesystem::remove_all(out());
    std::filesystem::create_directories(here() / "shared");
    std::ofstream(here() / "shared.toml") << fmt::format(
        R"(executable = '{}'
protocol = "http"
ports.client = 9300
start.command = ["{{executable}}", '{}', "{}", "{{node}}", "{{address.client}}", "{{data_dir}}", '{}', "{{run_token}}"]
durability.default = "memory"
durability.memory.data_dir = "tmpfs"
{}
[http]
method = "PUT"
path = "/kv/{{prefix}}{{key}}"
body = "{{value}}"
read_path = "/kv/{{prefix}}{{key}}"
list_path = "/keys/{{prefix}}"
)",
        cluster::find_program("node").value(),
        std::filesystem::absolute("tests/e2e/shared_server.mjs").string(), defect,
        (here() / "shared").string(), leader);
  }

  [[nodiscard]] Words load() const {
    return {"./shared.toml", "--port-base", port(),      "--rate", "50", "--max-inflight", "20",
            "--warmup",      "0",           "--measure", "2s"};
  }

  /// Returns the record's failures, a line each.
  std::string failures_of(const Words& options) {
    ended_ = run(Words{"run"} + load() + Words{"--out", out()} + options);
    record_ = read_record();
    std::string lines;
    for (const record::FailureRecord& failure : record_.failures) {
      lines += failure.code + ": " + failure.detail + "\n";
    }
    return lines;
  }

  Ended ended_;
  record::RunRecord record_;
};

TEST_F(Judged, ANodeWithoutAStatusPageMustReturnFromItsRestart) {
  describe("hangs");
  const std::string found =
      failures_of({"--fault", "kill-node:2@500ms+200ms", "--patience", "12s"});
  EXPECT_TRUE(found.starts_with("restart_failed: node2 did not respond within 12 s")) << found;
  EXPECT_EQ(ended_.status, 4) << ended_.out << ended_.err;
}

TEST_F(Judged, ANodeWithoutAStatusPageMustReplyToARequest) {
  const Words restart{"--fault", "kill-node:2@500ms+200ms", "--patience", "6s", "--check", "off"};
  for (const bool has_reads : {true, false}) {
    describe("deaf");
    if (!has_reads) {
      const std::string text = read_file(here() / "shared.toml");
      std::ofstream(here() / "shared.toml") << text.substr(0, text.find("read_path"));
    }
    const std::string found = failures_of(restart);
    EXPECT_TRUE(found.starts_with("replica_stuck: node2 made no progress")) << found;
    EXPECT_EQ(ended_.status, 4) << ended_.out << ended_.err;
  }
  describe("slow");
  EXPECT_EQ(failures_of({"--check", "off"}), "");
}

TEST_F(Judged, AHungFollowerFailsARunThatChecksNoWrites) {
  describe("none", kStatusPage);
  Process tool =
      start(Words{"run"} + load() +
            Words{"--out", out(), "--measure", "5s", "--verify", "off", "--patience", "12s"});
  const std::vector<NodeNotice> nodes = nodes_of(tool, 3);
  ASSERT_TRUE(eventually([this] { return !seconds_so_far().empty(); }, kLong)) << tool.err();
  ASSERT_EQ(::kill(std::ranges::find(nodes, 2, &NodeNotice::node)->pid, SIGSTOP), 0);
  const Ended ended = tool.wait(kLong);
  EXPECT_EQ(ended.status, 4) << ended.out << ended.err;
  EXPECT_EQ(read_record().failures.at(0).code, "replica_stuck");
}

TEST_F(Judged, ASlowNodeIsChecked) {
  describe("slow", kStatusPage);
  EXPECT_EQ(failures_of({"--check", "writes"}), "");
  EXPECT_TRUE(has(record_.safety.detail, "are on 3 nodes")) << ended_.out << ended_.err;
}

TEST_F(Judged, ChangedValuesOfAStoreViolateSafety) {
  describe("corrupts");
  EXPECT_EQ(failures_of({"--check", "writes"}), "");
  EXPECT_EQ(record_.safety.status, SafetyStatus::kViolated) << ended_.out << ended_.err;
  EXPECT_EQ(record_.verification.violations.at(0).kind, "corrupted");
  describe("none");
  EXPECT_EQ(failures_of({"--check", "writes"}), "");
  EXPECT_TRUE(has(record_.safety.detail, "read back through 3 nodes as they were sent"))
      << record_.safety.detail;
}

TEST_F(Judged, ACrashAtTheFinalStopIsKept) {
  describe("dirty");
  EXPECT_TRUE(has(failures_of({}), "node_exited: node0 exited with status 2 when it was stopped"));
  EXPECT_EQ(ended_.status, 4);
  EXPECT_EQ(record_.failures.at(0).log, Words{"panic: a lock is still held"});
}

class JudgedChange : public ToolTest {
 protected:
  /// Runs a cluster that never changes its membership.
  record::RunRecord request(const std::string& behaviour, const std::string& fault) {
    std::filesystem::remove_all(out());
    std::ofstream(here() / "fixed.toml") << fmt::format(
        R"(executable = '{}'
protocol = "wire"
ports = {{ client = 9300, raft = 9310 }}
start.command = ["{{executable}}", '{}', "{}", "{{node}}", "{{address.client}}", "{{run_token}}"]
durability.default = "memory"
durability.memory.data_dir = "tmpfs"
join = {{ port = "raft", args = ["{{member}}"], joint = true }}
profiles.uniform.operation = "append"
)",
        cluster::find_program("node").value(),
        std::filesystem::absolute("tests/e2e/members_server.mjs").string(), behaviour);
    ended_ = run({"run", "./fixed.toml", "--port-base", port(), "--out", out(), "--rate", "50",
                  "--warmup", "0", "--measure", "2s", "--check", "off", "--verify", "off",
                  "--fault", fault});
    record::RunRecord record = read_record();
    EXPECT_EQ(record.faults.at(0).action, "requested") << ended_.out << ended_.err;
    EXPECT_FALSE(record.faults.at(0).confirmed);
    return record;
  }

  Ended ended_;
};

TEST_F(JudgedChange, ThatIsAcknowledgedButNeverMadeIsAFailure) {
  for (const char* fault : {"remove-follower@0s", "voters:0+1@0s", "replace-follower@0s"}) {
    const record::RunRecord record = request("ignores", fault);
    ASSERT_EQ(record.failures.size(), 1U) << ended_.out << ended_.err;
    EXPECT_EQ(record.failures[0].code, "change_ignored");
    EXPECT_FALSE(has(ended_.err, "--fault:")) << ended_.err;
    EXPECT_EQ(ended_.status, 4);
  }
}

TEST_F(JudgedChange, WhoseLeaderIsLostIsNeitherConfirmedNorAFailure) {
  EXPECT_TRUE(request("deposed", "remove-follower@0s").failures.empty());
  EXPECT_EQ(ended_.status, 1);
}

using JudgedLibraft = LibraftTest;

TEST_F(JudgedLibraft, ARollingRestartLeavesOutARemovedNode) {
  const Ended ended =
      run(run_libraft({"--rate", "100", "--warmup", "0", "--measure", "5m", "--fault",
                       "remove-follower@0s,recover:1m,rolling-restart@0s,recover:1m"}));
  const record::RunRecord record = read_record();
  EXPECT_EQ(std::ranges::count(record.faults, "started", &record::FaultRecord::action), 2)
      << ended.out << ended.err;
  EXPECT_EQ(std::ranges::count(record.rig.reasons, "fault_missed", &record::FindingRecord::code),
            0);
}

class JudgedDisk : public Judged {
 protected:
  void SetUp() override {
    if (const auto possible = cluster::SyncDelay::check(); !possible) {
      GTEST_SKIP() << possible.error();
    }
  }
};

TEST_F(JudgedDisk, ClientsLeaveANodeThatOnlyReturnsErrors) {
  describe("none");
  EXPECT_EQ(
      failures_of({"--measure", "8s", "--timeout", "2s", "--fault", "fail-sync-node:0@500ms+7s"}),
      "");
  EXPECT_EQ(record_.safety.status, SafetyStatus::kOk) << ended_.out << ended_.err;
  EXPECT_EQ(record_.faults.at(0).outcome, "recovers");
}

TEST_F(JudgedDisk, NoErrorExcusesASegmentationFault) {
  describe("segfaults");
  const std::string found = failures_of({"--fault", "fail-sync-node:0@500ms+1s"});
  EXPECT_TRUE(found.starts_with("node_exited: node0 was killed by SIGSEGV")) << found;
  EXPECT_EQ(ended_.status, 4) << ended_.out << ended_.err;
}

TEST_F(JudgedDisk, TheQuotedLinesAreThoseOfTheProcessThatDied) {
  describe("panics");
  // The load goes to node0, so node1 gets no error. The removal of the fault restarts it.
  const std::string found =
      failures_of({"--measure", "4s", "--fault", "fail-sync-node:1@0s+3500ms"});
  EXPECT_TRUE(has(found, "node1 exited with status 2 before any of its syncs had failed")) << found;
  EXPECT_TRUE(has(read_file(out() / "logs/node1.log"), "the node was restarted"));
  EXPECT_EQ(record_.failures.at(0).log, Words{"panic: the log is corrupt"});
}

}  // namespace
}  // namespace raftperf::e2e
