// SPDX-License-Identifier: Apache-2.0
//
// Sync times, deployments and `explain`, on a server whose waits are known.
#include <fmt/format.h>

#include <fstream>
#include <thread>

#include "base/files.h"
#include "host/process.h"
#include "record/results_folder.h"
#include "tests/e2e/fixture.h"
#include "tests/e2e/namespaces.h"

namespace raftperf::e2e {
namespace {

class Deployments : public ToolTest {
 protected:
  [[nodiscard]] std::string waiting_for(int syncs, int round_trips) const {
    std::ofstream(here() / "waiting.toml") << fmt::format(
        R"(name = "waiting"
protocol = "http"
executable = "{}"
in_flight_max = 200
ports = {{ client = 9300, peer = 9310 }}
start.command = ["{{executable}}", "{}", "{{address.client}}", "{{nodes.peer}}", "{{node}}", "{{data_dir}}", "{{run_token}}", "{}", "{}"]
start.env.UV_THREADPOOL_SIZE = "32"
durability.default = "fsync"
durability.fsync.data_dir = "disk"
profiles.native = {{ operation = "echo", http = {{ method = "GET", path = "/" }} }}
leader = {{ find = "none", move = "none" }}
)",
        cluster::find_program("node").value(),
        std::filesystem::absolute("tests/e2e/waiting_server.mjs").string(), syncs, round_trips);
    return "./waiting.toml";
  }

  Ended run_with_sync_time(int syncs) {
    return run({"run", waiting_for(syncs, 0), "--sync-time", "20ms", "--cluster-size", "1",
                "--rate", "100", "--warmup", "0", "--measure", "1s", "--port-base", port(), "--out",
                out()});
  }
};

TEST_F(Deployments, ASyncTimeHoldsForEveryWriteAndIsRecordedAsMeasured) {
  const Ended ended = run_with_sync_time(2);
  const record::RunRecord record = read_record();
  ASSERT_TRUE(record.sync_time) << ended.out << ended.err;
  EXPECT_GE(record.sync_time->measured_us, 20'000);
  EXPECT_EQ(record.sync_time->syncs, 2 * record.books.ok);
  EXPECT_GE(record.response.quantiles[0], 40 * kMillisecond);
  EXPECT_EQ(record.durability, "memory");
  EXPECT_TRUE(has(ended.out, "sync time")) << ended.out;
}

TEST_F(Deployments, AServerThatNeverSyncsIsRefused) {
  const Ended ended = run_with_sync_time(-1);
  EXPECT_EQ(ended.status, 3) << ended.out << ended.err;
  EXPECT_TRUE(has(ended.err, "made no sync")) << ended.err;
  EXPECT_FALSE(has(ended.out, "p50"));
}

TEST_F(Deployments, TwoBuildsTakeTurnsInNetworksOfTheirOwn) {
  if (!can_emulate_network()) {
    GTEST_SKIP() << kNeedsNamespaces;
  }
  const std::string server = std::string(RAFTPERF_PROGRAM) + "-libraft-server";
  if (!std::filesystem::exists(server)) {
    GTEST_SKIP() << "needs libraft";
  }
  std::filesystem::copy_file(server, here() / "copy");
  const Ended ended = run({"ab", "libraft", server, "./copy", "--deployment", "zones", "--leader",
                           "any", "--repeats", "2", "--threads", "10", "--warmup", "0", "--measure",
                           "500ms", "--out", out()});
  std::size_t runs = 0;
  for (const std::filesystem::path& entry : entries_of(out())) {
    if (const auto record = record::read_record(entry / "run.json");
        record && !has(entry.filename(), "-plain-")) {
      ++runs;
      EXPECT_TRUE(record->window.turns > 1U && record->network && record->sync_time) << entry;
      EXPECT_GE(record->response.quantiles[0], kMillisecond);
    }
  }
  EXPECT_EQ(runs, 4U) << ended.out << ended.err;
}

/// The parameter is the number of syncs. Odd ones are counted beside a CPU hog.
class ExplainedWaits : public Deployments, public ::testing::WithParamInterface<int> {};

TEST_P(ExplainedWaits, AreThoseOfTheServer) {
  if (!can_emulate_network()) {
    GTEST_SKIP() << kNeedsNamespaces;
  }
  const int syncs = GetParam();
  const int round_trips = 3 - syncs;
  const std::jthread hog([syncs](const std::stop_token& stop) {
    while (syncs % 2 == 1 && !stop.stop_requested()) {
    }
  });
  const Ended ended = start({"explain", waiting_for(syncs, round_trips), "--rate", "100",
                             "--measure", "1s", "--json", "--out", out()})
                          .wait(2 * kLong);
  ASSERT_EQ(ended.status, 0) << ended.out << ended.err;
  const auto explained = nlohmann::json::parse(ended.out)["systems"][0];
  for (const char* load : {"idle", "loaded"}) {
    EXPECT_NEAR(explained[load]["syncs"].value("count", -1.0), syncs, 0.25) << explained;
    EXPECT_NEAR(explained[load]["round_trips"].value("count", -1.0), round_trips, 0.25)
        << explained;
  }
  EXPECT_TRUE(has(read_file(out() / "report.html"), "\"waits\""));
}

INSTANTIATE_TEST_SUITE_P(Known, ExplainedWaits, ::testing::Range(0, 4));

}  // namespace
}  // namespace raftperf::e2e
