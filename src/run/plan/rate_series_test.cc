// SPDX-License-Identifier: Apache-2.0
//
// Traces with rates, and traces whose form the user names.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include "base/files.h"
#include "plan/arrival_file.h"
#include "plan/timestamp.h"

namespace raftperf::run {
namespace {

using namespace std::chrono_literals;
using Meaning = TraceForm::Meaning;

class TraceForms : public testing::Test {
 protected:
  TraceForms() {
    std::string name = std::filesystem::temp_directory_path() / "raftperf-forms-XXXXXX";
    file_ = std::filesystem::path(::mkdtemp(name.data())) / "trace.csv";
  }
  void TearDown() override { std::filesystem::remove_all(file_.parent_path()); }

  [[nodiscard]] Result<Arrivals> read(const std::string& text, const TraceForm& form = {},
                                      double speed = 1) const {
    EXPECT_TRUE(write_file(file_, text).ok());
    return read_arrivals(file_, speed, form);
  }

  /// How the file was read, or why it was refused.
  [[nodiscard]] std::string outcome_of(const std::string& text, const TraceForm& form = {}) const {
    const auto arrivals = read(text, form);
    return arrivals ? arrivals->reading : arrivals.error();
  }

  /// Three rows, a second apart. `{0}` is the date and time, and `{1}` a rate.
  static std::string series_of(const std::string& header, const std::string& row) {
    std::string text = header + "\n";
    for (const auto& [second, rate] : {std::pair(0, 1200), {1, 1500}, {2, 4800}}) {
      text +=
          fmt::format(fmt::runtime(row + "\n"), fmt::format("2026-03-02 09:00:0{}", second), rate);
    }
    return text;
  }

  std::filesystem::path file_;
};

TEST_F(TraceForms, ADashboardsExportIsReplayedAsRates) {
  const auto arrivals = read(series_of(R"("Time","puts/s")", "{0},{1}"), {}, 2).value();
  EXPECT_EQ(arrivals.reading,
            "7,500 arrivals in 3 s, up to 4,800/s: rates per second, from column 'puts/s'; "
            "--speed makes that up to 9,600/s");
  EXPECT_EQ(arrivals.due.count_before(500ms), 1200U);
  EXPECT_EQ(arrivals.due.end(), 1500ms);
  for (const std::string& text :
       {series_of("time,REQ/S,", "{0},{1},"),
        series_of("Requests per second;timestamp", "{1},0;{0}") + "Total;7500\n",
        std::string("second,qps\n0,1200\n1,1500\n2,4800\n"),
        std::string("ts,rps\n1700000002,4800\n1700000001,1500\n1700000000,1200\n")}) {
    EXPECT_TRUE(outcome_of(text).starts_with("7,500 arrivals in 3 s")) << text << outcome_of(text);
  }
}

TEST_F(TraceForms, ARateHoldsUntilTheNextRow) {
  const std::string text = "time,count\n0,60\n60,0\n120,30\n300,6\n";
  const auto due =
      read(text, {.meaning = Meaning::kRates, .unit = 1min, .missing = TraceForm::Missing::kHold})
          .value()
          .due;
  EXPECT_EQ(due.before(), (std::vector<std::uint64_t>{0, 60, 60, 150, 156}));
  EXPECT_EQ(due.end(), 360s);
  EXPECT_EQ(read("5\n0.5\n0.5\n", {.meaning = Meaning::kRates}).value().due.size(), 6U);
}

TEST_F(TraceForms, ADayOfRatesTakesMemoryOnlyForItsRows) {
  std::string text = "timestamp,rps\n";
  for (int second = 0; second < 86'400; ++second) {
    text += fmt::format("{},500000\n", 1'700'000'000 + second);
  }
  const load::Recording due = read(text).value().due;
  EXPECT_EQ(due.size(), 43'200'000'000U);
  EXPECT_EQ(due.edges().size(), 86'401U);
  EXPECT_EQ(due.busiest(0s, 24h), 500'000U);
}

TEST_F(TraceForms, TwoReadingsAreRefusedWithTheOptionThatChoosesOne) {
  const std::string ticks = "timestamp\n639000000000000000\n639000000020000000\n";
  struct Case {
    std::string text;
    const char* option;
    TraceForm form;
    const char* reading;
  };
  for (const Case& each :
       std::vector<Case>{{series_of("Time,Value", "{0},{1}"),
                          "--arrival-as rates (7,500 arrivals)",
                          {.meaning = Meaning::kRates},
                          "7,500 arrivals in 3 s"},
                         {series_of("Time,bytes", "{0},{1}"),
                          "--arrival-as times",
                          {.meaning = Meaning::kTimes},
                          "3 arrivals in 2 s"},
                         {series_of("Time,errors/s,requests", "{0},1,{1}"),
                          "--arrival-as rates",
                          {.meaning = Meaning::kRates, .column = "3"},
                          "7,500 arrivals"},
                         {series_of("Time,gets/s,puts/s", "{0},1,{1}"),
                          "--arrival-as rates",
                          {.column = "puts/s"},
                          "7,500 arrivals"},
                         {"offset,time_ms\n500,0\n501,10\n502,20\n",
                          "--arrival-as times",
                          {.meaning = Meaning::kTimes, .column = "time_ms"},
                          "3 arrivals in 0.02 s"},
                         {"gap,op\n10,put\n10,put\n10,put\n",
                          "--arrival-as gaps",
                          {.meaning = Meaning::kGaps, .column = "1", .unit = 1ms},
                          "3 arrivals in 0.03 s: gaps in ms"},
                         {"30\n10\n20\n",
                          "--arrival-as gaps",
                          {.meaning = Meaning::kGaps, .unit = 1ms},
                          "3 arrivals in 0.06 s"},
                         {ticks, "--arrival-unit", {.unit = kTick}, "2 arrivals in 2 s"}}) {
    EXPECT_EQ(read(each.text).code(), ErrorCode::kInvalid) << each.text;
    EXPECT_NE(outcome_of(each.text).find(each.option), std::string::npos) << outcome_of(each.text);
    EXPECT_TRUE(outcome_of(each.text, each.form).starts_with(each.reading))
        << outcome_of(each.text, each.form);
  }
}

TEST_F(TraceForms, AMistakeInASeriesLosesNoRowInSilence) {
  const std::string start = "time,rps\n0,10\n1,10\n2,10\n3,10\n4,10\n";
  for (const auto& [text, words] :
       {std::pair(start + "5,\n", "trace.csv:7: column 'rps' has no value"),
        {start + "5,NaN\n", "is not a rate"},
        {start + "5,-1\n", "is not a rate"},
        {start + "5,1.2 K\n", "is not a rate"},
        {start + "5,1e30\n", "more than any client"},
        {start + "5,\"1,200\"\n", "group thousands"},
        {start + "5,1,200\n", "too many cells"},
        {start + "soon,10\n", "'soon' is not a time"},
        {start + "4,10\n", ":7: its time repeats that of line 6"},
        {"time,node,rps\n0,a,5\n0,b,5\n0,c,5\n1,a,5\n1,b,5\n1,c,5\n", "may be one operation"},
        {"value,time\n5,0\n7,1\n9,2\n", "may be one operation"},
        {"time,rps\r0,10\r1,10\r", "lines end with CR"},
        {"time,rps\n0,\n1,\n", "add up to no operation"},
        {"time,rps\n46083.1,900\n46083.2,900\n", "serial dates"},
        {start + "400,10\n", "follows for 396s"},
        {"time\trps\n0\t1.200\n1\t1.500\n", "group thousands"},
        {"time;rps\n0;1.200\n1;1.500\n", "group thousands"},
        {"time,rps\n0,0\n1,0\n", "add up to no operation"}}) {
    EXPECT_EQ(read(text).code(), ErrorCode::kInvalid) << text;
    EXPECT_NE(outcome_of(text).find(words), std::string::npos) << outcome_of(text);
  }
  for (const char* text :
       {"timestamp,tz\n2026-03-04 23:59:59.0,UTC\n2026-03-05 00:59:59.1,CET\n",
        "timestamp,tz\n2026-03-04 23:59:59.0,+00:00\n2026-03-05 00:59:59.1,+01:00\n"}) {
    EXPECT_NE(outcome_of(text).find("offsets from UTC"), std::string::npos) << outcome_of(text);
  }
  EXPECT_NE(outcome_of(start, {.column = "rsp"}).find("did you mean 'rps'"), std::string::npos);
  EXPECT_EQ(read(start, {}, 1e18).code(), ErrorCode::kInvalid);
}

TEST_F(TraceForms, OnlyAListedNameGivesAUnit) {
  for (const char* name : {"rpm", "count", "requests per 5 min", "requests/day", "puts_total",
                           "requests/s (5 min avg)", "min req/s", "operations (5 min avg)"}) {
    EXPECT_NE(
        outcome_of(series_of(std::string("time,") + name, "{0},{1}"), {.meaning = Meaning::kRates})
            .find("--arrival-unit"),
        std::string::npos)
        << name;
  }
  EXPECT_EQ(read(series_of("time,Requests Per Minute", "{0},{1}")).value().due.size(), 125U);
}

TEST_F(TraceForms, ATableThatMayBeALogOrASeriesIsNeitherByDefault) {
  for (const std::string& text :
       {series_of("timestamp,bytes,throughput", "{0},200,{1}"),
        series_of("timestamp,path,qps", "{0},/a,{1}"),
        series_of("Op;Time;Value", "put;{0};{1}\nget;{0};{1}"),
        std::string("timestamp,value\n1772445600.0,100\n1772445600.5,100\n1772445601.0,100\n"),
        std::string("time,puts\n0,100\n7,200\n20,400\n"),
        std::string("tv_sec,tv_usec\n1772445600,0\n1772445600,500000\n1772445601,0\n")}) {
    EXPECT_NE(outcome_of(text).find("may be one operation or a sample"), std::string::npos)
        << text << outcome_of(text);
  }
}

TEST_F(TraceForms, ACounterMustNotFall) {
  EXPECT_NE(outcome_of("time,total\n0,10\n1,30\n2,5\n", {.meaning = Meaning::kCounter})
                .find(":4: the counter falls"),
            std::string::npos);
}

TEST_F(TraceForms, DayAndMonthMayComeInEitherOrderIfTheLoadIsTheSame) {
  EXPECT_EQ(read("time,qps\n31/01/2026 23:59:00,1\n01/02/2026 00:00:00,2\n").value().due.size(),
            180U);
  EXPECT_NE(read("time,qps\n01/02/2026 23:59,1\n02/02/2026 00:00,2\n", {}, 1000)
                .error()
                .find("day or the month"),
            std::string::npos);
  EXPECT_NE(outcome_of("1/2/2026 10:00\n1/2/2026 10:01\n").find("has no seconds"),
            std::string::npos);
}

}  // namespace
}  // namespace raftperf::run
