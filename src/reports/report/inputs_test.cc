// SPDX-License-Identifier: Apache-2.0
//
// What a report reads of a run beside its record: run.hlog and timeline.csv.
#include "report/inputs.h"

#include <fmt/format.h>

#include "metrics/histogram.h"
#include "record/histogram_log.h"
#include "record/results_folder.h"
#include "report/run_series.h"
#include "report/temporary_folder_for_test.h"

namespace raftperf::report {
namespace {

using std::chrono::microseconds;
using std::chrono::seconds;

using PercentileCurves = FolderTest;
using SecondRowsOfRun = FolderTest;

/// Two intervals: 900 values of 1 ms, then 100 of 100 ms.
std::filesystem::path write_log(const std::filesystem::path& path) {
  auto log = record::HistogramLog::create(path, {});
  load::Histogram first(seconds(10));
  load::Histogram second(seconds(10));
  for (int i = 0; i < 900; ++i) {
    first.record(microseconds(1000));
  }
  for (int i = 0; i < 100; ++i) {
    second.record(microseconds(100'000));
  }
  EXPECT_TRUE(log->write("response", seconds(0), seconds(1), first).ok());
  EXPECT_TRUE(log->write("lag", seconds(0), seconds(1), second).ok());
  EXPECT_TRUE(log->write("response", seconds(1), seconds(1), second).ok());
  return path;
}

std::int64_t at(const std::vector<CurvePoint>& curve, double one_in) {
  for (const CurvePoint& point : curve) {
    if (point.one_in >= one_in) {
      return point.ns;
    }
  }
  return 0;
}

TEST_F(PercentileCurves, JoinHistogramsNotPercentiles) {
  const auto curve = percentile_curve(write_log(folder() / "run.hlog"), "response");
  ASSERT_TRUE(curve.ok());
  EXPECT_NEAR(static_cast<double>(at(*curve, 2)), 1e6, 1e3);    // p50
  EXPECT_NEAR(static_cast<double>(at(*curve, 100)), 1e8, 1e5);  // p99
  EXPECT_NEAR(static_cast<double>(curve->back().ns), 1e8, 1e5);
  EXPECT_EQ(curve->back().one_in, 1000);
}

// C33: a broken line costs only itself; a torn last one is no line.
TEST_F(PercentileCurves, BrokenLines) {
  const auto path = write_log(folder() / "run.hlog");
  std::ofstream(path, std::ios::app) << "Tag=response,2.000,1.000,5.0,HISTnonsense\n"
                                     << "Tag=response,3.000,1.000,5.0,HISTF";
  const auto curve = percentile_curve(path, "response");
  ASSERT_TRUE(curve.ok());
  EXPECT_EQ(curve->back().one_in, 1000) << "of the 1,000 values in whole lines";
  EXPECT_EQ(percentile_curve(path, "service").code(), ErrorCode::kInvalid);
  EXPECT_EQ(percentile_curve(folder() / "none", "response").code(), ErrorCode::kIo);
}

constexpr std::string_view kHeader =
    "second,phase,scheduled,dropped_no_leader,rejected,ok_by_completion,max_ns,p50_ns\n";

TEST_F(SecondRowsOfRun, AreReadByName) {
  const auto rows =
      read_second_rows(write("timeline.csv", std::string(kHeader) + "-1,warmup,10,0,0,9,700,5\n"
                                                                    "0,measurement,10,2,1,7,,\n"
                                                                    "1,measurement,10,0,0,12,90"),
                       {.from_s = -1, .to_s = 2});
  ASSERT_TRUE(rows.ok()) << rows.error();
  ASSERT_EQ(rows->rows.size(), 2U);  // the last line was cut short
  EXPECT_EQ(rows->rows[0].from_s, -1);
  EXPECT_EQ(rows->rows[0].max_ns, 700);
  EXPECT_EQ(rows->rows[1].failed_per_s, 3);
  EXPECT_EQ(rows->rows[1].ok_per_s, 7);
  EXPECT_EQ(rows->rows[1].p50_ns, std::nullopt);
  EXPECT_EQ(rows->rows[1].p99_ns, std::nullopt);  // no such column
}

TEST_F(SecondRowsOfRun, OneSpikeSurvivesAnyLength) {
  std::string text(kHeader);
  for (int second = 0; second < 1001; ++second) {
    text += fmt::format("{},measurement,10,0,0,10,{},1\n", second, second == 777 ? 2'000'000 : 5);
  }
  const auto rows = read_second_rows(write("timeline.csv", text), {.from_s = 0, .to_s = 1001}, 100);
  ASSERT_TRUE(rows.ok());
  EXPECT_EQ(rows->step_s, 16);
  ASSERT_EQ(rows->rows.size(), 63U);
  EXPECT_EQ(rows->rows[777 / 16].max_ns, 2'000'000);
  EXPECT_EQ(rows->rows[777 / 16 + 1].max_ns, 5);
  EXPECT_EQ(rows->rows[48].from_s, 48 * 16);
  for (const SecondRow& row : rows->rows) {
    EXPECT_EQ(row.due_per_s, 10);  // the last row holds 9 seconds
  }
}

// A window of 2.5 s after a warm-up of 0.5 s, at 1,000/s throughout.
TEST_F(SecondRowsOfRun, APartOfASecondHasTheSameRate) {
  const auto path = write("timeline.csv", std::string(kHeader) +
                                              "-1,warmup,500,0,0,500,9,1\n"
                                              "0,measurement,1000,0,0,1000,9,1\n"
                                              "1,measurement,1000,0,0,1000,9,1\n"
                                              "2,measurement,500,50,0,450,9,1\n"
                                              "3,drain,0,0,0,50,9,1\n");
  const auto rows = read_second_rows(path, {.from_s = -0.5, .to_s = 2.5});
  ASSERT_TRUE(rows.ok()) << rows.error();
  ASSERT_EQ(rows->rows.size(), 4U) << "nothing is due in the drain";
  for (const SecondRow& row : rows->rows) {
    EXPECT_EQ(row.due_per_s, 1000) << row.from_s;
  }
  EXPECT_EQ(rows->rows.front().from_s, -0.5);
  EXPECT_EQ(rows->rows.back().to_s, 2.5);
  EXPECT_EQ(rows->rows.back().ok_per_s, 900);
  EXPECT_EQ(rows->rows.back().failed_per_s, 100);

  // An interrupted run may end just after a second has begun.
  const auto sliver = read_second_rows(path, {.from_s = -0.5, .to_s = 2.001});
  ASSERT_EQ(sliver->rows.size(), 3U);
  EXPECT_EQ(sliver->rows.back().to_s, 2.001);
}

TEST_F(SecondRowsOfRun, NonsenseIsNamed) {
  constexpr DueSpan kSpan{.from_s = 0, .to_s = 1};
  const auto rows = read_second_rows(
      write("timeline.csv", std::string(kHeader) + "0,measurement,x,,,,,\n"), kSpan);
  ASSERT_FALSE(rows.ok());
  EXPECT_NE(rows.error().find("line 2"), std::string::npos);
  EXPECT_EQ(read_second_rows(write("other.csv", "a,b\n1,2\n"), kSpan).code(), ErrorCode::kInvalid);
  EXPECT_EQ(read_second_rows(write("empty.csv", ""), kSpan).code(), ErrorCode::kInvalid);
}

}  // namespace
}  // namespace raftperf::report
