// SPDX-License-Identifier: Apache-2.0
//
// The two commands that answer "did my change help?" and "how much does it carry?". Their
// rules are tested without a clock (src/reports/analysis); here they meet files, runs and a
// terminal.
#include <algorithm>
#include <fstream>
#include <sstream>

#include "analysis/rows_for_test.h"
#include "record/results_folder.h"
#include "record/sweep_row.h"
#include "tests/e2e/fixture.h"

namespace raftperf::e2e {
namespace {

class Compare : public ToolTest {
 protected:
  /// Five repeats at each of two rates.
  void write_table(const std::string& name, const std::string& variant, std::int64_t p50_us) {
    std::ofstream file(here() / name);
    file << analysis::sweep_csv_header();
    for (const double rate : {1000.0, 20'000.0}) {
      for (std::int64_t repeat = 0; repeat < 5; ++repeat) {
        analysis::SweepRow row = analysis::comfortable(rate, p50_us + repeat);
        row.variant = variant;
        row.rig = RigStatus::kValid;
        row.measurement_version = 1;
        file << analysis::sweep_csv_line(row);
      }
    }
  }
};

TEST_F(Compare, SaysInWordsWhetherItHelped) {
  write_table("a.csv", "set=pipeline=1", 500);
  write_table("b.csv", "set=pipeline=4", 400);
  const Ended text = run({"compare", "a.csv", "b.csv"});
  EXPECT_EQ(text.status, 0) << text.err;
  EXPECT_NE(text.out.find("changed   set: pipeline=1 in A, pipeline=4 in B\n"), std::string::npos)
      << text.out;
  EXPECT_TRUE(text.out.ends_with("B against A: better in p50, p99; equal in achieved, failed\n"))
      << text.out;
  std::istringstream lines(text.out);
  for (std::string line; std::getline(lines, line);) {
    EXPECT_LE(line.size(), 80U) << line;
  }
  const auto json = nlohmann::json::parse(run({"compare", "a.csv", "b.csv", "--json"}).out);
  EXPECT_EQ(json["together"]["p50_us"]["verdict"], "better");
  EXPECT_EQ(json["points"].size(), 2U);
}

TEST_F(Compare, OneFolderIsPartedByWhatWasAsked) {
  write_table("a.csv", "set=pipeline=1", 500);
  write_table("b.csv", "set=pipeline=4", 400);
  const Ended whole = run({"compare", "."});
  EXPECT_EQ(whole.status, 2);
  EXPECT_NE(whole.err.find("--between, with two of: set=pipeline=1 set=pipeline=4"),
            std::string::npos)
      << whole.err;
  const Ended parted = run({"compare", ".", "--between", "set=pipeline=4", "set=pipeline=1"});
  EXPECT_NE(parted.out.find("B against A: worse in p50, p99"), std::string::npos) << parted.out;
  const Ended mistyped = run({"compare", ".", "--between", "set=pipeline=4", "set=pipelin=1"});
  EXPECT_EQ(mistyped.status, 2);
  EXPECT_NE(mistyped.err.find("did you mean 'set=pipeline=1'?"), std::string::npos) << mistyped.err;
}

class Search : public ToolTest {
 protected:
  /// The longest time for which the machine stopped the client in any trial.
  [[nodiscard]] double longest_pause_s(const std::vector<analysis::SweepRow>& rows) const {
    std::int64_t longest = 0;
    for (const analysis::SweepRow& row : rows) {
      const auto trial = record::read_record(out() / row.folder / "run.json");
      EXPECT_TRUE(trial.ok()) << row.folder;
      if (trial) {
        longest = std::max({longest, trial->turn_gap.max.value_or(0), trial->lag.max.value_or(0)});
      }
    }
    return 1e-9 * static_cast<double>(longest);
  }
};

TEST_F(Search, LeavesARecordOfEveryRunAndSaysWhereTheEdgeIs) {
  // 20 servers that take 20 ms each complete 1,000 a second, which any machine can offer.
  const Ended ended = run({"search", "sim", "--set", "servers=20,service_time=20ms", "--p99", "1s",
                           "--threads", "15", "--warmup", "100ms", "--measure", "300ms",
                           "--precision", "20", "--within", "60s", "--json", "--out", out()});
  SCOPED_TRACE(ended.out + ended.err);
  const auto json = nlohmann::json::parse(ended.out);
  const auto table = analysis::read_sweep_csv(read_file(out() / "sweep.csv"));
  ASSERT_TRUE(table.ok()) << table.error();
  const auto closed = std::ranges::count(table->rows, "closed", &analysis::SweepRow::mode);
  ASSERT_EQ(std::ssize(table->rows), std::ssize(json["runs"]) + closed);
  const double pause_s = longest_pause_s(table->rows);
  const auto& system = json["answer"]["systems"][0];
  if (system["rate_per_s"].is_null()) {
    ASSERT_GT(pause_s, 0.09) << "only a pause of 5 % of a hold can refute the lowest rate";
    ASSERT_NE(ended.status, 0);
    ASSERT_FALSE(json["found"]);
    GTEST_SKIP() << "the machine paused for " << pause_s << " s, so the search found no rate";
  }
  EXPECT_EQ(ended.status, json["failed_by_rig"] == true ? 1 : 0);
  EXPECT_TRUE(json["found"]);
  // A pause of the client moves responses into or out of a short window.
  const double moved_per_s = 1000 * pause_s / 0.3;
  for (const auto& rate : {system["rate_per_s"], json["highest_passing_per_s"]}) {
    ASSERT_TRUE(rate.is_number());
    EXPECT_GE(rate, 500 - moved_per_s);
    EXPECT_LE(rate, 1250 + moved_per_s);
  }
  ASSERT_TRUE(json["lowest_failing_per_s"].is_number());
  EXPECT_LE(json["lowest_failing_per_s"], 1500 + moved_per_s);
  EXPECT_NEAR(system["max_throughput"]["rate_per_s"].get<double>(), 1000, 150);
  const auto stored = nlohmann::json::parse(run({"analyze", out(), "--json"}).out)["answer"];
  EXPECT_EQ(stored["target"], json["target"]);
  EXPECT_EQ(stored["systems"][0]["rate_per_s"], system["rate_per_s"]);
  EXPECT_EQ(stored["systems"][0]["confirmed_per_s"], system["confirmed_per_s"]);
  EXPECT_NE(run({"report", out()}).out.find("With p99 up to 1 s sim sustains"), std::string::npos);
  const auto asked = nlohmann::json::parse(run({"analyze", out(), "--p99", "10ms", "--json"}).out);
  EXPECT_TRUE(asked["answer"]["systems"][0]["rate_per_s"].is_null()) << "each takes 20 ms";
}

TEST_F(Search, RefusesWhatItFindsByItself) {
  const std::map<std::string, Words> mistakes{
      {"unknown option '--rate'", {"--rate", "5000"}},
      {"--p99 ", {"--p99", "fast"}},
      {"--within 10s: 6 runs alone take ", {"--within", "10s"}},
      {"--precision 0", {"--precision", "0"}},
      {"a burst of 5000 is ", {"--burst", "5000"}},
  };
  for (const auto& [message, words] : mistakes) {
    const Ended ended = run(Words{"search", "sim", "--out", out()} + words);
    EXPECT_EQ(ended.status, 2) << message;
    EXPECT_NE(ended.err.find(message), std::string::npos) << message << " not in " << ended.err;
    EXPECT_FALSE(std::filesystem::exists(out())) << message;
  }
}

}  // namespace
}  // namespace raftperf::e2e
