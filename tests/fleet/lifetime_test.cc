// SPDX-License-Identifier: Apache-2.0
//
// What is started ends, at the latest by its limit; what is not ours is left alone.
#include <csignal>

#include "tests/fleet/fixture.h"

namespace raftperf::e2e {
namespace {

class FleetLifetimeTest : public FleetTest {
 protected:
  /// Servers of libraft on a machine that are alive.
  std::string servers(const std::string& machine) {
    return on(machine,
              "ps -eo stat=,args= | grep '[r]aftperf-libraft-server --node' | grep -v ^Z "
              "| cat");
  }
  void expect_no_nodes() {
    for (const char* node : {"node0", "node1", "node2"}) {
      EXPECT_TRUE(eventually([&] { return servers(node).empty(); }, 20s)) << node << servers(node);
    }
  }
};

TEST_F(FleetLifetimeTest, NodesOutliveNobodyForLong) {
  up();
  expect(0, {"push", "libraft"});
  (void)fleet({"start", "libraft", "--limit", "8s"});
  expect_no_nodes();
  EXPECT_NE(on("node1", "cat raftperf/jobs/libraft-node1/end.json").find("limit"),
            std::string::npos);
  EXPECT_EQ(on("node1", "ls /dev/shm"), "");
}

TEST_F(FleetLifetimeTest, InterruptedWhileItPingsPushesOrStartsLeavesNothingRunning) {
  up();
  const auto pings = [&] { return on("node0", "ps -eo args= | grep '^[p]ing' | cat"); };
  Process rtt = start_node_rtt("100000");
  ASSERT_TRUE(eventually([&] { return !pings().empty(); }, 30s));
  rtt.send_signal_to_group(SIGINT);
  EXPECT_EQ(rtt.wait(kLong).status, 130);
  EXPECT_TRUE(eventually([&] { return pings().empty(); }, 10s)) << pings();
  Process push = start_fleet({"push", "libraft"});
  ASSERT_TRUE(eventually(
      [&] { return std::filesystem::exists(here() / ".fleet/bundle.d") || !push.running(); }, 30s));
  push.send_signal_to_group(SIGINT);
  EXPECT_EQ(push.wait(kLong).status, 130);
  EXPECT_TRUE(is_one_line(expect(3, {"start", "libraft"}).err));  // Half a push is none.
  expect(0, {"push", "libraft"});
  Process start = start_fleet({"start", "libraft"});
  ASSERT_TRUE(eventually([&] { return !servers("node0").empty() || !start.running(); }, 30s));
  start.send_signal_to_group(SIGINT);
  (void)start.wait(kLong);
  (void)fleet({"stop", "libraft"});  // Where it was faster than the signal.
  expect_no_nodes();
}

TEST_F(FleetLifetimeTest, AStopNeverOvertakesTheStartOfANode) {
  up();
  expect(0, {"push", "libraft"});
  // node0 is slow to act on the request that describes its server.
  on("node0",
     R"sh(cd raftperf/bin && mkdir real && mv raftperf real && cat >raftperf <<'END' && chmod +x raftperf
#!/bin/sh
request=$(cat)
case $request in *join_command*) touch ~/delayed; sleep 3; trap 'touch ~/served' EXIT ;; esac
printf %s "$request" | ~/raftperf/bin/real/raftperf "$@"
END
)sh");
  const auto has = [&](const char* file) {
    return on("node0", "ls").find(file) != std::string::npos;
  };
  Process tool = start_tool({"run", "libraft", "--on", "fleet", "--measure", "1m", "--out", out()});
  ASSERT_TRUE(eventually([&] { return has("delayed"); }, kLong)) << tool.err();
  tool.send_signal_to_group(SIGINT);
  EXPECT_EQ(tool.wait(kLong).status, 130);
  ASSERT_TRUE(eventually([&] { return has("served"); }, kLong));
  EXPECT_EQ(servers("node0"), "");
  EXPECT_EQ(on("node0", "ls /dev/shm"), "");
}

TEST_F(FleetLifetimeTest, OnlyWhatIsOursIsStopped) {
  up_with_libraft();
  // A process with the server's name among its arguments, and one that was given the pid of a
  // server that has gone.
  const std::string decoy =
      on("node1", "setsid sh -c 'sleep 200; :' raftperf-libraft-server >/dev/null 2>&1 & echo $!");
  on("node1",
     "cd raftperf/jobs/libraft-node1 && "
     "kill -9 $(sed -n 's/.*\"pid\": \\([0-9]*\\).*/\\1/p' keeper.json) && "
     "sed -i 's/\"pid\": [0-9]*/\"pid\": " +
         decoy.substr(0, decoy.size() - 1) + "/' program.json");
  EXPECT_TRUE(eventually([&] { return servers("node1").empty(); }, 20s)) << "ends with its keeper";
  EXPECT_EQ(jobs_on("node1").at("libraft-node1"), "not ours");
  EXPECT_NE(fleet({"status", "libraft"}).out.find("not ours"), std::string::npos);
  EXPECT_NE(expect(0, {"stop", "libraft"}).out.find("left alone"), std::string::npos);
  on("node1", "kill -0 " + decoy);
}

}  // namespace
}  // namespace raftperf::e2e
