// SPDX-License-Identifier: Apache-2.0
//
// The faults of disks, against a server whose reaction is known and that does not report a leader.
#include <fmt/format.h>

#include <csignal>
#include <fstream>

#include "host/proc.h"
#include "host/process.h"
#include "host/sync_delay.h"
#include "host/volatile_disk.h"
#include "tests/e2e/fixture.h"

namespace raftperf::e2e {
namespace {

class DiskFaults : public ToolTest {
 protected:
  void SetUp() override {
    if (const auto possible = cluster::SyncDelay::check(); !possible) {
      GTEST_SKIP() << possible.error();
    }
  }

  static bool can_mount() {
    return cluster::output_of({"unshare", "-n", "true"}) ||
           cluster::output_of({"unshare", "-Urn", "true"});
  }

  /// Writes the system definition, and returns the options for a cluster of it.
  Words store(const std::string& behaviour, const std::string& list = "list_path = '/{prefix}'") {
    std::ofstream(here() / "store.toml") << fmt::format(
        R"(executable = '{}'
protocol = "http"
ports.client = 9300
start.command = ["{{executable}}", '{}', "{}", "{{address.client}}", "{{data_dir}}", "{{run_token}}"]
durability.default = "memory"
durability.memory.data_dir = "tmpfs"
leader.find = "none"
[http]
method = "PUT"
path = "/{{prefix}}{{key}}"
{}
)",
        cluster::find_program("node").value(),
        std::filesystem::absolute("tests/e2e/disk_server.mjs").string(), behaviour, list);
    std::filesystem::remove_all(out());
    return {"./store.toml", "--cluster-size", "1", "--port-base", port(), "--out", out()};
  }

  Words run_of(const std::string& behaviour, const std::string& fault) {
    return Words{"run"} + store(behaviour) + Words{"--rate",         "100",    "--warmup",  "0",
                                                   "--max-inflight", "20",     "--measure", "3s",
                                                   "--check",        "writes", "--fault",   fault};
  }

  /// Runs it, and returns the injection.
  record::FaultRecord inject(const std::string& behaviour, const std::string& fault,
                             const std::string& length = "3s") {
    ended_ = run(run_of(behaviour, fault) + Words{"--measure", length});
    record_ = read_record();
    return record_.faults.empty() ? record::FaultRecord() : record_.faults.front();
  }

  void expect_stop_and_return(const std::string& fault) {
    const record::FaultRecord step = inject("correct", fault);
    SCOPED_TRACE(ended_.out + ended_.err);
    EXPECT_TRUE(step.confirmed);
    EXPECT_EQ(step.reaction, record::kStoppedOnDisk);
    EXPECT_TRUE(record_.failures.empty());
    EXPECT_EQ(record_.safety.status, SafetyStatus::kOk);
  }

  void expect_loss() const {
    EXPECT_EQ(ended_.status, 1);
    EXPECT_GT(record_.verification.missing.value_or(0), 0U) << ended_.out << ended_.err;
  }

  void expect_no_effect(const std::string& fault) {
    EXPECT_FALSE(inject("diskless", fault).confirmed);
    EXPECT_EQ(ended_.status, 1);
    EXPECT_TRUE(
        std::ranges::count(record_.rig.reasons, "fault_missed", &record::FindingRecord::code))
        << ended_.out << ended_.err;
  }

  Ended ended_;
  record::RunRecord record_;
};

constexpr const char* kNeedsMounts = "needs root or user namespaces";

TEST_F(DiskFaults, ALostLogFailsARunThatAskedForNoCheck) {
  const Words restart{"--rate",         "52",     "--warmup", "0",
                      "--measure",      "2500ms", "--fault",  "restart-all@1s",
                      "--max-inflight", "20"};
  const Ended listed = run(Words{"run"} + store("diskless") + restart);
  EXPECT_EQ(listed.status, 1);
  EXPECT_TRUE(has(listed.out, "SAFETY VIOLATED")) << listed.out;
  const Ended unlisted = run(Words{"run"} + store("diskless", "") + restart);
  EXPECT_TRUE(has(unlisted.out, "The data of store was not checked")) << unlisted.out;
  EXPECT_TRUE(has(unlisted.out, "http.list_path")) << unlisted.out;
}

TEST_F(DiskFaults, ANodeMayStopOnAFailedSyncButMustStartAgain) {
  expect_stop_and_return("fail-sync-node:0@500ms+1s");
  EXPECT_EQ(inject("careless", "fail-sync-node:0@500ms+1s").reaction, record::kKeptRunning);
}

TEST_F(DiskFaults, ANodeMustNotTrustASyncThatItRetries) {
  expect_stop_and_return("fail-one-sync-node:0@500ms");
  inject("stubborn", "fail-one-sync-node:0@500ms");
  EXPECT_EQ(ended_.status, 4);
  EXPECT_TRUE(has(ended_.out, "retried a failed sync")) << ended_.out << ended_.err;
}

TEST_F(DiskFaults, TheOnlyNodeMustNotRefuseATornWrite) {
  if (const auto possible = cluster::VolatileDisk::check(); !possible) {
    GTEST_SKIP() << possible.error();
  }
  EXPECT_TRUE(has(inject("correct", "power-loss-torn-node:0@500ms").evidence, "unsynced sector"));
  EXPECT_EQ(record_.safety.status, SafetyStatus::kOk) << ended_.out << ended_.err;
  ended_ = run(run_of("strict", "power-loss-torn-node:0@500ms") +
               Words{"--seed", "1", "--patience", "12s"});
  record_ = read_record();
  EXPECT_TRUE(has(ended_.out, "refused to start after a torn write")) << ended_.out << ended_.err;
  EXPECT_TRUE(has(record_.failures.at(0).detail, "the refusals leave no majority"));
  EXPECT_EQ(ended_.status, 4);
}

TEST_F(DiskFaults, APowerLossEmptiesAFileThatWasRenamedWithoutASync) {
  if (const auto possible = cluster::VolatileDisk::check(); !possible) {
    GTEST_SKIP() << possible.error();
  }
  inject("renames", "power-loss-node:0@1s+0s", "2s");
  EXPECT_EQ(record_.failures.at(0).exit_status, 9) << ended_.out << ended_.err;
}

TEST_F(DiskFaults, AProgramCanReachTheDataOfANode) {
  const auto program = here() / "empty-log";
  std::ofstream(program) << "#!/bin/sh\ntest -s \"$RAFTPERF_FAULT_DATA_0/log\" || test $1 = heal\n"
                            "test $? = 0 && : >\"$RAFTPERF_FAULT_DATA_0/log\"\n";
  std::filesystem::permissions(program, std::filesystem::perms::owner_all);
  EXPECT_TRUE(inject("correct", "exec:./empty-log@1s+0s,restart-all@1500ms").confirmed);
  expect_loss();
}

TEST_F(DiskFaults, ANodeThatCannotStartAgainHasFailed) {
  Words command = run_of("fragile", "fail-sync-node:0@500ms+1s");
  const Ended ended = run(command + Words{"--check", "off"});
  EXPECT_EQ(ended.status, 4) << ended.out << ended.err;
  EXPECT_EQ(read_record().failures.at(0).code, "restart_failed");
}

TEST_F(DiskFaults, ANodeMayStopOnAFullDiskButMustNotAcknowledge) {
  if (!can_mount()) {
    GTEST_SKIP() << kNeedsMounts;
  }
  expect_stop_and_return("disk-full-node:0@500ms+1s");
  inject("careless", "disk-full-node:0@200ms+1s");  // Its memory has every write.
  expect_loss();
  expect_no_effect("disk-full-node:0@500ms+1s");
}

TEST_F(DiskFaults, AKillAtASyncLosesOnlyAWriteThatWasAcknowledgedEarly) {
  EXPECT_EQ(inject("correct", "kill-after-sync-node:0@500ms").evidence, "just after a sync");
  EXPECT_EQ(record_.safety.status, SafetyStatus::kOk) << ended_.out << ended_.err;
  EXPECT_EQ(inject("early", "kill-before-sync-node:0@500ms").evidence, "just before a sync");
  expect_loss();
}

TEST_F(DiskFaults, AKillAfterASyncWaitsForASlowOne) {
  ended_ = run(run_of("correct", "kill-after-sync-node:0@500ms") +
               Words{"--rate", "2", "--sync-time", "200ms", "--measure", "4s"});
  record_ = read_record();
  ASSERT_FALSE(record_.faults.empty()) << ended_.out << ended_.err;
  const auto kill =
      std::ranges::find(record_.cluster.events, "fault_kill", &record::EventRecord::code);
  ASSERT_NE(kill, record_.cluster.events.end());
  EXPECT_GE(kill->at_s - record_.faults.front().at_s, 0.2);
}

TEST_F(DiskFaults, WithoutASyncTheyHaveNoEffect) {
  expect_no_effect("fail-sync-node:0@500ms+1s");
  expect_no_effect("kill-before-sync-node:0@0s");
}

TEST_F(DiskFaults, APowerLossTakesTheDataOfFailedSyncs) {
  if (const auto possible = cluster::VolatileDisk::check(); !possible) {
    GTEST_SKIP() << possible.error();
  }
  // The other fault makes the full disk an ext4 image.
  expect_stop_and_return("disk-full-node:0@0s+1s,fail-sync-power-loss@2s+300ms");
  inject("careless", "fail-sync-power-loss@500ms+1s");
  expect_loss();
}

TEST_F(DiskFaults, AnInterruptOrAKillLeavesNothing) {
  if (!can_mount()) {
    GTEST_SKIP() << kNeedsMounts;
  }
  const std::string power = cluster::VolatileDisk::check() ? ",power-loss-node:0@50s+1s" : "";
  for (const int signal : {SIGINT, SIGKILL}) {
    Process tool =
        start(run_of("diskless", "disk-full-node:0@0s" + power) + Words{"--measure", "1m"});
    ASSERT_TRUE(eventually([this] { return !seconds_so_far().empty(); }, kLong)) << tool.err();
    const pid_t node = nodes_of(tool, 1).at(0).pid;
    const std::string arguments = read_file(fmt::format("/proc/{}/cmdline", node));
    const std::size_t from = arguments.find("/dev/shm/");
    const std::string data = arguments.substr(from, arguments.find("/disk", from) - from);
    EXPECT_TRUE(has(read_file(fmt::format("/proc/{}/mounts", node)), data));
    EXPECT_FALSE(has(read_file("/proc/self/mounts"), data));
    tool.send_signal(signal);
    EXPECT_EQ(tool.wait(kLong).status, 128 + signal);
    const auto is_gone = [&] {
      const auto loops = cluster::output_of({"losetup", "--all"});
      return !std::filesystem::exists(data) && !cluster::read_process_stat(node) &&
             !(loops && has(*loops, data));
    };
    EXPECT_TRUE(eventually(is_gone, kLong));
  }
}

TEST_F(DiskFaults, TheNodesOwnFileSystemsShareOneLimit) {
  if (!can_mount()) {
    GTEST_SKIP() << kNeedsMounts;
  }
  Process tool = start(run_of("diskless", "disk-full-node:0@50s") +
                       Words{"--measure", "1m", "--cluster-size", "3"});
  ASSERT_TRUE(eventually([this] { return !seconds_so_far().empty(); }, kLong)) << tool.err();
  std::uintmax_t all = 0;
  for (const NodeNotice& node : nodes_of(tool, 3)) {
    const std::string arguments = read_file(fmt::format("/proc/{}/cmdline", node.pid));
    const std::string data = arguments.c_str() + arguments.find("/dev/shm/");
    all += std::filesystem::space(fmt::format("/proc/{}/root{}", node.pid, data)).capacity;
  }
  tool.send_signal(SIGINT);
  (void)tool.wait(kLong);
  EXPECT_GT(all, 0U);
  EXPECT_LE(all, std::filesystem::space("/dev/shm").capacity + (1U << 20U));
}

TEST_F(DiskFaults, ANewcomerGetsFaultsByNumberAndTheNameOfAMissingKey) {
  const Ended listed =
      run(Words{"chaos"} + store("correct") +
          Words{"--random", "--seed", "1", "--dry-run", "--json", "--cluster-size", "3"});
  for (const char* fault :
       {"kill-node:", "stop-node:", "fail-sync-node:", "check writes", "no leader.status_path"}) {
    EXPECT_TRUE(has(listed.out, fault)) << fault << listed.out << listed.err;
  }
  const Ended refused = run(Words{"run"} + store("correct", "") + Words{"--check", "writes"});
  EXPECT_EQ(refused.status, 2);
  EXPECT_TRUE(has(refused.err, "has no http.list_path")) << refused.err;
}

}  // namespace
}  // namespace raftperf::e2e
