// SPDX-License-Identifier: Apache-2.0
//
// Holds today's tool to the samples in tests/releases.
#include <fstream>
#include <set>
#include <sstream>

#include "record/results_folder.h"
#include "tests/e2e/fixture.h"

namespace raftperf::e2e {
namespace {

namespace fs = std::filesystem;
using nlohmann::json;

std::vector<fs::path> releases() {
  return {fs::absolute("tests/releases/050dc33"), fs::absolute("tests/releases/b0910d5"),
          fs::absolute("tests/releases/739abb0"), fs::absolute("tests/releases/739149b8")};
}

Words split(const std::string& text, char separator) {
  Words parts;
  std::istringstream stream(text);
  for (std::string part; std::getline(stream, part, separator);) {
    parts.push_back(part);
  }
  return parts;
}

Words columns_of(const fs::path& table) { return split(split(read_file(table), '\n').at(0), ','); }

/// Every field of `old` is in `now`, with the same type. Null and empty lists depend on the run.
void expect_fields(const json& old, const json& now, const std::string& path) {
  if (old.is_null() || now.is_null()) {
    return;
  }
  ASSERT_STREQ(old.type_name(), now.type_name()) << path;
  if (old.is_array() && !old.empty() && !now.empty()) {
    expect_fields(old.front(), now.front(), path + "[]");
  } else if (old.is_object()) {
    for (const auto& field : old.items()) {
      EXPECT_TRUE(now.contains(field.key())) << path << "." << field.key();
      expect_fields(field.value(), now.value(field.key(), json()), path + "." + field.key());
    }
  }
}

class Releases : public LibraftTest {
 protected:
  void expect_json(const std::string& sample, const Words& arguments,
                   const std::vector<fs::path>& of = releases()) {
    const Ended ended = start(arguments + Words{"--json"}).wait(3 * kLong);  // For the selftest.
    const json now = json::parse(ended.out, nullptr, false);
    ASSERT_TRUE(now.is_structured() && !now.empty()) << sample << ended.out << ended.err;
    for (const fs::path& release : of) {
      json old = json::parse(read_file(release / "json" / (sample + ".json")));
      if (sample == "analyze" && old.is_array()) {
        old = {{"series", old}};  // The releases conflict, and the later one wins.
      }
      expect_fields(old, now, release.filename() / sample);
    }
  }
};

TEST_F(Releases, EveryCommandAndFlagExists) {
  // The help omits these. aliases_test.cc covers them.
  const std::set<Words> unlisted{{"fleet", "--env"},
                                 {"client", "--nodes"},
                                 {"client", "--cluster-size"},
                                 {"client", "--port-base"}};
  for (const fs::path& release : releases()) {
    const Words lines = split(read_file(release / "commands.txt"), '\n');
    ASSERT_GT(lines.size(), 20U);
    for (const std::string& line : lines) {
      const Words command = split(line.substr(0, line.find(" -")), ' ');
      const Words parent(command.begin(), command.end() - 1);
      std::string help = run(command + Words{"--help"}).out;
      EXPECT_NE(help.find("Usage:"), std::string::npos) << line;
      EXPECT_NE(help, run(parent + Words{"--help"}).out) << line;
      std::replace(help.begin(), help.end(), ',', ' ');
      for (const std::string& flag : split(line, ' ')) {
        if (flag.starts_with('-') && !unlisted.contains({command.back(), flag})) {
          EXPECT_NE(help.find(" " + flag + " "), std::string::npos) << flag << " of " << line;
        }
      }
    }
  }
}

TEST_F(Releases, RecordsOfEveryFormatOpenWhole) {
  for (const char* name :
       {"70c1974/open", "050dc33/closed", "050dc33/fault", "b0910d5/closed", "b0910d5/fault",
        "739abb0/closed", "739abb0/fault", "67e7a605/closed", "67e7a605/fault", "739149b8/fault",
        "739149b8/kubernetes", "739149b8/replace", "9db73ab3/closed", "9db73ab3/fault",
        "a1a605fe/fault", "a1a605fe/writes", "a1a605fe/random/2"}) {
    const fs::path folder = fs::absolute("tests/releases") / name;
    const auto opened = record::read_record(folder / "run.json");
    ASSERT_TRUE(opened.ok()) << opened.error();
    const json now = json::parse(record::to_json(*opened).dump()).flatten();
    const json old = json::parse(read_file(folder / "run.json")).flatten();
    for (const auto& field : old.items()) {
      if (!field.value().is_null() && field.key() != "/record_version") {
        EXPECT_EQ(now.value(field.key(), json()), field.value()) << name << field.key();
      }
    }
    const Ended report = run({"report", folder});
    EXPECT_EQ(report.status, opened->safety.status == SafetyStatus::kViolated ? 1 : 0)
        << name << report.err;
  }
}

TEST_F(Releases, AnalysesOfOldTablesKeepTheirFields) {
  for (const fs::path& release : releases()) {
    expect_json("analyze", {"analyze", release / "sweep"});
  }
  // Only the later tables have the columns `nodes` and `version`, which `asked` repeats.
  const fs::path later = releases().at(1);
  expect_json("compare", {"compare", later / "sweep", later / "sweep-interrupted"},
              {releases().at(0), later, releases().at(2)});
  // Those tables have few of the costs.
  const fs::path latest = releases().at(3);
  expect_json("compare",
              {"compare", latest / "open", latest / "sweep", "--between", "profile=native",
               "profile=uniform"},
              {latest});
}

TEST_F(Releases, AnOldSweepKeepsItsFigures) {
  for (const fs::path& release : {releases().at(2), releases().at(3)}) {
    const json old = json::parse(read_file(release / "json/analyze.json"))["series"].flatten();
    const json now =
        json::parse(run({"analyze", release / "sweep", "--json"}).out)["series"].flatten();
    ASSERT_GT(old.size(), 20U);
    for (const auto& field : old.items()) {
      if (field.value().is_number()) {
        EXPECT_EQ(now.value(field.key(), json()), field.value()) << release << field.key();
      }
    }
  }
}

TEST_F(Releases, AnOldSearchStillOpens) {
  for (const fs::path& release : {releases().at(2), releases().at(3)}) {
    expect_fields(json::parse(read_file(release / "json/analyze-search.json")),
                  json::parse(run({"analyze", release / "search", "--p99", "50ms", "--json"}).out),
                  release.filename() / "analyze-search");
  }
}

TEST_F(Releases, AnalysesOfABenchAndOfSingleRunsKeepTheirFields) {
  const fs::path release = releases().at(3);
  for (const std::string name : {"bench", "fault", "kubernetes", "replace"}) {
    expect_fields(json::parse(read_file(release / "json" / ("analyze-" + name + ".json"))),
                  json::parse(run({"analyze", release / name, "--json"}).out), name);
  }
}

TEST_F(Releases, TablesWithSlicesKeepTheirFieldsAndAreRankedByUninterruptedRuns) {
  const fs::path release = fs::absolute("tests/releases/9db73ab3");
  std::map<std::string, json> answers;
  for (const std::string name : {"bench", "ab"}) {
    const json now = json::parse(run({"analyze", release / name, "--json"}).out);
    expect_fields(json::parse(read_file(release / "json" / ("analyze-" + name + ".json"))), now,
                  name);
    answers[name] = now["answer"];
  }
  const json& systems = answers["bench"]["systems"];
  EXPECT_DOUBLE_EQ(answers["bench"]["pairs"][0]["max_throughput"]["ratio"].get<double>(),
                   systems[0]["max_throughput"]["rate_per_s"].get<double>() /
                       systems[1]["max_throughput"]["rate_per_s"].get<double>());
  const json& values = answers["ab"]["settings"][0]["values"];
  EXPECT_DOUBLE_EQ(
      answers["ab"]["pairs"][0]["ratio"].get<double>(),
      values[0]["achieved_per_s"].get<double>() / values[1]["achieved_per_s"].get<double>());
  EXPECT_EQ(run({"analyze", release / "chaos"}).status, 0);
}

TEST_F(Releases, TablesOfEveryExperimentKeepTheFieldsOfTheirAnalyses) {
  const fs::path release = fs::absolute("tests/releases/a1a605fe");
  for (const std::string name : {"ab", "bench", "search", "chaos"}) {
    const Ended ended = run({"analyze", release / name, "--json"});
    ASSERT_EQ(ended.status, 0) << name << ended.err;
    expect_fields(json::parse(read_file(release / "json" / ("analyze-" + name + ".json"))),
                  json::parse(ended.out), name);
  }
}

TEST_F(Releases, TheFirstStaticHttpDescriptionRuns) {
  const Ended ended = run({"run", releases().front() / "systems/static-http/system.toml",
                           "--cluster-size", "1", "--port-base", port(), "--rate", "100",
                           "--warmup", "0", "--measure", "200ms", "--out", out()});
  EXPECT_EQ(read_record().safety.status, SafetyStatus::kOk) << ended.out << ended.err;
  EXPECT_GT(read_record().books.ok, 0U);
}

TEST_F(Releases, ARunKeepsItsFieldsAndColumnOrder) {
  expect_json("run-stdout", run_libraft({"--rate", "500", "--warmup", "0", "--measure", "1s"}));
  for (const char* table :
       {"050dc33/fault/timeline.csv", "b0910d5/fault/timeline.csv", "b0910d5/fault/nodes.csv",
        "739abb0/fault/timeline.csv", "739abb0/fault/nodes.csv", "739149b8/fault/timeline.csv",
        "739149b8/fault/nodes.csv"}) {
    const Words old = columns_of(fs::path("tests/releases") / table);
    Words now = columns_of(out() / fs::path(table).filename());
    now.resize(old.size());
    EXPECT_EQ(now, old);
  }
}

TEST_F(Releases, ASweepKeepsItsFieldsAndColumns) {
  std::ofstream(here() / "plan.toml")
      << "systems = ['sim', 'libraft']\nrate = [500, 1000]\nwarmup = 0\n"
         "measure = '300ms'\nport_base = "
      << port() << "\n";
  expect_json("sweep-dry-run", {"sweep", "plan.toml", "--dry-run"});
  expect_json("sweep", {"sweep", "plan.toml", "--systems", "sim", "--out", out()});
  const Words now = columns_of(out() / "sweep.csv");
  for (const fs::path& release : releases()) {
    for (const std::string& column : columns_of(release / "sweep/sweep.csv")) {
      EXPECT_EQ(std::count(now.begin(), now.end(), column), 1) << column;
    }
  }
}

TEST_F(Releases, ASearchKeepsItsFields) {
  expect_json("search", {"search", "sim", "--threads", "4", "--set", "servers=1,service_time=500us",
                         "--p99", "0.05", "--warmup", "0", "--measure", "300ms", "--precision",
                         "50", "--within", "40s"});
}

TEST_F(Releases, StatusCommandsKeepTheirFields) {
  expect_json("systems", {"systems"});
  expect_json("selftest", {"selftest"});
  ASSERT_EQ(run({"cluster", "up", "libraft", "--port-base", port(), "--limit", "2m"}).status, 0);
  expect_json("cluster-status", {"cluster", "status", "libraft"});
  EXPECT_EQ(run({"cluster", "down", "libraft"}).status, 0);
}

}  // namespace
}  // namespace raftperf::e2e
