// SPDX-License-Identifier: Apache-2.0
//
// Files that users edit or own: how they are read, and that no command destroys them.
#include <fstream>

#include "tests/e2e/fixture.h"

namespace raftperf::e2e {
namespace {

namespace fs = std::filesystem;

const std::string kHeader =
    "system,offered_per_s,achieved_per_s,p50_us,p99_us,dropped,measure_s,burst";
const std::string kRecord = "s/sim-open-20-r1/run.json";

testing::AssertionResult shows(const std::string& text, const std::string& part) {
  return testing::AssertionResult(text.find(part) != std::string::npos) << text;
}

std::string sample(const std::string& name) {
  return fs::absolute("src/results/record/csv_corpus/" + name + ".csv");
}

class UserFiles : public ToolTest {
 protected:
  void put(const std::string& name, const std::string& text) {
    fs::create_directories((here() / name).parent_path());
    std::ofstream(here() / name) << text;
  }
  std::string get(const std::string& name) { return read_file(here() / name); }

  /// One point with so few operations that it is INVALID, and so repeated, on any machine.
  Ended sweep(const Extras& extras = {}) {
    put("plan.toml", "systems = ['sim']\nrate = 20\nwarmup = 0\nmeasure = '100ms'\n");
    return run({"sweep", "plan.toml", "--out", "s"}, extras);
  }
  void edit_record(const std::string& key, const nlohmann::json& value) {
    auto json = nlohmann::json::parse(get(kRecord));
    json[key] = value;
    put(kRecord, json.dump());
  }
  void expect_refusal(const Words& words, const std::string& message) {
    const Ended ended = run(words);
    EXPECT_EQ(ended.status, 2) << message;
    EXPECT_TRUE(shows(ended.err, message));
  }
};

TEST_F(UserFiles, ARefusedCommandChangesNothing) {
  const std::string table = read_file(sample("own-column"));
  put("mine/sweep.csv", table);
  expect_refusal({"search", "sim", "--out", "mine"}, "mine");
  expect_refusal({"report", "mine", "-o", "mine/sweep.csv"}, "not a raftperf report");
  EXPECT_EQ(get("mine/sweep.csv"), table);
  EXPECT_EQ(run({"report", "mine"}).status, 0);
  EXPECT_EQ(run({"report", "mine"}).status, 0) << "replaces its own page";
}

TEST_F(UserFiles, ChartsReplaceOnlyCharts) {
  const Words report{"report", sample("own-column"), "--charts", "c"};
  ASSERT_EQ(run(report).status, 0);
  const fs::path chart = fs::path(*fs::directory_iterator(here() / "c")).replace_extension("svg");
  put(chart, "mine");
  const std::string err = run(report).err;
  EXPECT_TRUE(shows(err, "not a raftperf chart"));
  EXPECT_EQ(err.find("not a raftperf"), err.rfind("not a raftperf")) << "the others are replaced";
  EXPECT_EQ(get(chart), "mine");
}

TEST_F(UserFiles, ARepeatedPointKeepsEverything) {
  sweep();
  const std::string first = get(kRecord);
  put("s/report.html", "my page");
  put("s/unmeasured.json", "my notes");
  EXPECT_TRUE(shows(sweep().out, "kept in s/superseded"));
  EXPECT_EQ(get("s/superseded/1-sim-open-20-r1/run.json"), first);
  EXPECT_EQ(get("s/superseded/1-report.html"), "my page");
  EXPECT_EQ(get("s/superseded/1-unmeasured.json"), "my notes");
  EXPECT_TRUE(shows(run({"analyze", "s"}).err, "1 row left out"))
      << "the earlier one is not counted";
}

TEST_F(UserFiles, AResumeRefusesOtherVersionsAndChangesNothing) {
  sweep();
  const std::string table = kHeader + ",folder\nsim,20,20,1,1,0,1,1,sim-open-20-r1\n";
  put("s/sweep.csv", table);
  for (const char* key : {"measurement_version", "record_version"}) {
    edit_record(key, 99);
    const std::string edited = get(kRecord);
    expect_refusal({"sweep", "plan.toml", "--out", "s"}, "version 99");
    EXPECT_EQ(get(kRecord), edited);
    EXPECT_EQ(get("s/sweep.csv"), table);
  }
}

TEST_F(UserFiles, AViolationSurvivesAResumeEvenWithoutItsRow) {
  sweep();
  edit_record("safety", {{"status", "violated"}, {"detail", "6 missing"}});
  const std::string evidence = get(kRecord);
  put("s/sweep.csv", kHeader + "\n");
  const Ended ended = sweep();
  EXPECT_EQ(ended.status, 1);
  EXPECT_TRUE(shows(ended.out, "1 of 1 points are done"));
  EXPECT_TRUE(shows(ended.out, "SAFETY VIOLATED: sim (sim-open-20-r1): 6 missing"));
  EXPECT_EQ(get(kRecord), evidence);
}

TEST_F(UserFiles, AViolationInAnOlderTableLeadsAndFailsEveryCommand) {
  const std::string good = kHeader + ",missing,rig_reasons\na,10,10,1,2,0,30,1,0,\n";
  put("good.csv", good);
  for (const char* evidence : {"6,\n", ",replicas_differ\n"}) {
    put("bad.csv", good + "a,20,20,1,2,0,30,1," + evidence);
    for (const Words& words : {Words{"analyze"}, Words{"report"}, Words{"compare", "good.csv"}}) {
      const Ended ended = run(words + Words{"bad.csv"});
      EXPECT_EQ(ended.status, 1) << words[0];
      EXPECT_TRUE(ended.out.starts_with("SAFETY VIOLATED")) << ended.out.substr(0, 200);
    }
  }
}

TEST_F(UserFiles, TheUmaskApplies) {
  sweep({.shell = "umask 077"});
  ASSERT_TRUE(fs::exists(here() / kRecord));
  for (const auto& entry : fs::recursive_directory_iterator(here() / "s")) {
    EXPECT_EQ(entry.status().permissions() & ~fs::perms::owner_all, fs::perms::none)
        << entry.path();
  }
}

TEST_F(UserFiles, MixedMeasurementVersionsAreLabelled) {
  put("t.csv",
      kHeader +
          ",measurement_version\na,9,9,1,2,0,30,1,2\na,9,9,1,2,0,30,1,4\nb,9,9,1,2,0,30,1,4\n");
  const std::string text = run({"analyze", "t.csv", "--markdown"}).out;
  for (const char* label :
       {"a, measurement version 2", "a, measurement version 4", "b, measurement version 4"}) {
    EXPECT_TRUE(shows(text, label));
  }
  EXPECT_TRUE(shows(run({"report", "t.csv"}).out, "Measurement versions 2, 4 are mixed"));
}

TEST_F(UserFiles, SavedTablesGiveTheRightRate) {
  const std::map<std::string, int> rates{{"verdict-case", 5000},
                                         {"total-row", 10'000},
                                         {"no-final-newline", 10'000},
                                         {"r-na", 5000},
                                         {"title-row", 5000}};
  for (const auto& [name, rate] : rates) {
    auto json = nlohmann::json::parse(run({"analyze", sample(name), "--json"}).out);
    EXPECT_EQ(json["answer"]["systems"].size(), 1U) << name;
    EXPECT_EQ(json["answer"]["systems"][0]["rate_per_s"], rate) << name;
  }
  EXPECT_TRUE(shows(run({"analyze", sample("total-row")}).err, "line 4: 'Total'"));
  EXPECT_TRUE(shows(run({"analyze", sample("empty-p99"), "--markdown"}).out, "no p99_us"));
}

TEST_F(UserFiles, AmbiguousOrBrokenInputIsNamed) {
  expect_refusal({"analyze", sample("thousands-points")}, "'10.000' can be read in two ways");
  put("t.csv", kHeader + ",rig\na,9,9,1,2,0,30,1,bad\n");
  expect_refusal({"analyze", "t.csv"}, "line 2: rig: 'bad' is unknown");
  put("run.json", "{\n\"a\": 1,}\n");
  expect_refusal({"analyze", "run.json"}, "line 2: invalid JSON");
  put("d/T.CSV", kHeader + "\na,9,9,1,2,0,30,1\nA,9,9,1,2,0,30,1\n");
  EXPECT_TRUE(shows(run({"analyze", "d"}).out, "A and a count as different systems"));
  // Two steps do not fit into the window, so nothing runs.
  expect_refusal({"run", "sim", "--rate", "12,500", "--measure", "1s"},
                 "12/s then 500/s; for one rate of 12,500/s write 12500");
}

TEST_F(UserFiles, NamesStayTextInMarkdown) {
  const std::string text = run({"analyze", sample("names"), "--markdown"}).out;
  EXPECT_TRUE(shows(text, "| \\<!-- a\\|b |"));
  EXPECT_TRUE(shows(text, "| two lines |"));
  EXPECT_FALSE(shows(text, "><img"));
}

TEST_F(UserFiles, ArrivalsMayHaveAByteOrderMark) {
  put("due.txt", "\uFEFF0.001\r\n0.002\r\n");
  run({"run", "sim", "--arrival", "due.txt", "--measure", "100ms", "--out", out()});
  EXPECT_EQ(read_record().books.scheduled, 2U);
}

TEST_F(UserFiles, APlanTakesAutomaticWarmUp) {
  put("plan.toml", "systems = ['sim']\nrate = 20\nwarmup = 'auto'\n");
  EXPECT_TRUE(shows(run({"sweep", "plan.toml", "--dry-run"}).out, "1 of 1 points to measure"));
}

TEST_F(UserFiles, InputPastALimitIsRefused) {
  put("r/huge.csv", "");
  fs::resize_file(here() / "r/huge.csv", 300U << 20U);  // sparse
  for (const Words& words : {Words{"analyze"}, Words{"sweep"}, Words{"run", "sim", "--arrival"},
                             Words{"run", "sim", "--config"}}) {
    expect_refusal(words + Words{"r/huge.csv"}, "huge.csv: larger than the limit");
  }
  const std::string deep = std::string(60'000, '[') + std::string(60'000, ']');
  put("r/run.json", deep);
  put("r/unmeasured.json", deep);
  put("r/long.csv", std::string(2'000'000, ','));
  put("r/wide.csv", kHeader + std::string(2000, ','));
  std::string rows = kHeader;
  for (int i = 0; i <= 50'000; ++i) {
    rows += "\na";
  }
  put("r/many.csv", rows);
  put("r/good.csv", read_file(sample("r-na")));
  const Ended ended = run({"analyze", "r"});
  EXPECT_EQ(ended.status, 0);
  for (const char* message :
       {"run.json: line 1: nested deeper", "unmeasured.json: line 1: nested deeper",
        "long.csv: line 1: longer", "1024 columns", "50000 rows"}) {
    EXPECT_TRUE(shows(ended.err, message));
  }
}

}  // namespace
}  // namespace raftperf::e2e
