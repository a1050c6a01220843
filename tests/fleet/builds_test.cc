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

TEST_F(FleetBuilds, TheServersCredentialsAreRedactedFromLogsAndFromAFaultsOutput) {
  std::ofstream(here() / "launch") << "#!/bin/sh\necho \"got $API_TOKEN\" >&2\nexec \"$@\"\n";
  std::filesystem::permissions(here() / "launch", std::filesystem::perms::owner_all);
  std::ofstream(here() / "mine.toml") << R"(extends = "static-http"
files = ["{system}/launch"]
start.command = ["{system}/launch", "{executable}", "--protocol", "http",
                 "--listen", "{address.client}", "--run-token", "{run_token}"]
start.env = { API_TOKEN = "made-up", OTHER_SECRET = "start" }
)";
  up();
  expect(0, {"push", "mine.toml"});
  expect(0, {"start", "mine.toml"});
  const std::string log = expect(0, {"logs", "mine.toml"}).out;
  EXPECT_TRUE(has(log, "got [redacted]") && !has(log, "made-up")) << log;
  // The program prints its argument, which is the second credential.
  const Ended ended = fleet({"client", "mine.toml", "--rate", "100", "--warmup", "0", "--measure",
                             "1s", "--fault", "exec:echo@0", "--out", out()});
  const record::RunRecord record = read_record();
  ASSERT_FALSE(record.faults.empty()) << ended.err;
  EXPECT_EQ(record.faults[0].output, "[redacted]\n");
  for (const auto& file : std::filesystem::recursive_directory_iterator(out())) {
    EXPECT_FALSE(file.is_regular_file() && has(read_file(file.path()), "made-up")) << file.path();
  }
}

}  // namespace
}  // namespace raftperf::e2e
