// SPDX-License-Identifier: Apache-2.0
//
// A sweep that is killed, starved of disk, started twice or mistyped: nothing that was
// measured is lost, nothing is measured twice, and no two sweeps share a table.
#include <csignal>
#include <fstream>

#include "record/results_folder.h"
#include "record/sweep_row.h"
#include "tests/e2e/fixture.h"

namespace raftperf::e2e {
namespace {

namespace fs = std::filesystem;
using Rows = std::vector<analysis::SweepRow>;

constexpr const char* kFive = R"(
systems = ["sim"]
mode = "open"
order = "up"
rate = [1000, 1100, 1200, 1300, 1400]
warmup = 0
measure = "300ms"
)";

class Sweep : public ToolTest {
 protected:
  [[nodiscard]] Words sweep(const std::string& plan, const Words& more = {}) const {
    std::ofstream(here() / "plan.toml") << plan;
    return Words{"sweep", "plan.toml", "--out", out()} + more;
  }

  [[nodiscard]] Rows rows() const {
    const auto table = analysis::read_sweep_csv(read_file(out() / "sweep.csv"));
    EXPECT_TRUE(table.ok()) << table.error();
    EXPECT_FALSE(table->torn);
    return table ? table->rows : Rows{};
  }
};

TEST_F(Sweep, KilledInTheMiddleGoesOnWhereItEnded) {  // C75, C85
  Process killed = start(sweep(kFive));
  ASSERT_TRUE(killed.says("[3/6]", kLong)) << killed.err();
  killed.send_signal(SIGKILL);
  killed.wait(10s);
  const Rows before = rows();
  // More points finish if this process is slow to send the signal.
  ASSERT_GE(before.size(), 2U);
  ASSERT_LT(before.size(), 6U);

  // A point that a busy machine made INVALID is measured again.
  Rows done = before;
  std::erase_if(done, [](const auto& row) { return row.rig == RigStatus::kInvalid; });
  if (done.empty()) {
    GTEST_SKIP() << "the machine made every point INVALID, so there is nothing to resume from";
  }
  const std::string left = std::to_string(6 - done.size());
  const Ended ended = run(sweep(kFive));
  EXPECT_TRUE(has(ended.out, std::to_string(done.size()) + " of 6 points are done")) << ended.out;
  EXPECT_TRUE(has(ended.out, "[" + left + "/" + left + "]")) << ended.out;
  for (const analysis::SweepRow& row : done) {
    EXPECT_EQ(std::ranges::count(rows(), row), 1) << row.folder;
  }
  EXPECT_EQ(rows().size(), 6U);
  EXPECT_NE(ended.out.find("drift: sim-open-1000 "), std::string::npos) << ended.out;
  for (const analysis::SweepRow& row : rows()) {
    EXPECT_TRUE(record::read_record(out() / row.folder / "run.json").ok()) << row.folder;
  }
}

TEST_F(Sweep, AnInvalidPointIsNotDone) {
  // Fewer than 100 operations are INVALID on any machine.
  const std::string plan =
      "systems = [\"sim\"]\nmode = \"open\"\nrate = 20\nwarmup = 0\n"
      "measure = \"200ms\"\n";
  for (const char* round : {"first", "second"}) {
    const Ended ended = run(sweep(plan));
    EXPECT_EQ(ended.status, 1) << round;
    EXPECT_NE(ended.out.find("[1/1] sim-open-20-r1"), std::string::npos) << round << ended.out;
    EXPECT_NE(ended.err.find(": INVALID: "), std::string::npos) << ended.err;
    EXPECT_NE(ended.err.find("there were too few operations; measure longer"), std::string::npos)
        << ended.err;
    EXPECT_EQ(rows().size(), 1U);
  }
}

TEST_F(Sweep, AFolderBelongsToOneSweep) {
  const std::string slow =
      "systems = [\"sim\"]\nmode = \"open\"\nrate = 100\nwarmup = 0\nmeasure = 60\n";
  Process first = start(sweep(slow));
  ASSERT_TRUE(first.says("[1/1]", kLong)) << first.err();
  const Ended second = run(sweep(slow));
  EXPECT_EQ(second.status, 2);
  EXPECT_NE(second.err.find("another sweep is writing there"), std::string::npos) << second.err;
  first.send_signal(SIGINT);
  EXPECT_EQ(first.wait(kLong).status, 130);
  EXPECT_TRUE(rows().empty()) << "an interrupted point is no point";

  const Ended done = run(sweep(kFive, {"--rate", "1000"}));
  EXPECT_EQ(rows().size(), 1U) << done.err;
  const Ended other = run(sweep(kFive, {"--rate", "1100"}));
  EXPECT_EQ(other.status, 2);
  EXPECT_NE(other.err.find("sim-open-1000-r1-up was measured, and the plan has no such point"),
            std::string::npos)
      << other.err;
}

TEST_F(Sweep, AFullDiskEndsItWithAWholeTable) {  // C81
  const Words inside{"/usr/bin/unshare", "--user", "--map-root-user", "--mount", "/bin/sh", "-c"};
  const std::string mount = "mount -t tmpfs -o size=56k none " + out().string();
  fs::create_directory(out());
  const auto run_inside = [&](const std::string& script) {
    Process::Start start{.command = inside + Words{script},
                         .environment = {{"RAFTPERF_STATE_DIR", state()}},
                         .directory = here(),
                         .out = here() / "out",
                         .err = here() / "err"};
    return Process(start).wait(kLong);
  };
  if (run_inside(mount).status != 0) {
    GTEST_SKIP() << "no mount namespaces here";
  }
  std::string command = RAFTPERF_PROGRAM;
  for (const std::string& word : sweep(kFive)) {
    command += " " + word;
  }
  const Ended ended =
      run_inside(mount + "; " + command + "; echo exit $?; cp " + (out() / "sweep.csv").string() +
                 " " + (here() / "copy.csv").string());
  EXPECT_NE(ended.out.find("exit 1"), std::string::npos) << ended.out;
  EXPECT_NE(ended.err.find("run the same command to resume"), std::string::npos) << ended.err;
  const auto table = analysis::read_sweep_csv(read_file(here() / "copy.csv"));
  ASSERT_TRUE(table.ok()) << table.error();
  EXPECT_FALSE(table->torn);
  EXPECT_GE(table->rows.size(), 1U);
  EXPECT_LT(table->rows.size(), 6U);
}

TEST_F(Sweep, AMistakeStopsItBeforeAnythingStarts) {
  const std::map<std::string, std::string> mistakes{
      {"systems = [\"sim\"]\nmode = \"open\"\nrate = [1000, 0]\n", "plan.toml:3: rate: '0'"},
      {"systems = [\"sim\"]\nmode = \"open\"\n", "plan.toml: sim: --rate is needed"},
      {"systems = [\"sim\"]\nthreads = 5\nburst = [1, 2]\n",
       "plan.toml:3: burst: --burst requires --mode open"},
      {"systems = [\"sim\"]\nmode = \"open\"\nrate = 10\nburst = 99\nmax_inflight = 5\n",
       "plan.toml: sim-open-10: a burst of 99 "},
      {"systems = [\"simm\"]\n", "plan.toml:1: systems: 'simm': one of "},
      {"systems = [", "plan.toml:1: "},
  };
  for (const auto& [plan, message] : mistakes) {
    const Ended ended = run(sweep(plan));
    EXPECT_EQ(ended.status, 2) << plan;
    EXPECT_NE(ended.err.find(message), std::string::npos) << plan << "gave " << ended.err;
    EXPECT_FALSE(fs::exists(out())) << plan;
  }
  const Ended other = run(sweep(kFive, {"--systems", "sim,simm"}));
  EXPECT_EQ(other.status, 2);
  EXPECT_NE(other.err.find("system 'simm' is not in the plan, which has sim; did you mean 'sim'?"),
            std::string::npos)
      << other.err;
  const Ended missing = run({"sweep", "none.toml"});
  EXPECT_EQ(missing.status, 2);
  EXPECT_NE(missing.err.find("none.toml: no such file"), std::string::npos) << missing.err;
}

TEST_F(Sweep, ADryRunSaysWhatWillRunAndTouchesNothing) {
  const Ended text = run(sweep(kFive, {"--dry-run"}));
  EXPECT_EQ(text.status, 0) << text.err;
  EXPECT_NE(text.out.find("sim-open-1400-r1-up"), std::string::npos) << text.out;
  EXPECT_NE(text.out.find("6 of 6 points to measure, about "), std::string::npos) << text.out;
  const Ended json = run(sweep(kFive, {"--dry-run", "--json", "--measure", "10s"}));
  const auto parsed = nlohmann::json::parse(json.out);
  EXPECT_EQ(parsed["to_do"].size(), 6U);
  EXPECT_GE(parsed["expected_s"].get<double>(), 60);
  EXPECT_FALSE(fs::exists(out()));
}

TEST_F(Sweep, ADryRunSaysHowLongAutomaticWarmupsCanTake) {
  std::ofstream(here() / "warm.toml") << "systems = ['libraft']\nrate = [100, 200]\n";
  const Words fixed{"sweep", "warm.toml", "--dry-run"};
  const Words automatic = fixed + Words{"--warmup", "auto"};
  EXPECT_EQ(nlohmann::json::parse(run(fixed + Words{"--json"}).out).at("auto_warmup_max_s"), 0);
  const auto parsed = nlohmann::json::parse(run(automatic + Words{"--json"}).out);
  EXPECT_EQ(parsed.at("auto_warmup_max_s"), 40 * parsed.at("to_do").size());
  EXPECT_NE(run(automatic).out.find("automatic warm-ups can take another "), std::string::npos);
}

// The first point leaves seconds of work in the server's queue, for which its clients no longer
// wait.
TEST_F(Sweep, OnARunningClusterNoPointInheritsTheLoadOfAnother) {
  const stub::StubProcess server = start_stub({"--capacity", "1000/s"});
  const Ended ended =
      run(sweep("systems = [\"libraft\"]\norder = \"down\"\nmode = \"open\"\nrate = [100, 5000]\n"
                "max_inflight = 5000\nleader = \"any\"\nwarmup = 0\nmeasure = \"1s\"\n"
                "timeout = \"1s\"\ndrain_timeout = \"1s\"\n",
                {"--nodes", to_string(server.endpoint())}));
  const Rows all = rows();
  const auto slow = std::find_if(all.begin(), all.end(),
                                 [](const auto& row) { return row.offered_per_s == 100; });
  ASSERT_NE(slow, all.end()) << ended.err;
  EXPECT_TRUE(all.front().idle_p50_ns && slow->idle_p50_ns);
  EXPECT_EQ(slow->nodes, 1U);
  EXPECT_GT(slow->ok, 50U) << "of 100, each of which would have waited for longer than a second";
}

TEST_F(Sweep, OfLibraftStartsEachPointAnew) {
  if (RAFTPERF_HAS_LIBRAFT == 0) {
    GTEST_SKIP() << "libraft is not built (needs libraft-dev and libuv1-dev)";
  }
  // The first cluster has the higher term, since its leader was moved. The second must
  // not be told of it: its first operation would go to the wrong node.
  const Ended ended =
      run(sweep("systems = [\"libraft\"]\norder = \"up\"\nmode = \"open\"\n"
                "rate = 500\nleader = [\"node1\", \"node0\"]\nwarmup = 0\n"
                "measure = \"1s\"\n",
                {"--port-base", port()}));
  EXPECT_EQ(ended.status, expected_status(rows())) << ended.err;
  ASSERT_EQ(rows().size(), 3U) << ended.err;
  for (const analysis::SweepRow& row : rows()) {
    const auto record = record::read_record(out() / row.folder / "run.json");
    ASSERT_TRUE(record.ok()) << record.error();
    EXPECT_EQ(record->cluster.leader_at_start, row.folder.find("node0") == row.folder.npos ? 1 : 0);
    EXPECT_EQ(record->counts.redirects, 0U) << row.folder;
    EXPECT_EQ(record->verification.status, VerificationStatus::kPassed)
        << record->verification.detail;
  }
  expect_no_servers(1s);
}

}  // namespace
}  // namespace raftperf::e2e
