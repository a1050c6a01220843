// SPDX-License-Identifier: Apache-2.0
#include <cstdlib>

#include "tests/fleet/fixture.h"

namespace raftperf::e2e {
namespace {

namespace fs = std::filesystem;

using InstalledFleet = FleetTest;

// The layout is the package's, below a directory that the machines replace with their own.
TEST_F(InstalledFleet, StartsFromACopyBelowTmp) {
  std::string name = "/tmp/raftperf package-XXXXXX";
  const fs::path home = ::mkdtemp(name.data());
  fs::copy(RAFTPERF_PROGRAM, home / "raftperf");
  for (const fs::path file : {"systems/README.md", "tools/dotenv"}) {
    fs::create_directories(home / file.parent_path());
    fs::copy(file, home / file);
  }
  const Ended ended =
      start_program({home / "raftperf", "fleet", "local", "up", "--limit", "5m"}).wait(kLong);
  EXPECT_EQ(ended.status, 0) << ended.err;
  expect(0, {"check"});
  fs::remove_all(home);
}

}  // namespace
}  // namespace raftperf::e2e
