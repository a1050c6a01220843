// SPDX-License-Identifier: Apache-2.0
//
// The commands of docs/AWS.md, with a local fleet in place of `make deploy`.
#include <fmt/format.h>

#include <sstream>

#include "tests/fleet/fixture.h"

namespace raftperf::e2e {
namespace {

namespace fs = std::filesystem;

class AwsPage : public FleetTest {
 protected:
  /// A tree in which the page's paths exist, so that no result is written to the real one.
  void copy_tree() const {
    fs::create_directories(here() / "systems/openraft");
    for (const char* file : {"common.mk", "systems/openraft/Makefile"}) {
      fs::copy_file(file, here() / file);
    }
    for (const char* folder : {"tools", "sweep"}) {
      fs::create_directory_symlink(fs::absolute(folder), here() / folder);
    }
    fs::create_directory_symlink(fs::path(RAFTPERF_PROGRAM).parent_path(), here() / "build");
  }

  /// The lines of the page's `sh` blocks. Its other blocks need AWS or a compiler.
  static Words page_commands() {
    std::istringstream page(read_file("docs/AWS.md"));
    Words commands;
    bool is_inside = false;
    for (std::string line; std::getline(page, line);) {
      if (line.starts_with("```")) {
        is_inside = line == "```sh";
      } else if (is_inside) {
        commands.push_back(line.substr(0, line.find('#')));
      }
    }
    return commands;
  }
};

TEST_F(AwsPage, WorksOnALocalFleet) {
  if (!fs::exists(RAFTPERF_PROGRAM "-openraft-server")) {
    GTEST_SKIP() << "needs: make build SYSTEMS=openraft";
  }
  up();
  copy_tree();
  std::string printed;
  for (std::string command : page_commands()) {
    if (const std::size_t at = command.find("aeron,openraft"); at != std::string::npos) {
      command.replace(at, std::string_view("aeron,openraft").size(),
                      "openraft --rate 200 --warmup 0 --measure 1s");
    }
    const Ended ended =
        start_program(
            {"/bin/sh", "-c",
             fmt::format("export RAFTPERF_ENV='{}' RAFTPERF_WARMUP=0 RAFTPERF_MEASURE=3s; {}",
                         env().string(), command)})
            .wait(2 * kLong);
    printed += ended.out + ended.err;  // A fleet's progress goes to standard error.
    // A busy machine can make a run INVALID.
    const bool is_excused = ended.status == 1 && has(ended.out + ended.err, "INVALID");
    ASSERT_TRUE(ended.status == 0 || is_excused) << command << ended.out << ended.err;
    EXPECT_FALSE(has(ended.err, "has no effect")) << command << ended.err;
  }
  for (const char* part : {"qps=", "p99.99", "dropped-by-rig", "B per request", "Little's ratio",
                           "schedule lag p50", "node1 leads", "Comfort zones"}) {
    EXPECT_TRUE(has(printed, part)) << part << " not in:\n" << printed;
  }
  EXPECT_TRUE(fs::exists(here() / "results/charts/percentiles-openraft.svg"));
}

}  // namespace
}  // namespace raftperf::e2e
