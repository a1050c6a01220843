// SPDX-License-Identifier: Apache-2.0
#include "tests/fleet/fixture.h"

namespace raftperf::e2e {
namespace {

using FleetFaults = FleetTest;

TEST_F(FleetFaults, PartitionsAndLossTakeEffectAndLeaveNoRules) {
  if (!cluster::find_program("sudo") || !cluster::find_program("nft")) {
    GTEST_SKIP() << "needs sudo and nft";
  }
  up_with_libraft();
  const Words client{"client", "libraft", "--rate", "200", "--warmup", "0", "--timeout", "2s"};
  const Ended ended = fleet(client + Words{"--out", out(), "--measure", "4s", "--fault",
                                           "loss-follower:30%@0+1s,isolate-leader@2s+1s"});
  const auto record = read_record();
  ASSERT_GE(record.faults.size(), 3U) << ended.err;
  for (const auto& step : record.faults) {
    EXPECT_TRUE(step.confirmed) << step.fault << ": " << step.evidence;
  }
  const auto has_rules = [this](const char* node) {
    return !on(node, "sudo -n /usr/sbin/nft list tables").empty();
  };
  const std::array nodes{"node0", "node1", "node2"};
  EXPECT_TRUE(std::ranges::none_of(nodes, has_rules));

  const Process tool =
      start_fleet(client + Words{"--measure", "200s", "--fault", "isolate-leader@0"});
  ASSERT_TRUE(eventually([&] { return std::ranges::all_of(nodes, has_rules); }, 60s)) << tool.err();
  const auto supervisor =
      nlohmann::json::parse(on("node2", "cat raftperf/jobs/libraft-node2/keeper.json"));
  on("node2", "kill -KILL " + supervisor.at("pid").dump());
  EXPECT_TRUE(eventually([&] { return !has_rules("node2"); }, 60s));
  for (const auto& job :
       nlohmann::json::parse(on("client", "echo {} | raftperf/bin/raftperf host jobs"))) {
    if (job.at("state") == "running") {
      on("client", "kill -KILL " + job.at("pid").dump());
    }
  }
  EXPECT_TRUE(eventually([&] { return std::ranges::none_of(nodes, has_rules); }, 60s));
}

TEST_F(FleetFaults, TheNodesLogsComeHomeWithTheRecord) {
  up_with_libraft();
  const Ended ended = fleet({"client", "libraft", "--rate", "100", "--warmup", "0", "--measure",
                             "2s", "--out", out(), "--fault", "kill-follower@0+200ms"});
  const auto record = read_record();
  ASSERT_FALSE(record.faults.empty()) << ended.err;
  const std::string name = "node" + std::to_string(record.faults[0].nodes.at(0)) + ".log";
  EXPECT_NE(read_file(out() / "logs" / name).find("\"ready\""), std::string::npos);
}

TEST_F(FleetFaults, OperationsAndTheUsersProgramRunThere) {
  up_with_libraft();
  const Words load{"client", "libraft", "--rate", "100", "--warmup", "0", "--measure", "4s"};
  const Ended ended =
      fleet(load + Words{"--out", out(), "--fault", "exec:echo@0,rolling-restart@0"});
  std::map<std::string, record::FaultRecord> first;
  const auto record = read_record();
  for (const auto& step : record.faults) {
    EXPECT_TRUE(step.confirmed) << step.fault << ": " << step.evidence;
    first.emplace(step.fault, step);
  }
  EXPECT_EQ(first["exec:echo@0"].output, "start\n") << ended.err;
  EXPECT_TRUE(first["rolling-restart@0"].evidence.ends_with("after SIGTERM"));
  const Ended refused = fleet(load + Words{"--fault", "rolling-restart:/no/server@0"});
  EXPECT_NE(refused.err.find("not an executable file on the node's machine"), std::string::npos)
      << refused.err;
}

TEST_F(FleetFaults, AnEtcdMemberIsReplacedThere) {
  if (!cluster::find_program("etcd")) {
    GTEST_SKIP() << "needs etcd";
  }
  up();
  const Ended ended = start_tool({"run", "etcd", "--on", "fleet", "--durability", "memory",
                                  "--rate", "100", "--warmup", "0", "--measure", "20s", "--out",
                                  out(), "--fault", "replace-follower@6s"})
                          .wait(kLong);
  const auto record = read_record();
  Words actions;
  for (const auto& step : record.faults) {
    EXPECT_TRUE(step.confirmed) << step.action << ": " << step.evidence;
    actions.push_back(step.action);
  }
  EXPECT_EQ(actions, (Words{"removed", "added", "promoted"})) << ended.out << ended.err;
  EXPECT_NE(record.safety.detail.find("are on 3 nodes"), std::string::npos) << ended.out;
}

TEST_F(FleetFaults, ALibrarysLeaderIsReplacedThereWithItsState) {
  up();
  const Ended ended =
      start_tool({"run", "libraft", "--on", "fleet", "--rate", "100", "--warmup", "0", "--measure",
                  "12s", "--out", out(), "--state-size", "4MiB", "--fault", "replace-leader@1s"})
          .wait(kLong);
  const auto record = read_record();
  EXPECT_EQ(std::ranges::count(record.faults, "promoted", &record::FaultRecord::action), 1)
      << ended.out << ended.err;
  EXPECT_EQ(record.safety.status, SafetyStatus::kOk) << ended.out;
}

TEST_F(FleetFaults, ManyGroupsOfDragonboatFailOverThere) {
  if (const std::string remedy = remedy_for("dragonboat"); !remedy.empty()) {
    GTEST_SKIP() << remedy;
  }
  up();
  const Ended ended = start_tool({"run",
                                  "dragonboat",
                                  "--on",
                                  "fleet",
                                  "--groups",
                                  "30",
                                  "--active-groups",
                                  "3",
                                  "--sync-time",
                                  "1ms",
                                  "--rate",
                                  "100",
                                  "--warmup",
                                  "0",
                                  "--measure",
                                  "8s",
                                  "--out",
                                  out(),
                                  "--fault",
                                  "kill-leader@1s"})
                          .wait(2 * kLong);
  SCOPED_TRACE(ended.out + ended.err);
  const auto record = read_record();
  EXPECT_EQ(record.safety.status, SafetyStatus::kOk);
  EXPECT_EQ(record.sync_time.value().concurrency, 3U);
  EXPECT_TRUE(record.groups.value().failovers.at(0).all_s);
}

TEST_F(FleetFaults, AMissingNftIsReportedBeforeNodesStart) {
  const auto nft = cluster::find_program("nft");
  up(nft ? Words{"--hide", *nft} : Words{});
  const Ended ended =
      start_tool({"run", "libraft", "--on", "fleet", "--fault", "cut-link@1s"}).wait(kLong);
  EXPECT_EQ(ended.status, 3);
  EXPECT_NE(ended.err.find("apt-get install nftables"), std::string::npos) << ended.err;
  EXPECT_EQ(on("node0", "ls"), "");
}

TEST_F(FleetFaults, EveryWriteIsCheckedAfterACrash) {
  up_with_libraft();
  const Ended ended =
      fleet({"client", "libraft", "--rate", "200", "--warmup", "0", "--measure", "4s", "--out",
             out(), "--fault", "kill-leader@1s+200ms", "--check", "writes"});
  const auto record = read_record();
  EXPECT_EQ(record.safety.status, SafetyStatus::kOk) << ended.out;
  EXPECT_EQ(record.verification.checked_writes, record.books.ok);
}

}  // namespace
}  // namespace raftperf::e2e
