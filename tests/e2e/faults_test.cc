// SPDX-License-Identifier: Apache-2.0
#include <fmt/format.h>

#include <algorithm>
#include <csignal>
#include <fstream>

#include "tests/e2e/fixture.h"
#include "tests/e2e/namespaces.h"

namespace raftperf::e2e {
namespace {

const Words kLoad{"--rate", "200", "--warmup", "0", "--timeout", "2s"};

class EmulatedNetwork : public LibraftTest {
 protected:
  void SetUp() override {
    LibraftTest::SetUp();
    if (!can_emulate_network()) {
      GTEST_SKIP() << kNeedsNamespaces;
    }
  }
};
using Faults = LibraftTest;

TEST_F(Faults, AwaitTheirEventsAndHitTheNodeOfTheEvent) {
  const Ended ended = run(
      run_libraft(kLoad + Words{"--measure", "5m", "--fault",
                                "kill-follower@0s+300ms,stop-follower@restart+100ms,recover:1m,"
                                "kill-leader@0s+300ms,stop-leader@new-leader+100ms,recover:1m"}));
  std::vector<record::FaultRecord> injections = read_record().faults;
  std::erase_if(injections, [](const record::FaultRecord& step) { return step.healing; });
  ASSERT_EQ(injections.size(), 4U) << ended.out << ended.err;
  EXPECT_EQ(injections[1].nodes, injections[0].nodes);
  EXPECT_GE(injections[1].at_s, injections[0].at_s + 0.3);
  EXPECT_EQ(injections[3].fault, "stop-leader@new-leader+100ms");
}

TEST_F(EmulatedNetwork, AWriteTakesTheRoundTripToTheNearestMajority) {
  const Ended ended = run(run_libraft(kLoad + Words{"--measure", "1s", "--rtt", "100ms,0-1:20ms"}));
  const auto record = read_record();
  ASSERT_TRUE(record.network) << ended.err;
  ASSERT_EQ(record.network->links.size(), 3U);
  for (const auto& link : record.network->links) {
    EXPECT_EQ(link.requested_rtt_us, link.to == 1 ? 20'000 : 100'000);
    EXPECT_GE(link.measured_rtt_us, link.requested_rtt_us - 10);
  }
  // Twice the request would be the delay applied in full to each direction.
  EXPECT_LT(record.network->links.back().measured_rtt_us, 200'000);
  EXPECT_GE(record.service.at(load::kP50), 20 * kMillisecond);
  ASSERT_EQ(record.network->relay.has_value(), record.network->mechanism == "relay");
  if (const auto& relay = record.network->relay) {
    EXPECT_GT(relay->packets, 0U);
    EXPECT_GT(relay->cpu_s, 0);
  }
}

TEST_F(EmulatedNetwork, ConfirmsEachFaultOfASchedule) {
  const Ended ended =
      run(run_libraft(kLoad + Words{"--measure", "5s", "--fault",
                                    "cut-link@0+1s,slow-link:30ms@2s+1s,loss-leader:30%@4s+1h"}));
  const auto record = read_record();
  EXPECT_EQ(std::ranges::count(record.faults, false, &record::FaultRecord::healing), 3)
      << ended.err;
  for (const auto& step : record.faults) {
    EXPECT_TRUE(step.confirmed) << step.fault << ": " << step.evidence;
    EXPECT_EQ(step.catch_up_s.has_value(), step.healing) << step.fault;
  }
  EXPECT_EQ(record.verification.missing, 0U) << record.verification.detail;
}

TEST_F(EmulatedNetwork, EndsWithAKilledTool) {
  const auto host_links = [] { return entries_of("/sys/class/net"); };
  const auto before = host_links();
  Process tool =
      start(run_libraft(kLoad + Words{"--measure", "60s", "--fault", "isolate-follower@0"}));
  const auto nodes = nodes_of(tool, 3);
  const auto network_of = [](pid_t pid) {
    std::error_code gone;
    return std::filesystem::read_symlink(fmt::format("/proc/{}/ns/net", pid), gone);
  };
  const auto network = network_of(nodes.at(1).pid);
  EXPECT_NE(network, network_of(::getpid()));
  pid_t filter = -1;
  ASSERT_TRUE(eventually(
      [&] {
        for (const pid_t pid : processes_with("delete table")) {
          filter = network_of(pid) == network ? pid : filter;
        }
        return filter > 0;
      },
      60s));
  EXPECT_EQ(host_links(), before);
  tool.send_signal(SIGKILL);
  EXPECT_TRUE(eventually(
      [&] { return !is_alive(filter) && std::ranges::none_of(nodes, is_alive, &NodeNotice::pid); },
      60s));
}

// From inside a user namespace, the tool sees less of the processes outside.
TEST_F(EmulatedNetwork, LeavesAPersistentClusterAlone) {
  ASSERT_EQ(run({"cluster", "start", "libraft", "--port-base", port(), "--limit", "3m"}).status, 0);
  const Ended ended = run(run_libraft(kLoad + Words{"--measure", "1s", "--rtt", "0"}));
  EXPECT_NE(ended.err.find("raftperf cluster stop libraft"), std::string::npos) << ended.err;
  EXPECT_EQ(run({"cluster", "stop", "libraft"}).status, 0);
}

TEST_F(Faults, ASlowDiskDelaysWrites) {
  const Ended ended = run(run_libraft(kLoad + Words{"--measure", "3s", "--durability", "fsync",
                                                    "--fault", "slow-disk-all:50ms@0"}));
  const auto record = read_record();
  ASSERT_EQ(record.faults.size(), 1U) << ended.err;
  EXPECT_TRUE(record.faults[0].confirmed) << record.faults[0].evidence;
  EXPECT_GE(record.service.at(load::kP50), 50 * kMillisecond);
}

TEST_F(Faults, ARestartOfAllNodesLosesNothing) {
  const Ended ended =
      run(run_libraft(kLoad + Words{"--measure", "4s", "--fault", "restart-all@1s+1s"}));
  const auto record = read_record();
  ASSERT_EQ(record.faults.size(), 2U) << ended.err;
  EXPECT_EQ(record.faults[0].nodes, (std::vector{0, 1, 2}));
  EXPECT_GE(record.faults[0].outage_s, 1);
  EXPECT_TRUE(record.faults[1].catch_up_s);
  EXPECT_EQ(record.verification.missing, 0U) << record.verification.detail;
}

TEST_F(Faults, AreUndoneOnAPersistentClusterIfTheToolIsKilled) {
  ASSERT_EQ(run({"cluster", "start", "libraft", "--port-base", port(), "--limit", "3m"}).status, 0);
  const auto running = [this] {
    return std::ranges::count_if(servers(), [](pid_t pid) {
      const auto stat = cluster::read_process_stat(pid);
      return stat && stat->state != 'T';
    });
  };
  Process tool = start(Words{"cluster", "client", "libraft", "--measure", "100s", "--fault",
                             "stop-follower@0+1h,kill-follower@0+1h"} +
                       kLoad);
  EXPECT_TRUE(eventually([&] { return running() == 1; }, 60s)) << tool.err();
  tool.send_signal(SIGKILL);
  EXPECT_TRUE(eventually([&] { return running() == 3; }, 60s));
  EXPECT_EQ(run({"cluster", "client", "libraft", "--fault", "cut-link@1s"}).status, 2);
  EXPECT_EQ(run({"cluster", "stop", "libraft"}).status, 0);
}

TEST_F(Faults, ThatRestartAreRefusedIfTheLogIsForgotten) {
  std::string description = read_file("systems/libraft/system.toml");
  description.insert(description.find('\n', description.find("[durability.memory]")),
                     "\nforgets_log = true");
  std::filesystem::create_directories(here() / "systems/libraft");
  std::ofstream(here() / "systems/libraft/system.toml") << description;
  for (const char* fault : {"kill-leader@1s+1s", "restart-all@1s", "power-loss@1s"}) {
    const Ended ended = run(run_libraft({"--durability", "memory", "--fault", fault}),
                            {.environment = {{"RAFTPERF_ROOT", here()}}});
    EXPECT_EQ(ended.status, 2);
    EXPECT_NE(ended.err.find("cannot restart safely; use --durability fsync"), std::string::npos)
        << ended.err;
  }
}

}  // namespace
}  // namespace raftperf::e2e
