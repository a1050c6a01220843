// SPDX-License-Identifier: Apache-2.0
//
// `raftperf machine --on fleet`.
#include "tests/fleet/fixture.h"

namespace raftperf::e2e {
namespace {

class FleetMachines : public FleetTest {
 protected:
  Ended inquire(const Words& more) {
    return start_tool(Words{"machine", "--on", "fleet", "--measure", "2s"} + more).wait(kLong);
  }
};

TEST_F(FleetMachines, EachIsSurveyedAndEachNodesDiskChecked) {
  up();
  const Ended unpushed = inquire({});
  EXPECT_EQ(unpushed.status, 3);
  EXPECT_TRUE(has(unpushed.err, "node0") && has(unpushed.err, "push a system")) << unpushed.err;
  expect(0, {"push", "libraft"});

  const Ended surveyed = inquire({"--json"});
  ASSERT_EQ(surveyed.status, 0) << surveyed.err;
  const auto machines = nlohmann::json::parse(surveyed.out).at("machines");
  ASSERT_EQ(machines.size(), 4U);
  EXPECT_EQ(machines[3]["name"], "client");
  EXPECT_EQ(machines[3]["phases"][1]["load"], "cpu");

  const Ended checked = inquire({"--dir", "."});
  EXPECT_TRUE(has(checked.out, " 3 machines") && has(checked.out, "\nnode2  "))
      << checked.out << checked.err;
  on("node0", "mkdir only-here");
  const Ended refused = inquire({"--dir", "only-here"});
  EXPECT_EQ(refused.status, 3);
  EXPECT_TRUE(is_one_line(refused.err) && has(refused.err, "node1") &&
              has(refused.err, "No such file"))
      << refused.err;
  EXPECT_EQ(on("node0", "ls -A only-here"), "");
}

}  // namespace
}  // namespace raftperf::e2e
