// SPDX-License-Identifier: Apache-2.0
//
// Runs the commands of the manual with short durations.
#include <fmt/format.h>

#include <fstream>
#include <set>

#include "record/results_folder.h"
#include "tests/e2e/fixture.h"

namespace raftperf::e2e {
namespace {

using nlohmann::json;

/// Fails the test for what no machine excuses: a safety violation, or a failure of the system.
std::set<int> statuses_explained_by(const std::filesystem::path& file) {
  const record::RunRecord run = record::read_record(file).value();
  EXPECT_NE(run.safety.status, SafetyStatus::kViolated) << file << run.safety.detail;
  EXPECT_TRUE(run.failures.empty()) << file;
  std::set<int> statuses;
  if (run.rig.status == RigStatus::kInvalid) {
    statuses.insert(1);
  }
  if (run.load.status == LoadStatus::kOverloaded) {
    statuses.insert(4);
  }
  constexpr std::int64_t kTargetOfTheGate = 50 * kMillisecond;
  if (run.if_lost_were_infinite[3].value_or(INT64_MAX) > kTargetOfTheGate) {
    statuses.insert(5);
  }
  return statuses;
}

class HowTo : public LibraftTest {
 protected:
  /// Loads the `sh` blocks of a page's section. `shorter` maps parts of them to cheaper
  /// equivalents.
  void open(const std::string& name, const std::string& heading,
            const std::map<std::string, std::string>& shorter = {}) {
    std::string page = read_file("docs/" + name + ".md");
    const std::size_t start = page.find("\n## " + heading + "\n");
    ASSERT_NE(start, std::string::npos) << heading;
    page = page.substr(start, page.find("\n## ", start + 1) - start);
    page.erase(0, page.find("```sh"));
    for (const auto& [from, to] : shorter) {
      const std::size_t at = page.find(from);
      ASSERT_NE(at, std::string::npos) << from;
      page.replace(at, from.size(), to);
    }
    const std::string fence = "```sh\n";
    for (std::size_t at = page.find(fence); at != std::string::npos; at = page.find(fence, at)) {
      at += fence.size();
      blocks_.push_back(page.substr(at, page.find("```", at) - at));
    }
  }

  Ended shell(const std::string& script) {
    return start({}, {.environment = {{"RAFTPERF_PORT_BASE", port()},
                                      {"RAFTPERF_WARMUP", "0"},
                                      {"RAFTPERF_MEASURE", "500ms"}},
                      .shell = "raftperf() { \"$0\" \"$@\"; }\n" + script + "\nexit $?"})
        .wait(2 * kLong);
  }

  /// Runs a block. A busy machine can cause some exit statuses, but then a record must show why.
  std::string follow(std::size_t block) {
    const Ended ended = shell(blocks_.at(block));
    SCOPED_TRACE(blocks_.at(block) + ended.out + ended.err);
    std::set<int> explained{0};
    for (const auto& entry : std::filesystem::recursive_directory_iterator(here())) {
      if (entry.path().filename() == "run.json") {
        explained.merge(statuses_explained_by(entry.path()));
      }
    }
    if (ended.err.find("raise --within") != std::string::npos) {
      explained.insert(1);
    }
    EXPECT_TRUE(explained.contains(ended.status)) << ended.status;
    EXPECT_EQ(ended.out.find("SAFETY VIOLATED"), std::string::npos);
    return ended.out;
  }

  bool has_namespaces() {
    return shell("PATH=$PATH:/usr/sbin; unshare -rn nft list ruleset").status == 0;
  }

  json record_in(const std::string& name) {
    return json::parse(read_file(here() / "results" / name / "run.json"));
  }

  Words blocks_;
};

void expect_in(const std::string& text, const Words& parts) {
  for (const std::string& part : parts) {
    EXPECT_NE(text.find(part), std::string::npos) << part << " not in:\n" << text.substr(0, 4000);
  }
}

TEST_F(HowTo, ComparesLibraftWithEtcd) {
  if (shell("command -v etcd").status != 0) {
    GTEST_SKIP() << "needs etcd";
  }
  open("COMPARING", "Compare systems",
       {{"--p99 20ms",
         "--p99 1s --threads 2 --timeout 1s --measure 150ms --precision 50 --within 25s"}});
  ASSERT_EQ(blocks_.size(), 1U);
  expect_in(follow(0), {"\nlibraft", "\netcd", "results/candidates/report.html"});
  expect_in(read_file(here() / "results/candidates/sweep.csv"),
            {"\nlibraft,", "\netcd,", ",fsync,"});
}

TEST_F(HowTo, SizesEtcdForKubernetes) {
  if (shell("command -v etcd").status != 0) {
    GTEST_SKIP() << "needs etcd";
  }
  open("ETCD", "Size etcd for Kubernetes",
       {{"--measure 1m", "--measure 2s --p99 1m --value-size 1KiB --durability memory"},
        {"kubernetes:1000",
         "kubernetes:2000 --pods-per-node 2 --p99 1m --warmup 0 --measure 1s "
         "--value-size 1KiB --preload-history 1m --within 40s --durability memory"}});
  ASSERT_EQ(blocks_.size(), 2U);
  const std::string said = follow(0);
  const json run = record_in("500-nodes");
  const bool is_invalid = run["rig"]["status"] == "INVALID";
  expect_in(said, {is_invalid ? "no usable result" : "the load of 500 Kubernetes nodes",
                   "watch lag", "- list", "per member  ", "database  ", "disk p99  "});
  EXPECT_EQ(run["safety"]["status"], "ok") << run["safety"];
  EXPECT_EQ(run["workload"]["preloaded"], 34'000);
  expect_in(follow(1), {"the load of", "Kubernetes nodes", "pods per node"});
}

TEST_F(HowTo, PrintsTheFindingsOnANoisyMachine) {
  // A shorter check of a quiet machine has no answer.
  open("MEASUREMENT", "Measure on a noisy machine",
       {{"--warmup auto --json", "--json"},
        {"raftperf machine\n", "raftperf machine --measure 3s\n"}});
  ASSERT_EQ(blocks_.size(), 2U);
  EXPECT_TRUE(json::parse(follow(0)).at("reasons").is_array());
  expect_in(follow(1), {"\ncores  ", " adds p99 ", "\nCPU load  "});
}

TEST_F(HowTo, ChecksADisk) {
  open("ETCD", "Check a disk");
  ASSERT_EQ(blocks_.size(), 1U);
  const Ended ended = shell(blocks_.at(0));
  const std::map<int, std::string> answers{
      {0, has(ended.out, "heartbeats") ? "can delay" : "fast enough"},
      {1, "No answer"},
      {5, has(ended.out, "leader") ? "cost etcd its leader" : "too slow for etcd"}};
  ASSERT_TRUE(answers.contains(ended.status)) << ended.err;
  expect_in(ended.out, {answers.at(ended.status), "\nfdatasync   p50 "});
}

TEST_F(HowTo, FindsTheCauseOfSpikesAndRemovesIt) {
  // Twice as many snapshots, since the stalls of a busy machine hide some.
  open("DIAGNOSIS", "Find the cause of latency spikes",
       {{"snapshot_threshold=2000", "snapshot_threshold=1000"}});
  ASSERT_EQ(blocks_.size(), 3U);
  const auto blames_snapshots = [this](const std::string& name) {
    const json causes = record_in(name).at("stalls").at("causes");
    return std::any_of(causes.begin(), causes.end(),
                       [](const json& each) { return each.at("cause") == "snapshot"; });
  };
  const std::string summary = follow(0);
  EXPECT_TRUE(blames_snapshots("spikes")) << summary;
  follow(1);
  expect_in(read_file(here() / "spikes.html"), {"at a snapshot"});
  follow(2);
  EXPECT_FALSE(blames_snapshots("no-snapshots"));
}

TEST_F(HowTo, GetsAScorecard) {
  open("FAULTS", "Test failures",
       {{"chaos libraft", "chaos libraft --fault kill-follower@200ms --warmup 0 --measure 1s"}});
  ASSERT_EQ(blocks_.size(), 3U);
  expect_in(follow(0), {"Fault scorecard", "outage, s", "\nkill-follower@200ms "});
  expect_in(follow(1),
            {"| fault | system | runs | outage, s | recovery, s | failed/run | safety |"});
  expect_in(read_file(here() / "results/chaos/report.html"),
            {"<h3>Latency during faults", "\"text\":\"kill-follower (node"});
  const json card = json::parse(run({"analyze", "results/chaos", "--json"}).out).at("scorecard");
  ASSERT_EQ(card.size(), 1U);
  EXPECT_EQ(card[0]["runs"], 3);
}

TEST_F(HowTo, RehearsesAnUpgrade) {
  open("FAULTS", "Rehearse an upgrade",
       {{"15s --fault rolling-restart@2s", "3s --fault rolling-restart@0"},
        {"15s --fault rolling-restart:./new-server@2s",
         "3s --fault rolling-restart:./new-server@0"}});
  ASSERT_EQ(blocks_.size(), 2U);
  std::filesystem::create_directories(here());
  std::filesystem::create_symlink(RAFTPERF_PROGRAM "-libraft-server", here() / "new-server");
  expect_in(follow(0), {"\nrolling-restart (node", "\n  stopped ", "after SIGTERM"});
  follow(1);
  expect_in(read_file(here() / "results/upgrade/run.json"),
            {"runs " + std::filesystem::canonical(here()).string() + "/new-server"});
}

TEST_F(HowTo, ChecksAPartition) {
  if (!has_namespaces() || !std::filesystem::exists(RAFTPERF_PROGRAM "-linearizability")) {
    GTEST_SKIP() << "needs user namespaces, nft and the linearizability checker";
  }
  open("FAULTS", "Test failures");
  expect_in(follow(2), {"\nisolate-leader (node", "\n  healed ", "2 ms requested", "\nhistory "});
  const json safety = record_in("partition")["safety"];
  EXPECT_EQ(safety["status"], "ok") << safety;
}

TEST_F(HowTo, PreviewsZones) {
  if (!has_namespaces()) {
    GTEST_SKIP() << "needs user namespaces and nft";
  }
  open("FLEET", "Without a fleet");
  ASSERT_EQ(blocks_.size(), 1U);
  expect_in(follow(0), {"0.4 ms requested"});
  EXPECT_GE(record_in("zones")["response_ns"]["p50"], 200'000);
}

TEST_F(HowTo, MeasuresBothSidesOfAChange) {
  open("REGRESSIONS", "Best value of a setting",
       {{"\"2s\"", "\"0s\""}, {"\"5s\"", "\"200ms\""}, {"repeats = 5", "repeats = 1"}});
  open("REGRESSIONS", "A fixed target");
  ASSERT_EQ(blocks_.size(), 3U);
  follow(0);
  expect_in(read_file(here() / "results/ab/sweep.csv"),
            {",set=snapshot_threshold=100000,", ",set=snapshot_threshold=1000,"});
  follow(2);
  EXPECT_EQ(record_in("gate")["books"]["scheduled"], 500);
}

TEST_F(HowTo, ChecksABranch) {
  const std::string brief = " --repeats 2 --threads 2 --measure 300ms";
  const std::string ab = "libraft ./old ./new --out results/branch" + brief;
  open("REGRESSIONS", "Check your branch",
       {{"openraft $old $new --out results/branch\n", ab + "\n"},
        {"openraft $old $new --out results/branch --margin", ab + " --margin"},
        {"executable=$old executable=$new", "executable=./old executable=./new"}});
  ASSERT_EQ(blocks_.size(), 3U);
  for (const char* name : {"old", "new"}) {
    std::filesystem::copy_file(RAFTPERF_PROGRAM "-libraft-server", here() / name);
  }
  std::ofstream(here() / "new.version") << "1.0 (commit 5d6e7f8)\n";
  const std::string table = follow(0);
  expect_in(read_file(here() / "results/branch/report.html"), {"libraft 1.0 (commit 5d6e7f8)"});
  const std::string rows = read_file(here() / "results/branch/sweep.csv");
  expect_in(rows,
            {",executable=./old executable_checksum=", ",executable=./new executable_checksum="});
  if (rows.find(",INVALID,") != std::string::npos) {
    GTEST_SKIP() << "the machine made a run INVALID, which the guide's next step would repeat";
  }
  expect_in(table, {"\nversions    libraft 1.0 (commit 5d6e7f8)\n"});
  expect_in(table, {"For libraft, ", "\n./old ", "\n./new "});
  const int status = shell(blocks_.at(1)).status;
  const std::map<int, std::string> outcomes{
      {0, "No regression"}, {1, "UNDECIDED"}, {5, "REGRESSION"}};
  ASSERT_TRUE(outcomes.contains(status)) << status;
  expect_in(read_file(here() / "comment.md"), {outcomes.at(status), "| ./new |"});
  EXPECT_EQ(read_file(here() / "results/branch/sweep.csv"), rows);
  expect_in(follow(2), {"executable=./new", "ok ops/s"});
}

TEST_F(HowTo, TheGatePassesOnlyWithoutARegression) {
  open("REGRESSIONS", "Best value of a setting");
  std::filesystem::create_directories(here() / "results/ab");
  const auto gate = [&](int repeats, int candidate_us) {
    std::ofstream table(here() / "results/ab/sweep.csv");
    table << "system,offered_per_s,achieved_per_s,p50_us,p99_us,dropped,measure_s,burst,variant\n";
    for (int i = 0; i < repeats; ++i) {
      table << fmt::format("a,100,100,{},900,0,5,1,set=snapshot_threshold=100000\n", 400 + i)
            << fmt::format("a,100,100,{},900,0,5,1,set=snapshot_threshold=1000\n",
                           candidate_us + i);
    }
    table.close();
    return shell(blocks_.at(1)).status;
  };
  EXPECT_EQ(gate(5, 400), 0);
  EXPECT_EQ(gate(5, 300), 0);
  EXPECT_EQ(gate(5, 500), 1);
  EXPECT_EQ(gate(2, 400), 1) << "too few runs";
  EXPECT_EQ(gate(0, 400), 2) << "no runs";
}

}  // namespace

}  // namespace raftperf::e2e
