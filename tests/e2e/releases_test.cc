// SPDX-License-Identifier: Apache-2.0
//
// Holds today's tool to the samples in tests/releases.
#include <algorithm>
#include <cmath>
#include <fstream>
#include <map>
#include <set>
#include <sstream>

#include "record/results_folder.h"
#include "tests/e2e/fixture.h"

namespace raftperf::e2e {
namespace {

namespace fs = std::filesystem;
using nlohmann::json;

/// The sample of today's interface. The other releases have only what users stored.
fs::path last_release() { return fs::absolute("tests/releases/9505dbab"); }

/// The files of this name in all releases.
std::set<fs::path> stored(const std::string& name) {
  std::set<fs::path> files;
  for (const auto& entry : fs::recursive_directory_iterator(fs::absolute("tests/releases"))) {
    if (entry.path().filename() == name) {
      files.insert(entry.path());
    }
  }
  EXPECT_FALSE(files.empty()) << name;
  return files;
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

/// The flags that a line of the command reference defines, or names as those of `run`.
Words flags_in(const std::string& line) {
  const bool is_row = line.starts_with("| `--");
  if (!is_row && !line.starts_with("As for ")) {
    return {};
  }
  std::string names = is_row ? line.substr(0, line.find(" | ")) : line;
  std::ranges::replace(names, '`', ' ');
  std::ranges::replace(names, ',', ' ');
  Words flags = split(names, ' ');
  std::erase_if(flags, [](const std::string& word) { return !word.starts_with('-'); });
  return flags;
}

std::map<Words, std::set<std::string>> flags_by_command(const std::string& reference) {
  const std::string heading = "## raftperf ";
  std::map<Words, std::set<std::string>> commands;
  std::set<std::string>* current = nullptr;
  for (const std::string& line : split(reference, '\n')) {
    if (line.starts_with(heading)) {
      current = &commands[split(line.substr(heading.size()), ' ')];
    } else if (current != nullptr && line.starts_with("It also has the options of")) {
      std::set<std::string> inherited = commands.at({"run"});
      std::ranges::for_each(flags_in(line), [&](const auto& lacking) { inherited.erase(lacking); });
      current->merge(inherited);
    } else if (current != nullptr) {
      const Words flags = flags_in(line);
      current->insert(flags.begin(), flags.end());
    }
  }
  return commands;
}

/// Every value of the file is in the record that was read from it.
void expect_whole(const fs::path& file, const record::RunRecord& opened) {
  const json now = json::parse(record::to_json(opened).dump()).flatten();
  json stored_record = json::parse(read_file(file));
  // What `run --json` adds is derived again by whoever reads it.
  stored_record.merge_patch({{"folder", nullptr}, {"conclusion", nullptr}});
  const json old = stored_record.flatten();
  for (const auto& field : old.items()) {
    if (!field.value().is_null() && field.key() != "/record_version" &&
        field.key() != "/target/met") {
      EXPECT_EQ(now.value(field.key(), json()), field.value()) << file << field.key();
    }
  }
}

class Releases : public LibraftTest {
 protected:
  void expect_json(const std::string& sample, const Words& arguments) {
    const Ended ended = start(arguments + Words{"--json"}).wait(3 * kLong);  // For the selftest.
    const json now = json::parse(ended.out, nullptr, false);
    ASSERT_TRUE(now.is_structured() && !now.empty()) << sample << ended.out << ended.err;
    expect_fields(json::parse(read_file(last_release() / "json" / (sample + ".json"))), now,
                  sample);
  }
};

TEST_F(Releases, EveryCommandAndFlagExists) {
  const auto released = flags_by_command(read_file(last_release() / "commands.md"));
  ASSERT_GT(released.at({"run"}).size(), 70U);
  const auto today = flags_by_command(run({"manual", "--markdown"}).out);
  for (const auto& [command, flags] : released) {
    ASSERT_TRUE(today.contains(command)) << command.back();
    for (const std::string& flag : flags) {
      EXPECT_TRUE(today.at(command).contains(flag)) << flag << " of " << command.back();
    }
  }
}

TEST_F(Releases, TheMarginOfP99AcceptsItsDefaultAndMore) {
  for (const char* margin : {"200%", "300%", "10000%"}) {
    const Ended ended = run({"ab", "libraft", "--between", "set=batch_max=64", "set=batch_max=8",
                             "--margin", "10%", "--p99-margin", margin, "--dry-run"});
    EXPECT_EQ(ended.status, 0) << ended.err;
    EXPECT_TRUE(has(ended.out, "12 of 12 points")) << ended.out;
  }
}

TEST_F(Releases, RecordsOfEveryFormatOpenWhole) {
  std::set<fs::path> files = stored("run.json");
  files.merge(stored("run-stdout.json"));
  for (const fs::path& file : files) {
    const auto opened = record::read_record(file);
    ASSERT_TRUE(opened.ok()) << file << opened.error();
    expect_whole(file, *opened);
  }
}

TEST_F(Releases, EveryRecordHasAReport) {
  for (const fs::path& file : stored("run.json")) {
    const std::string name = file.parent_path().filename();
    const bool is_violation = record::read_record(file)->safety.status == SafetyStatus::kViolated;
    const int status = is_violation ? 1 : name == "disk" || name == "failed-start" ? 4 : 0;
    const Ended report = run({"report", file.parent_path()});
    EXPECT_EQ(report.status, status) << file << report.err;
  }
}

TEST_F(Releases, TablesOfEveryFormatOpenWhole) {
  for (const fs::path& file : stored("sweep.csv")) {
    const std::string text = read_file(file);
    const auto table = analysis::read_sweep_csv(text);
    ASSERT_TRUE(table.ok()) << file << table.error();
    EXPECT_EQ(table->rows.size() + 1, split(text, '\n').size()) << file;
    EXPECT_EQ(table->extra_header, "") << file;
    EXPECT_EQ(analysis::read_sweep_csv(analysis::sweep_csv(table->rows))->rows, table->rows)
        << file;
    const Ended analysed = run({"analyze", file.parent_path(), "--json"});
    EXPECT_EQ(analysed.status, 0) << file << analysed.err;
  }
}

/// The numbers of an analysis, by their JSON pointer.
std::map<std::string, double> numbers_in(const std::string& analysis) {
  std::map<std::string, double> numbers;
  const json fields = json::parse(analysis).flatten();
  for (const auto& field : fields.items()) {
    if (field.value().is_number()) {
      numbers[field.key()] = field.value();
    }
  }
  return numbers;
}

TEST_F(Releases, ATableKeepsItsNumbersWhenSomeRunDirectoriesAreGone) {
  for (const fs::path& file : stored("sweep.csv")) {
    const auto with_runs = numbers_in(run({"analyze", file.parent_path(), "--json"}).out);
    const auto alone = numbers_in(run({"analyze", file, "--json"}).out);
    EXPECT_FALSE(alone.empty()) << file;
    for (const auto& [name, number] : alone) {
      ASSERT_TRUE(with_runs.contains(name)) << file << name;
      EXPECT_NEAR(with_runs.at(name), number, 1e-3 * std::abs(number)) << file << name;
    }
  }
  const std::string printed = run({"analyze", fs::absolute("tests/releases/bff8721c/bench")}).out;
  EXPECT_TRUE(has(printed, "289,000/s") && has(printed, "6,580/s")) << printed;
}

TEST_F(Releases, PlansOfEverySweepOpenWhole) {
  for (const fs::path& file : stored("plan.toml")) {
    const Ended ended = run({"sweep", file, "--dry-run", "--json"});
    ASSERT_EQ(ended.status, 0) << file << ended.err;
    EXPECT_EQ(ended.err, "") << file;
    EXPECT_EQ(json::parse(ended.out).at("to_do").size(), 4U)
        << "three rates and a repeat: " << file;
  }
}

TEST_F(Releases, AnalysesKeepTheirFields) {
  const fs::path release = last_release();
  expect_json("analyze", {"analyze", release / "sweep"});
  for (const std::string name : {"ab", "bench", "search", "chaos", "fault", "kubernetes"}) {
    expect_json("analyze-" + name, {"analyze", release / name});
  }
  expect_json("compare", {"compare", release / "open", release / "sweep", "--between",
                          "profile=native", "profile=uniform"});
}

TEST_F(Releases, AnOldSweepKeepsItsFigures) {
  for (const fs::path& file : stored("analyze.json")) {
    const fs::path release = file.parent_path().parent_path();
    const json old = json::parse(read_file(file))["series"].flatten();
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

TEST_F(Releases, AStoredSearchKeepsItsAnswer) {
  for (const std::string name : {"bench", "search"}) {
    const fs::path release = fs::absolute("tests/releases/9505dbab");
    const json old = json::parse(read_file(release / "json" / ("analyze-" + name + ".json")));
    const json now = json::parse(run({"analyze", release / name, "--json"}).out);
    ASSERT_FALSE(old["answer"]["systems"].empty());
    for (std::size_t i = 0; i < old["answer"]["systems"].size(); ++i) {
      for (const char* field : {"rate_per_s", "range_per_s", "confirmed_per_s", "confirmed_by",
                                "refuted_per_s", "bound_by", "max_throughput", "missed", "rank"}) {
        EXPECT_EQ(now["answer"]["systems"][i][field], old["answer"]["systems"][i][field])
            << name << " " << field;
      }
    }
  }
}

TEST_F(Releases, TablesWithSlicesAreRankedByUninterruptedRuns) {
  const fs::path release = fs::absolute("tests/releases/9db73ab3");
  std::map<std::string, json> answers;
  for (const std::string name : {"bench", "ab"}) {
    answers[name] = json::parse(run({"analyze", release / name, "--json"}).out)["answer"];
  }
  const json& systems = answers["bench"]["systems"];
  EXPECT_DOUBLE_EQ(answers["bench"]["pairs"][0]["max_throughput"]["ratio"].get<double>(),
                   systems[0]["max_throughput"]["rate_per_s"].get<double>() /
                       systems[1]["max_throughput"]["rate_per_s"].get<double>());
  const json& values = answers["ab"]["settings"][0]["values"];
  EXPECT_DOUBLE_EQ(
      answers["ab"]["pairs"][0]["ratio"].get<double>(),
      values[0]["achieved_per_s"].get<double>() / values[1]["achieved_per_s"].get<double>());
}

TEST_F(Releases, AReleasedDescriptionRuns) {
  const Ended ended = run({"run", last_release() / "systems/static-http/system.toml",
                           "--cluster-size", "1", "--port-base", port(), "--rate", "100",
                           "--warmup", "0", "--measure", "200ms", "--out", out()});
  EXPECT_GT(read_record().books.ok, 0U) << ended.out << ended.err;
}

TEST_F(Releases, ARunKeepsItsFieldsAndColumnOrder) {
  expect_json("run-stdout", run_libraft({"--rate", "500", "--warmup", "0", "--measure", "1s"}));
  for (const char* table : {"timeline.csv", "nodes.csv"}) {
    const Words old = columns_of(last_release() / "fault" / table);
    Words now = columns_of(out() / table);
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
  for (const std::string& column : columns_of(last_release() / "sweep/sweep.csv")) {
    EXPECT_EQ(std::ranges::count(now, column), 1) << column;
  }
}

TEST_F(Releases, ASearchKeepsItsFields) {
  expect_json("search", {"search", "sim", "--threads", "4", "--set", "servers=1,service_time=500us",
                         "--p99", "50ms", "--warmup", "0", "--measure", "300ms", "--precision",
                         "50", "--within", "40s"});
}

TEST_F(Releases, StatusCommandsKeepTheirFields) {
  expect_json("systems", {"systems"});
  expect_json("selftest", {"selftest"});
  ASSERT_EQ(run({"cluster", "start", "libraft", "--port-base", port(), "--limit", "2m"}).status, 0);
  expect_json("cluster-status", {"cluster", "status", "libraft"});
  EXPECT_EQ(run({"cluster", "stop", "libraft"}).status, 0);
}

}  // namespace
}  // namespace raftperf::e2e
