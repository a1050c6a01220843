// SPDX-License-Identifier: Apache-2.0
#include <fstream>

#include "tests/e2e/fixture.h"

namespace raftperf::e2e {
namespace {

/// The tool in a build directory without servers.
class FleetDryRun : public ToolTest {
 protected:
  Ended plan(const Words& arguments) {
    return run(arguments, {.environment = {{"RAFTPERF_ENV", here() / ".env"},
                                           {"RAFTPERF_ROOT", std::filesystem::current_path()},
                                           {"RAFTPERF_PROGRAM", here() / "raftperf"}}});
  }
};

TEST_F(FleetDryRun, NeedsNeitherMachinesNorServers) {
  const Ended ended = plan({"sweep", "sweep/original.toml", "--dry-run"});
  EXPECT_EQ(ended.status, 0) << ended.err;
  // 42 rates three times and the drift point, at 44 s each.
  for (const char* text :
       {"127 points to measure, about 93 min", "6.2 instance-hours on 4 machines",
        "not built: aeron", "not built: braft", "not built: openraft"}) {
    EXPECT_PRED_FORMAT2(::testing::IsSubstring, text, ended.out);
  }
  EXPECT_TRUE(std::filesystem::is_empty(here()));
  EXPECT_EQ(plan({"sweep", "sweep/original.toml"}).status, 2);
}

TEST_F(FleetDryRun, CountsTheMachinesOfEnvAndRejectsHalfAFleet) {
  const Words command{"chaos", "etcd", "libraft", "--on", "fleet", "--dry-run", "--json"};
  for (int node = 1; node <= 5; ++node) {
    std::ofstream(here() / ".env", std::ios::app) << "NODE" << node << "=127.0.0." << node << "\n";
  }
  EXPECT_EQ(plan(command).status, 2);
  std::ofstream(here() / ".env", std::ios::app) << "CLIENT=127.0.0.9\n";
  const Ended ended = plan(command);
  ASSERT_EQ(ended.status, 0) << ended.err;
  const auto json = nlohmann::json::parse(ended.out);
  const auto& fleet = json.at("fleet");
  EXPECT_DOUBLE_EQ(fleet.at("instance_hours"), 6 * json.at("expected_s").get<double>() / 3600);
  EXPECT_TRUE(fleet.at("not_built").contains("libraft"));
  EXPECT_FALSE(fleet.at("not_built").contains("etcd"));
}

}  // namespace
}  // namespace raftperf::e2e
