// SPDX-License-Identifier: Apache-2.0
//
// The tool, three nodes and the driver as a user has them. Nothing here depends on speed.
#include <csignal>
#include <nlohmann/json.hpp>

#include "drivers/status_probe.h"
#include "host/proc.h"
#include "tests/e2e/fixture.h"

namespace raftperf::e2e {
namespace {

constexpr int kNodes = 3;
constexpr int kStatusOffset = 50;  // system.toml: status - client

class Aeron : public ToolTest {
 protected:
  [[nodiscard]] Words run_aeron(const Words& more) const {
    return Words{"run", "aeron", "--port-base", port(), "--out", out()} + more;
  }

  /// The node that leads, by its own word; -1 if none does within 10 s.
  [[nodiscard]] int leader() const {
    int leads = -1;
    (void)eventually(
        [&] {
          for (int node = 0; node < kNodes && leads < 0; ++node) {
            const int number = ports().base() + kStatusOffset + node;
            const auto probes = cluster::make_probes(
                "aeron", {{.host = "127.0.0.1", .port = static_cast<std::uint16_t>(number)}});
            const auto status = probes->front()->status(500ms);
            leads = status && status->role == cluster::NodeStatus::Role::kLeader ? node : -1;
          }
          return leads >= 0;
        },
        10s);
    return leads;
  }

  /// No media driver's buffers are left behind by a process that has ended. Those of another test
  /// that is just ending may still be there for a moment.
  static void expect_no_memory_left() {
    EXPECT_TRUE(eventually(
        [] {
          std::error_code code;
          for (const auto& entry : std::filesystem::directory_iterator("/dev/shm", code)) {
            const auto owner = cluster::find_owner(read_file(entry.path() / "owner"));
            if (owner && !cluster::is_alive(*owner)) {
              return false;
            }
          }
          return true;
        },
        10s));
  }
};

void expect_nothing_lost(const record::RunRecord& record) {
  expect_books_close(record);
  EXPECT_GT(record.books.ok, 0U);
  EXPECT_EQ(record.books.unknown_total(), 0U);
  EXPECT_EQ(record.client.protocol_errors, 0U);
  EXPECT_EQ(record.verification.status, VerificationStatus::kPassed) << record.verification.detail;
  EXPECT_EQ(record.verification.applied, record.verification.acknowledged);
}

std::string setting(const record::RunRecord& record, const char* path) {
  return record.environment->value(record::Json::json_pointer(std::string("/settings") + path),
                                   std::string());
}

/// On a starved machine a living leader is silent for a second, and answers take as long.
const Words kPatient{"--timeout", "30s", "--set", "heartbeat_timeout=9s"};

TEST_F(Aeron, OpenLoopLosesNothingAndSaysWhatWasSpinning) {
  const Ended ended =
      run(run_aeron({"--mode", "open", "--rate", "500", "--warmup", "1s", "--measure", "2s"}) +
          kPatient);
  SCOPED_TRACE(ended.out + ended.err);
  const auto record = read_record();
  expect_nothing_lost(record);
  EXPECT_EQ(record.books.scheduled, 1000U);
  EXPECT_EQ(record.request_bytes, 128U);
  EXPECT_EQ(setting(record, "/cluster/idle"), "backoff");
  EXPECT_EQ(setting(record, "/cluster/threading"), "shared");
  EXPECT_EQ(setting(record, "/driver/media_driver"), "worker");
  const auto runtime = record.environment->value("client_runtime", record::Json::object());
  EXPECT_TRUE(runtime.contains("gc_ms") && runtime.contains("safepoint_ms")) << runtime.dump();
  EXPECT_TRUE(record.floor.service_p50_ns.has_value());
  expect_no_memory_left();
}

TEST_F(Aeron, ClosedLoopOnDiskLosesNothing) {
  const Ended ended = run(run_aeron({"--threads", "10", "--warmup", "500ms", "--measure", "1s",
                                     "--workers", "2", "--durability", "page-cache"}) +
                          kPatient);
  SCOPED_TRACE(ended.out + ended.err);
  expect_nothing_lost(read_record());
  expect_no_memory_left();
}

TEST_F(Aeron, LeaderThatIsKilledIsReplaced) {
  Process tool = start(run_aeron({"--mode", "open", "--rate", "300", "--warmup", "500ms",
                                  "--measure", "200s", "--timeout", "3s"}));
  const auto nodes = nodes_of(tool, kNodes);
  ASSERT_TRUE(tool.says(" s at qps=", 60s)) << tool.err();
  const int killed = leader();
  ASSERT_GE(killed, 0);
  ASSERT_EQ(::kill(nodes[static_cast<std::size_t>(killed)].pid, SIGKILL), 0);
  const Ended ended = expect_takeover(tool, killed, 300);
  // The official client waits for its new connection inside of a poll: up to five seconds where
  // nobody runs the media driver meanwhile.
  EXPECT_LT(read_record().turn_gap.max.value_or(0), 4500 * kMillisecond) << ended.out;
}

TEST_F(Aeron, TheClientWaitsForAPausedLeaderAsLongAsTheClusterDoes) {
  const Ended ended = run(run_aeron({"--rate", "100", "--warmup", "0", "--measure", "8s", "--fault",
                                     "stop-leader@500ms+2500ms"}) +
                          kPatient);
  SCOPED_TRACE(ended.out + ended.err);
  const auto record = read_record();
  EXPECT_EQ(record.cluster.leader_changes, 0U);
  // A client that gives up loses its requests, and waits 18 s for another leader.
  expect_nothing_lost(record);
  EXPECT_GT(record.faults.at(0).outage_s, 2);
  EXPECT_FALSE(record.faults.at(0).outage_open);
}

TEST_F(Aeron, StoreKeepsEveryPutThroughSnapshotsAndARestart) {
  // The values are larger than the default term buffer and the client's smallest one allow.
  const Ended ended = run(run_aeron(
      Words{"--profile", "kv", "--value-size", "600KiB", "--keys", "8", "--state-size", "1MiB"} +
      Words{"--reads", "30%", "--rate", "20", "--warmup", "0", "--measure", "6s"} +
      Words{"--fault", "kill-follower@2s+1s", "--timeout", "30s", "--set",
            "term_buffer=8MiB,snapshot_threshold=20,heartbeat_timeout=9s"}));
  SCOPED_TRACE(ended.out + ended.err);
  const auto record = read_record();
  expect_nothing_lost(record);
  EXPECT_EQ(record.safety.status, SafetyStatus::kOk);
  EXPECT_EQ(record.verification.equal_checksums, 3U);
  EXPECT_GT(record.verification.checked_writes, 0U);
}

TEST_F(Aeron, StoreIsLinearizableWhileANodeAppliesSlowly) {
  const Ended ended =
      run(run_aeron({"--profile", "kv", "--check", "linearizable", "--rate", "100", "--warmup", "0",
                     "--measure", "4s", "--fault", "slow-apply-leader:2ms@1s+2s"}) +
          kPatient);
  SCOPED_TRACE(ended.out + ended.err);
  const auto record = read_record();
  EXPECT_EQ(record.client.protocol_errors, 0U);
  EXPECT_EQ(record.safety.status, SafetyStatus::kOk);
  EXPECT_EQ(record.faults.size(), 2U) << "the delay was set and removed";
}

TEST_F(Aeron, MistakesAreOneLine) {
  const Ended size = run(run_aeron({"--value-size", "4"}));
  EXPECT_NE(size.err.find("--value-size 4"), std::string::npos) << size.err;
  const Ended idle = run(run_aeron({"--set", "idle=spinn"}));
  EXPECT_EQ(idle.status, 2);
  EXPECT_NE(idle.err.find("idle: 'spinn': one of backoff, spin"), std::string::npos) << idle.err;
}

}  // namespace
}  // namespace raftperf::e2e
