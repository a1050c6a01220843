// SPDX-License-Identifier: Apache-2.0
//
// Stalls whose cause is known, because the test brings it about. A busy machine adds stalls of its
// own, so each test looks only at those that it caused.
#include <fmt/format.h>
#include <httplib.h>

#include <algorithm>
#include <csignal>
#include <thread>

#include "observe/log_events.h"
#include "tests/e2e/quota_group.h"
#include "tests/e2e/server_test_base.h"

namespace raftperf::e2e {
namespace {

using WallClock = std::chrono::system_clock;

class CausedStalls : public ServerTest {
 protected:
  /// Returns a second into the load.
  Process begin(const std::string& system, const Words& options, const Extras& extras = {}) {
    Process tool = start(
        Words{"run", system, "--port-base", port(), "--out", out(), "--timeout", "20s"} + options,
        extras);
    EXPECT_TRUE(tool.says(" s at qps=", 120s)) << tool.err();
    return tool;
  }

  /// The seconds that the run has recorded so far.
  [[nodiscard]] std::ptrdiff_t recorded_s() const {
    return std::ranges::count(read_file(out() / "timeline.csv"), '\n') - 1;
  }

  /// Ends a run with a long window, once it has recorded this many more seconds.
  void finish_after(Process& tool, std::ptrdiff_t seconds) {
    const std::ptrdiff_t goal = recorded_s() + seconds;
    EXPECT_TRUE(eventually([&] { return recorded_s() >= goal || !tool.running(); }, kLong));
    tool.send_signal(SIGINT);
    finish(tool);
  }

  void finish(Process& tool) {
    const Ended ended = tool.wait(2 * kLong);
    said = ended.out + ended.err;
    result = read_record();
    stalls = result.stalls.value_or(record::StallsRecord{});
  }

  [[nodiscard]] record::CauseRecord of_cause(const std::string& cause) const {
    const auto found = std::ranges::find(stalls.causes, cause, &record::CauseRecord::cause);
    EXPECT_TRUE(found != stalls.causes.end()) << "no stall by " << cause << '\n' << said;
    return found == stalls.causes.end() ? record::CauseRecord{} : *found;
  }

  template <typename Predicate>
  [[nodiscard]] record::StallRecord longest(Predicate counts) const {
    record::StallRecord found;
    for (const record::StallRecord& stall : stalls.list) {
      if (stall.length_ms > found.length_ms && counts(stall)) {
        found = stall;
      }
    }
    return found;
  }

  /// The stall that was in progress at that time.
  [[nodiscard]] record::StallRecord stall_at(WallClock::time_point time) const {
    const auto start = observe::time_in(result.window.start_utc, time.time_since_epoch());
    const double at_s =
        std::chrono::duration<double>(time.time_since_epoch() - start.value_or(0s)).count();
    return longest([at_s](const record::StallRecord& stall) {
      return stall.at_s <= at_s && at_s <= stall.at_s + stall.length_ms / 1000;
    });
  }

  /// Returns a time in the middle of the stop.
  static WallClock::time_point stop_for(pid_t pid, std::chrono::milliseconds length) {
    EXPECT_TRUE(pid > 0 && ::kill(pid, SIGSTOP) == 0);
    std::this_thread::sleep_for(length / 2);
    const auto middle = WallClock::now();
    std::this_thread::sleep_for(length / 2);
    EXPECT_TRUE(pid > 0 && ::kill(pid, SIGCONT) == 0);
    return middle;
  }

  std::string said;
  record::RunRecord result;
  record::StallsRecord stalls;
};

class StallCause : public CausedStalls {
 protected:
  void SetUp() override {
    if (RAFTPERF_HAS_LIBRAFT == 0) {
      GTEST_SKIP() << "libraft is not built";
    }
  }

  /// A stall is measured against p50, so most operations must come after it.
  static constexpr int kCalmS = 6;
  const Words patient{"--rate", "500", "--warmup", "0", "--set", "election_timeout=3s"};
};

TEST_F(StallCause, IsASnapshotWithThePeriodOfItsThreshold) {
  // So many snapshots that the period still shows if the machine's own stalls hide several.
  Process tool = begin("libraft", {"--rate", "1000", "--warmup", "0.5s", "--measure", "20s",
                                   "--set", "snapshot_threshold=1000"});
  finish(tool);
  const record::CauseRecord snapshots = of_cause("snapshot");
  EXPECT_NEAR(snapshots.period_s.value_or(0), 1, 0.05) << said;
  EXPECT_NEAR(snapshots.period_operations.value_or(0), 1000, 50) << said;
  EXPECT_TRUE(snapshots.detail.ends_with("at a snapshot")) << snapshots.detail;
}

TEST_F(StallCause, IsALeaderThatASignalStopped) {
  Process tool = begin("libraft", patient + Words{"--measure", "300s"});
  const auto stopped = stop_for(nodes_of(tool, 3).front().pid, 900ms);
  finish_after(tool, kCalmS);
  EXPECT_EQ(stall_at(stopped).cause, "stopped") << said;
  EXPECT_GE(stall_at(stopped).length_ms, 800);
  EXPECT_EQ(of_cause("stopped").detail, "node0 (leader), stopped by a signal");
  EXPECT_NE(said.find("node0 (leader), stopped by a signal"), std::string::npos) << said;
}

TEST_F(StallCause, IsAPausedClientAndNotTheCluster) {
  Process tool = begin("libraft", patient + Words{"--measure", "300s"});
  const auto stopped = stop_for(tool.pid(), 900ms);
  finish_after(tool, kCalmS);
  EXPECT_EQ(stall_at(stopped).cause, "client") << said;
  EXPECT_GE(stall_at(stopped).length_ms, 800);
}

TEST_F(StallCause, IsASlowDisk) {
  Process tool = begin("libraft", patient + Words{"--measure", "8s", "--durability", "fsync",
                                                  "--fault", "slow-disk-all:700ms@2s+2s"});
  finish(tool);
  // Not the median, which the real disk's short stalls can set.
  const auto is_sync = [](const record::StallRecord& stall) { return stall.cause == "disk_sync"; };
  EXPECT_GE(longest(is_sync).length_ms, 350) << said;
}

TEST_F(StallCause, IsAHogOnTheLeadersCore) {
  // On a busy machine the leader stays slow. In a closed loop its few operations do not set p50.
  Process tool = begin("libraft", {"--threads", "1", "--warmup", "0", "--measure", "300s", "--set",
                                   "election_timeout=3s"});
  const pid_t leader = nodes_of(tool, 3).front().pid;
  ASSERT_GT(leader, 0);
  // A thread's wait is judged against its baseline: a sample each second, unless a stall spoils it.
  ASSERT_TRUE(eventually([&] { return recorded_s() >= 5; }, kLong));
  // The leader gets the lowest priority, also where the kernel groups processes by session.
  shell(fmt::format(R"sh(core=$(taskset -cp {0} | sed 's/.*[^0-9]//')
taskset -acp "$core" {0}
renice -n 19 -p {0}
echo 19 >/proc/{0}/autogroup || true
for hog in 1 2 3; do timeout 2 taskset -c "$core" sh -c 'while :; do :; done' & done
wait)sh",
                    leader));
  finish_after(tool, 1);
  const record::CauseRecord waits = of_cause("cpu_wait");
  EXPECT_TRUE(waits.detail.ends_with("main thread waiting for a CPU")) << waits.detail;
  const auto is_of_nodes = [](const record::StallRecord& stall) {
    return stall.cause != "client" && stall.cause != "steal" && stall.cause != "machine";
  };
  EXPECT_EQ(longest(is_of_nodes).cause, "cpu_wait") << said;
}

class MachinePause : public StallCause {
 protected:
  /// Stops them all for 300 ms of each second. Returns a time in the last stop.
  static WallClock::time_point freeze_periodically(const std::vector<pid_t>& pids) {
    const auto signal_all = [&pids](int number) {
      for (const pid_t pid : pids) {
        EXPECT_TRUE(pid > 1 && ::kill(pid, number) == 0);
      }
    };
    WallClock::time_point middle;
    for (int i = 0; i < 3; ++i) {
      signal_all(SIGSTOP);
      middle = WallClock::now() + 150ms;
      std::this_thread::sleep_for(300ms);
      signal_all(SIGCONT);
      std::this_thread::sleep_for(700ms);
    }
    return middle;
  }

  static std::vector<pid_t> node_pids(const Process& tool) {
    std::vector<pid_t> pids;
    for (const NodeNotice& node : nodes_of(tool, 3)) {
      pids.push_back(node.pid);
    }
    return pids;
  }

  [[nodiscard]] bool blames(const std::string& code) const {
    return std::ranges::count(result.rig.reasons, code, &record::FindingRecord::code) > 0;
  }
  /// Whether the output has these words, whatever the width at which it was wrapped.
  [[nodiscard]] bool says(const std::string& words) const {
    std::string text = said;
    std::ranges::replace(text, '\n', ' ');
    return has(text, words);
  }
};

TEST_F(MachinePause, OfClientAndNodesTogetherIsNotValid) {
  Process tool = begin("libraft", patient + Words{"--measure", "300s"});
  std::vector<pid_t> all{tool.pid()};
  for (const pid_t node : node_pids(tool)) {
    all.push_back(node);
    all.push_back(std::stoi(shell(fmt::format("awk '/^PPid/{{print $2}}' /proc/{}/status", node))));
  }
  const auto frozen = freeze_periodically(all);
  finish_after(tool, 2);
  EXPECT_EQ(stall_at(frozen).cause, "machine") << said;
  EXPECT_NE(result.rig.status, RigStatus::kValid);
  EXPECT_TRUE(blames("machine_pauses") && !blames("client_paused")) << said;
  EXPECT_TRUE(says(", because the machine stopped ")) << said;
  ASSERT_EQ(result.pauses.size(), 1U);
  EXPECT_GE(result.pauses[0].paused_ms, 700);
}

TEST_F(MachinePause, IsNoneIfOnlyTheServersStop) {
  Process tool = begin("libraft", patient + Words{"--measure", "300s"});
  const auto frozen = freeze_periodically(node_pids(tool));
  finish_after(tool, 2);
  EXPECT_EQ(stall_at(frozen).cause, "stopped") << said;
  EXPECT_TRUE(says("all nodes, stopped by a signal")) << said;
  ASSERT_EQ(result.pauses.size(), 1U);
  // This machine may have had pauses of its own; a fifth of a stop would matter.
  EXPECT_TRUE(!blames("machine_pauses") || result.pauses[0].paused_ms >= 50) << said;
}

TEST_F(MachinePause, IsNoneIfOnlyTheClientOfARunningClusterStops) {
  const auto stub = start_stub({});
  Process tool = start(run_against(to_string(stub.endpoint()),
                                   {"--rate", "500", "--warmup", "0", "--measure", "300s"}));
  ASSERT_TRUE(tool.says(" s at qps=", 120s)) << tool.err();
  const auto frozen = freeze_periodically({tool.pid()});
  finish_after(tool, 2);
  EXPECT_EQ(stall_at(frozen).cause, "client") << said;
  EXPECT_EQ(result.pauses.at(0).machine, "client");
}

TEST_F(MachinePause, UnderACpuQuotaIsNotValid) {
  const QuotaGroup group;
  if (!group.exists()) {
    GTEST_SKIP() << QuotaGroup::kNeeds;
  }
  Process tool = begin(
      "libraft",
      {"--threads", "50", "--warmup", "0", "--measure", "300s", "--set", "election_timeout=3s"},
      {.shell = group.enter()});
  group.limit_to(10ms);  // Less than it gets on a busy machine.
  const std::ptrdiff_t goal = recorded_s() + 4;
  EXPECT_TRUE(eventually([&] { return recorded_s() >= goal; }, kLong));
  tool.send_signal(SIGINT);
  finish(tool);
  EXPECT_NE(result.rig.status, RigStatus::kValid);
  EXPECT_TRUE(blames("quota_pauses")) << said;
  EXPECT_TRUE(says(", because the machine stopped ") && says("at its CPU quota of 0.10 cores"))
      << said;
}

using StallPeriod = CausedStalls;

TEST_F(StallPeriod, IsFoundOnAClusterThatCannotBeSampled) {
  // Longer than the pauses of a busy machine. A closed loop leaves no backlog that raises p50.
  const auto stub = start_stub({"--pause", "800ms:250ms", "--delay", "2ms"});
  Process tool = start(run_against(to_string(stub.endpoint()),
                                   {"--threads", "1", "--warmup", "0", "--measure", "10s"}));
  finish(tool);
  const record::CauseRecord pauses = of_cause("unexplained");
  EXPECT_NEAR(pauses.period_s.value_or(0), 0.8, 0.04) << said;
  EXPECT_EQ(pauses.detail, "unexplained: the nodes' threads were not sampled");
}

class ZookeeperStall : public CausedStalls {
 protected:
  /// The garbage collections of all nodes so far, from the logs in their supervisors' directories.
  [[nodiscard]] std::size_t collections() const {
    std::size_t count = 0;
    std::error_code gone;
    for (const auto& job : std::filesystem::directory_iterator(state() / "jobs", gone)) {
      const std::string log = read_file(job.path() / "log");
      for (std::size_t at = 0; (at = log.find(") Pause ", at)) != std::string::npos; ++at) {
        ++count;
      }
    }
    return count;
  }
};

TEST_F(ZookeeperStall, IsACollectionInASmallHeap) {
  if (!std::filesystem::exists(std::filesystem::path(RAFTPERF_PROGRAM).parent_path() /
                               "raftperf-zookeeper-server")) {
    GTEST_SKIP() << "zookeeper is not built; make build SYSTEMS=zookeeper";
  }
  // The heap fills every few hundred operations. Verifying it makes each collection longer than the
  // stalls of a busy machine, and without the optimising compiler the server warms up sooner. An
  // open loop would overload a starved JVM, and no stall stands out from the latency of a backlog.
  Process tool =
      begin("zookeeper",
            {"--durability", "memory", "--threads", "1", "--keys", "10", "--value-size", "2000",
             "--warmup", "2s", "--measure", "300s", "--set",
             "heap=32MiB,sync_limit=100,leader_connect_delay=1000"},
            {.environment = {
                 {"JAVA_TOOL_OPTIONS",
                  "-XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Xmn10m -XX:+UnlockDiagnosticVMOptions "
                  "-XX:+VerifyBeforeGC -XX:+VerifyAfterGC"}}});
  const std::size_t goal = collections() + 15;  // About five on each node.
  EXPECT_TRUE(eventually([&] { return collections() >= goal || !tool.running(); }, 2 * kLong));
  finish_after(tool, 2);
  EXPECT_TRUE(of_cause("garbage_collection").detail.ends_with("in a garbage collection pause"));
}

class EtcdStall : public CausedStalls {
 protected:
  void TearDown() override { run({"cluster", "stop", "etcd"}); }
};

TEST_F(EtcdStall, IsACompaction) {
  if (!succeeds("command -v etcd")) {
    GTEST_SKIP() << "there is no etcd in PATH; apt-get install etcd-server";
  }
  // One batch for all revisions makes the stall longer than those of a busy machine.
  const Ended started =
      run({"cluster", "start", "etcd", "--port-base", port(), "--durability", "memory", "--set",
           "history_retention=0,election_timeout=2000"},
          {.environment = {{"ETCD_EXPERIMENTAL_COMPACTION_BATCH_LIMIT", "1000000"},  // 3.4
                           {"ETCD_COMPACTION_BATCH_LIMIT", "1000000"}}});
  ASSERT_EQ(started.status, 0) << started.err;
  httplib::Client etcd("127.0.0.1", ports().base());
  etcd.set_read_timeout(kLong);
  const auto ask = [&etcd](const std::string& path, const nlohmann::json& request) {
    const auto reply = etcd.Post("/v3/kv/" + path, request.dump(), "application/json");
    EXPECT_TRUE(reply && reply->status == 200) << path;
    return reply ? nlohmann::json::parse(reply->body) : nlohmann::json();
  };
  nlohmann::json puts;
  for (int key = 1000; key < 1128; ++key) {  // Four digits are valid Base64.
    puts["success"].push_back({{"requestPut", {{"key", std::to_string(key)}, {"value", "AAAA"}}}});
  }
  std::array<nlohmann::json, 2> revisions;  // One compaction alone is no evidence.
  for (nlohmann::json& revision : revisions) {
    for (int i = 0; i < 600; ++i) {
      revision = ask("txn", puts)["header"]["revision"];
    }
  }
  // A closed loop leaves no backlog, whose latency would hide the stall.
  Process tool = start({"cluster", "client", "etcd", "--out", out(), "--threads", "1", "--warmup",
                        "0", "--measure", "300s", "--timeout", "20s", "--verify", "off"});
  ASSERT_TRUE(tool.says(" s at qps=", 120s)) << tool.err();
  for (const nlohmann::json& revision : revisions) {
    ask("compaction", {{"revision", revision}, {"physical", true}});  // Returns when it is done.
    const std::ptrdiff_t done_s = recorded_s();
    ASSERT_TRUE(eventually([&] { return recorded_s() > done_s; }, kLong));
  }
  // An event is evidence only if it is rare, so most of the window must be without it.
  finish_after(tool, 6 + 2 * recorded_s());
  EXPECT_TRUE(of_cause("compaction").detail.ends_with("during a compaction"));
}

}  // namespace
}  // namespace raftperf::e2e
