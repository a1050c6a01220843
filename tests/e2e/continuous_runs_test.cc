// SPDX-License-Identifier: Apache-2.0
//
// Builds that look too fast in short time slices, on a server whose speed is known.
#include <fmt/format.h>
#include <sched.h>

#include <fstream>

#include "host/process.h"
#include "tests/e2e/fixture.h"

namespace raftperf::e2e {
namespace {

class FlatteredBuild : public ToolTest {
 protected:
  /// `first` is a line of shell that precedes the server.
  void write_build(const std::string& name, int work_ms, int cpu_ms,
                   const std::string& first = "") const {
    std::ofstream(here() / name) << fmt::format(
        "#!/bin/sh\n{}\nexec '{}' '{}' {} {} \"$@\"\n", first,
        cluster::find_program("node").value(),
        std::filesystem::absolute("tests/e2e/backlog_server.mjs").string(), work_ms, cpu_ms);
    std::filesystem::permissions(here() / name, std::filesystem::perms::owner_all);
  }

  Ended compare_builds(const std::string& clients, const std::string& measure) {
    std::ofstream(here() / "backlog.toml") << R"(name = "backlog"
protocol = "http"
executable = "./old"
ports.client = 9300
start.command = ["{executable}", "{address.client}", "{run_token}"]
durability.default = "memory"
durability.memory.data_dir = "tmpfs"
profiles.native = { operation = "echo", http = { method = "GET", path = "/" } }
leader = { find = "none", move = "none" }
)";
    return start({"ab",
                  "./backlog.toml",
                  "./old",
                  "./new",
                  "--margin",
                  "10%",
                  "--cluster-size",
                  "1",
                  "--threads",
                  clients,
                  "--repeats",
                  "2",
                  "--warmup",
                  "1s",
                  "--measure",
                  measure,
                  "--json",
                  "--port-base",
                  port(),
                  "--out",
                  out()})
        .wait(3 * kLong);
  }
};

TEST_F(FlatteredBuild, WithABacklogDoesNotPass) {
  // Ten clients send up to 500/s, and the new build sustains 250/s, which is all that the time
  // slices ask of it.
  write_build("old", 0, 0);
  write_build("new", 4, 0);
  const Ended ended = compare_builds("10", "1s");
  SCOPED_TRACE(ended.out + ended.err);
  EXPECT_TRUE(ended.status == 1 || ended.status == 5);
  EXPECT_NE(nlohmann::json::parse(ended.out)["margin"]["outcome"], "within");
}

TEST_F(FlatteredBuild, WithABusyThreadDoesNotPass) {
  // Both builds run on one core, so in time slices the busy loop halves the speed of both.
  const std::string pinned = fmt::format("taskset -pc {} $$ >/dev/null; ", ::sched_getcpu());
  write_build("old", 0, 1, pinned);
  write_build("new", 0, 1, pinned + "(while kill -0 $$ 2>/dev/null; do :; done) &");
  const Ended ended = compare_builds("4", "2s");
  SCOPED_TRACE(ended.out + ended.err);
  EXPECT_TRUE(ended.status == 1 || ended.status == 5);
  const auto check = nlohmann::json::parse(ended.out)["answer"]["turn_check"];
  EXPECT_NE(check["outcome"], "agreed");
  EXPECT_EQ(check["contradictions"][0]["side"], "./new");
  EXPECT_EQ(check["contradictions"][0]["evidence"], "resting_cores");
}

}  // namespace
}  // namespace raftperf::e2e
