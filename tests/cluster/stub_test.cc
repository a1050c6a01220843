// SPDX-License-Identifier: Apache-2.0
//
// Three fault stubs as the "nodes" of a cluster, described by a file like any system.
#include <gtest/gtest.h>

#include "cluster/cluster.h"
#include "cluster/monitor.h"
#include "config/system_descriptor.h"
#include "tests/cluster/fixture.h"

namespace raftperf::cluster {
namespace {

using std::chrono::milliseconds;

constexpr const char* kStubToml = R"(name = "stub"
title = "The fault stub"
upstream = "none"
version = "1"
licence = "Apache-2.0"
protocol = "wire"
executable = "{build}/raftperf-stub"
[ports]
client = 8300
[start]
command = ["{executable}", "--node", "{node}", "--listen", "{address.client}",
           "--run-token", "{run_token}", "--leader", "1"]
[durability]
default = "memory"
[durability.memory]
data_dir = "tmpfs"
[profiles.uniform]
operation = "append"
)";

class StubClusterTest : public ClusterTest {};

TEST_F(StubClusterTest, IsACluster) {
  system_ = describe("stub", kStubToml);
  ClusterPlace place = this->place();
  place.build = test_programs().parent_path();
  if (!find_executable(system_, place.build).built) {
    GTEST_SKIP() << "skipped: raftperf-stub is not built";
  }
  auto cluster = Cluster::open(system_, place, Cluster::Purpose::kStart, nullptr);
  const auto running = cluster->start(options());
  ASSERT_TRUE(running.ok()) << running.error();
  auto probe = ClusterProbe::create("wire", running->clients);
  const auto views = probe->look(milliseconds(5000));
  EXPECT_EQ(decide_leader(views).leader, 1);
  EXPECT_EQ(views[1].last->operation_count, 1U) << "the write that proved readiness";
}

}  // namespace
}  // namespace raftperf::cluster
