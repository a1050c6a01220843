// SPDX-License-Identifier: Apache-2.0
#include <fmt/format.h>

#include <fstream>

#include "tests/fleet/fixture.h"

namespace raftperf::e2e {
namespace {

using FleetBuilds = FleetTest;

TEST_F(FleetBuilds, TheMachinesGetTheChosenBuildAndTheFilesOfAnExtendedDescription) {
  std::filesystem::create_directories(here() / "team");
  std::ofstream(here() / "team/launch") << "#!/bin/sh\necho \"launching $1\" >&2\nexec \"$@\"\n";
  std::filesystem::permissions(here() / "team/launch", std::filesystem::perms::owner_all);
  std::ofstream(here() / "team/base.toml") << R"(extends = "static-http"
files = ["{system}/launch"]
start.command = ["{system}/launch", "{executable}", "--protocol", "http",
                 "--listen", "{address.client}", "--run-token", "{run_token}"]
)";
  std::ofstream(here() / "mine.toml") << "extends = 'team/base.toml'\n";
  std::filesystem::copy_file(RAFTPERF_PROGRAM "-stub", here() / "branch");
  std::ofstream(here() / "branch.version") << "1.0 (commit 1a2b3c4)\n";
  up();
  expect(0, {"start", "mine.toml", "--executable", "./branch", "--server-flags",
             "--reply token=made-up"});
  const std::string log = expect(0, {"logs", "mine.toml"}).out;
  EXPECT_NE(log.find("/bin/mine-own-build"), std::string::npos) << log;
  const Ended ended = fleet({"client", "mine.toml", "--threads", "1", "--warmup", "0", "--measure",
                             "300ms", "--out", out()});
  const record::RunRecord record = read_record();
  EXPECT_TRUE(std::string(record.option("executable")).ends_with("/branch")) << ended.err;
  EXPECT_EQ(record.cluster.version, "1.0 (commit 1a2b3c4)");
  EXPECT_EQ(record.option("server_flags"), "--reply token=[redacted]");
  EXPECT_EQ(read_file(out() / "run.json").find("made-up"), std::string::npos);
}

}  // namespace
}  // namespace raftperf::e2e
