// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>

#include <csignal>
#include <fstream>

#include "tests/fleet/fixture.h"

namespace raftperf::e2e {
namespace {

using FleetPlanTest = FleetTest;

TEST_F(FleetPlanTest, ReachesTheClientWithoutArgumentsOrAFileLeftBehind) {
  up();
  std::ofstream(here() / "arrivals.txt") << "0.1\n0.2\n0.3\n80\n";
  Process tool = start_tool({"run", "libraft", "--on", "fleet", "--arrival",
                             here() / "arrivals.txt", "--seed", "918273645", "--out", out()});
  ASSERT_TRUE(eventually([&] { return tool.err().find("at qps=") != std::string::npos; }, kLong))
      << tool.err();
  const std::string visible = on("client", "ps -eww -o args=");
  EXPECT_NE(visible.find(" measure-plan\n"), std::string::npos) << visible;
  EXPECT_EQ(visible.find("918273645"), std::string::npos) << visible;
  EXPECT_EQ(on("client", "find raftperf -name '*.plan'"), "");
  tool.send_signal_to_group(SIGINT);
  EXPECT_EQ(tool.wait(kLong).status, 130);
  const record::RunRecord record = read_record();
  EXPECT_EQ(record.books.scheduled, 3U);
  EXPECT_EQ(record.option("seed"), "918273645");
  EXPECT_EQ(record.option("on"), "fleet");
  EXPECT_EQ(record.environment->at("fleet").at("machines").size(), 4U);
}

}  // namespace

}  // namespace raftperf::e2e
