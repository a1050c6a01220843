// SPDX-License-Identifier: Apache-2.0
//
// The cost of an operation, against what strace counts and what the payload must weigh.
#include <sstream>

#include "tests/e2e/server_test_base.h"

namespace raftperf::e2e {
namespace {

class CostTest : public ServerTest {
 protected:
  bool can_trace() { return succeeds("strace -f --seccomp-bpf -e trace=fsync true"); }

  /// The successful calls in the table of `strace -c`, which is written once its program has ended.
  [[nodiscard]] double traced_calls() const {
    std::string table;
    EXPECT_TRUE(
        eventually([&] { return has(table = read_file(here() / "calls"), "total"); }, kLong));
    std::istringstream last(table.substr(table.rfind('\n', table.rfind("total")) + 1));
    double calls = 0;
    double errors = 0;
    last >> calls >> errors;
    return calls - errors;
  }

  static constexpr const char* kStrace = "strace -f --seccomp-bpf -c -U calls,errors,name -o calls";
};

class LibraftCost : public CostTest {
 protected:
  void SetUp() override {
    if (RAFTPERF_HAS_LIBRAFT == 0) {
      GTEST_SKIP() << "libraft is not built";
    }
  }
};

TEST_F(LibraftCost, EntriesPerSyncAgreeWithStrace) {
  if (!can_trace()) {
    GTEST_SKIP() << "needs strace, and the permission to trace";
  }
  // LeakSanitizer does not work under a tracer.
  const Ended ended =
      spawn(fmt::format("ASAN_OPTIONS=detect_leaks=0 RAFTPERF_STATE_DIR='{}' exec {} -e "
                        "trace=io_submit '{}' run libraft --port-base {} --out '{}' --threads 20 "
                        "--warmup 0 --measure 3s --preflight off --set election_timeout=5s",
                        state().string(), kStrace, RAFTPERF_PROGRAM, port(), out().string()))
          .wait(kLong);
  SCOPED_TRACE(ended.out + ended.err);
  const record::RunRecord record = read_record();
  ASSERT_EQ(record.cost.size(), 3U);
  double syncs = 0;
  for (const record::NodeCostRecord& node : record.cost) {
    ASSERT_TRUE(node.entries_per_sync);
    syncs += static_cast<double>(record.books.ok) / node.entries_per_sync.value_or(1);
  }
  const double traced = traced_calls();
  EXPECT_NEAR(syncs, traced, traced / 10);
}

TEST_F(LibraftCost, EachNodeHasItsOwnTrafficOnLoopback) {
  // The window is so long that a pause of 2 s at either end stays within the tolerance.
  const Ended ended =
      run(run_libraft({"--rate", "100", "--profile", "uniform", "--value-size", "10000", "--warmup",
                       "500ms", "--measure", "8s", "--set", "election_timeout=3s", "--verbose"}));
  SCOPED_TRACE(ended.out + ended.err);
  const record::RunRecord record = read_record();
  ASSERT_EQ(record.cost.size(), 3U);
  for (const record::NodeCostRecord& node : record.cost) {
    // The leader receives each value and sends it to two followers.
    const double payload = node.role == "leader" ? 30'000 : 10'000;
    EXPECT_NEAR(node.network_bytes_per_operation.value_or(0), payload, 0.4 * payload);
    EXPECT_GT(node.packets_per_operation, 0);
    EXPECT_GT(node.cpu_us_per_operation, 0);
    EXPECT_GT(node.resident_growth_bytes(), 1e6) << "the log in memory grows by 8 MB";
  }
  EXPECT_TRUE(has(ended.out, "\ncost per op "));
  EXPECT_GT(read_timeline(out() / "nodes.csv").at(0).number("resident_bytes"), 0);
}

class EtcdCost : public CostTest {
 protected:
  void SetUp() override {
    if (!succeeds("command -v etcd; command -v etcdctl")) {
      GTEST_SKIP() << "needs etcd and etcdctl; apt-get install etcd-server etcd-client";
    }
  }

  [[nodiscard]] std::string url(int offset) const { return "http://" + address(offset); }
  [[nodiscard]] std::string etcdctl(int node) const {
    return fmt::format("etcdctl --dial-timeout 20s --command-timeout 20s --endpoints {} ",
                       url(node));
  }

  void start_members(int count, const std::string& wrapper = "") {
    std::string peers;
    for (int i = 0; i < count; ++i) {
      peers += fmt::format("{}m{}={}", i == 0 ? "" : ",", i, url(PortBlock::kPeersOffset + i));
    }
    for (int i = 0; i < count; ++i) {
      started_servers.push_back(spawn(fmt::format(
          "exec {4} etcd --name m{0} --listen-client-urls {1} --advertise-client-urls {1} "
          "--listen-peer-urls {2} --initial-advertise-peer-urls {2} --initial-cluster {3}",
          i, url(i), url(PortBlock::kPeersOffset + i), peers, wrapper)));
    }
    for (int i = 0; i < count; ++i) {
      ASSERT_TRUE(eventually([&] { return succeeds(etcdctl(i) + "put mine 1"); }, kLong));
    }
  }
};

TEST_F(EtcdCost, ASlowDiskOfARunningClusterIsMeasuredAndNamed) {
  if (!can_trace()) {
    GTEST_SKIP() << "needs strace, and the permission to trace";
  }
  // strace's -D makes etcd the process that the test ends. The database file has syncs of its own.
  start_members(1, fmt::format("{} -D -e trace=fdatasync -e inject=fdatasync:delay_enter=20000 -P "
                               "\"$(pwd -P)\"/m0.etcd/member/wal/{:016}-{:016}.wal",
                               kStrace, 0, 0));
  Process tool = start({"run", "etcd", "--nodes", url(0), "--threads", "10", "--warmup", "0",
                        "--measure", "300s", "--preflight", "off", "--verbose", "--out", out()});
  // So many syncs that the few at either end of the window do not matter.
  const auto has_synced_enough = [this] { return sum(seconds_so_far()).ok >= 800; };
  EXPECT_TRUE(eventually([&] { return has_synced_enough() || !tool.running(); }, 2 * kLong));
  tool.send_signal(SIGINT);
  const Ended ended = tool.wait(kLong);
  SCOPED_TRACE(ended.out + ended.err);
  started_servers.front().send_signal(SIGKILL);
  const record::RunRecord record = read_record();
  const record::NodeCostRecord& node = record.cost.at(0);
  EXPECT_GE(node.sync_mean_us, 20'000);
  constexpr double kOtherSyncs = 5;  // The syncs of the election, the first write and the clean-up.
  const double traced = static_cast<double>(record.books.ok) / (traced_calls() - kOtherSyncs);
  EXPECT_NEAR(node.entries_per_sync.value_or(0), traced, traced / 10);
  EXPECT_GT(node.cpu_us_per_operation, 0);
  EXPECT_GT(node.network_bytes_per_operation, 0);
  EXPECT_GT(node.resident_end_bytes, 0U);
  EXPECT_EQ(node.disk_bytes_per_operation, std::nullopt);
  EXPECT_TRUE(has(ended.out, "disk, packets: raftperf did not start the node"));
  EXPECT_TRUE(has(ended.out, "slow disk   every write waits for the disk"));
}

TEST_F(EtcdCost, MaintenanceOfARunningClusterIsNamedWithItsMemberAndTime) {
  start_members(2);
  Process tool = start({"run", "etcd", "--nodes", url(0) + "," + url(1), "--rate", "50", "--warmup",
                        "0", "--measure", "80s", "--send-to", "all", "--out", out()});
  // A row is written once its second is over, and has a memory metric if node1 was scraped then.
  const auto scraped_until_s = [&] {
    std::istringstream lines(read_file(out() / "nodes.csv"));
    double until_s = 0;
    for (std::string line; std::getline(lines, line);) {
      if (line.find(",1,") == line.find(',')) {
        until_s = std::stod(line) + 1;
      }
    }
    return until_s;
  };
  ASSERT_TRUE(eventually([&] { return scraped_until_s() >= 2; }, kLong));
  const double before_s = scraped_until_s();
  shell(etcdctl(1) + "defrag; " + etcdctl(0) + "compact --physical 3");
  const double after_s = scraped_until_s() + 3;
  ASSERT_TRUE(eventually([&] { return scraped_until_s() >= after_s; }, kLong));
  tool.send_signal(SIGINT);
  const Ended ended = tool.wait(kLong);
  SCOPED_TRACE(ended.out + ended.err);
  const record::RunRecord record = read_record();
  EXPECT_EQ(record.cost.at(0).defragmentations, 0U);
  EXPECT_EQ(record.cost.at(1).defragmentations, 1U);
  EXPECT_EQ(record.cost.at(0).compactions, 1U);
  const auto& events = record.cluster.events;
  const auto event = std::ranges::find(events, "defragmentation", &record::EventRecord::code);
  ASSERT_NE(event, events.end());
  EXPECT_EQ(event->node, 1);
  EXPECT_GT(event->length_s, 0);
  EXPECT_GE(event->at_s + event->length_s.value_or(0), before_s - 1);
  EXPECT_LE(event->at_s, after_s);
  EXPECT_TRUE(has(ended.out, "node1: defragmentation of "));
  std::uint64_t answered_ok = 0;
  for (const record::NodeCostRecord& node : record.cost) {
    answered_ok += node.response.value_or(record::MemberLatencyRecord{}).count;
  }
  EXPECT_EQ(answered_ok, record.books.ok);
  EXPECT_TRUE(has(ended.out, "\nby member   node0: "));
}

}  // namespace
}  // namespace raftperf::e2e
