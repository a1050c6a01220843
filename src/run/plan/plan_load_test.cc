// SPDX-License-Identifier: Apache-2.0
#include <fmt/format.h>
#include <gtest/gtest.h>
#include <stdlib.h>

#include "base/files.h"
#include "plan/arrival_file.h"

namespace raftperf::run {
namespace {

using namespace std::chrono_literals;
namespace fs = std::filesystem;

const TraceForm kTimes{.meaning = TraceForm::Meaning::kTimes};

class ArrivalFile : public testing::Test {
 protected:
  ArrivalFile() {
    std::string name = fs::temp_directory_path() / "raftperf-arrivals-XXXXXX";
    folder_ = ::mkdtemp(name.data());
  }
  ~ArrivalFile() override { fs::remove_all(folder_); }

  [[nodiscard]] Result<std::vector<load::Duration>> read(const std::string& text,
                                                         const TraceForm& form = kTimes) const {
    EXPECT_TRUE(write_file(folder_ / "trace.txt", text).ok());
    TRY_ASSIGN(Arrivals arrivals, read_arrivals(folder_ / "trace.txt", 1, form));
    return arrivals.due.edges();
  }
  /// Without the folder.
  [[nodiscard]] std::string error_of(const std::string& text,
                                     const TraceForm& form = kTimes) const {
    const auto due = read(text, form);
    return due ? "" : due.error().substr(folder_.string().size() + 1);
  }

  fs::path folder_;
};

TEST_F(ArrivalFile, HasOneInstantALine) {
  const auto due = read("# of the shop\n0\n0.25 # first\r\n\n  0.25\n1e-3e\n");
  EXPECT_EQ(due.code(), ErrorCode::kInvalid);
  EXPECT_EQ(*read("# of the shop\n0\n1e-05\n0.25 # first\r\n\n  0.25\n0.30000000000000004", {}),
            (std::vector<load::Duration>{0s, 10us, 250ms, 250ms, 300ms}));
}

TEST_F(ArrivalFile, MayBeATableWithAbsoluteTimes) {
  const std::vector<load::Duration> expected{0s, 250ms, 2s};
  for (const char* text :
       {"seconds\n0\n0,25\n2\n", "\"0\"\n\"0.25\"\n\"2\"", "id;Time\n7;0\n8;0,25\n9;2\n",
        "1700000000.25\n1700000000\n1700000002\n", "1700000000000\n1700000000250\n1700000002000",
        "path,ts\n\"/a,b\",1700000000000000\n/c,1700000000250000\n/d,1700000002000000\n",
        "TIMESTAMP,Tokens\r\n2023-11-16 18:17:03.0000000,4\r\n2023-11-16 18:17:03.25,3\r\n"
        "2023-11-16 18:17:05,1\r\n",
        "2023-12-31T23:59:59Z\n2024-01-01T00:59:59.25+01:00\n2024-01-01T00:00:01Z\n"}) {
    const auto due = read(text);
    ASSERT_TRUE(due.ok()) << due.error();
    EXPECT_EQ(*due, expected) << text;
  }
  EXPECT_EQ(read_arrivals(folder_ / "trace.txt", 10)->due.edges(),
            (std::vector<load::Duration>{0s, 25ms, 200ms}));
}

/// Three rows, 0, 0.25 and 2 s after the first. `{0}` is the row's number, `{1}` a date, `{2}` a
/// time of day, `{3}` seconds and `{4}` ms.
std::string table_of(const std::string& header, const std::string& row) {
  std::string text = header.empty() ? "" : header + "\n";
  int number = 0;
  for (const int ms : {0, 250, 2000}) {
    text += fmt::format(fmt::runtime(row + "\n"), ++number, "2026-01-13",
                        fmt::format("18:17:0{:.3f}", ms / 1000.0), ms / 1000.0, ms);
  }
  return text;
}

TEST_F(ArrivalFile, FindsTheColumnAndItsUnit) {
  for (const std::string& text :
       {table_of("id,event_time,op", "{0},{1} {2},put"), table_of("id,Time (UTC)", "{0},{1}T{2}Z"),
        table_of("id,logged", "{0},{1} {2}"), table_of("", "{0},{1} {2}"),
        table_of("id,offset", "{0},{3}"), table_of("id,time", "170000000{0},{3}"),
        table_of("", "{3},"), table_of("op,time\n# a comment", "\"two\nlines\",{3}"),
        table_of("time_ms", "{4}"), table_of("op;elapsedMicros", "put;{4}000"),
        table_of("time [ns]", "{4}000000"), table_of("date,time,op", "{1},{2},put"),
        table_of("timestamp,2xx,5xx", "{1} {2},1,0"),
        table_of("sep=;\ntimestamp;a,b,c", "{1} {2};put"),
        table_of("Requests of the shop\nExported,2026-01-14 09:00:00\n\nid,time", "{0},{3}"),
        table_of("id,time", "{0},{3}") + "Total,199\n"}) {
    const auto due = read(text);
    ASSERT_TRUE(due.ok()) << text << due.error();
    EXPECT_EQ(*due, (std::vector<load::Duration>{0s, 250ms, 2s})) << text;
  }
}

TEST_F(ArrivalFile, ATableIsOneOperationPerRowOnlyIfTheUserSaysSo) {
  for (const std::string& text : {table_of("time,op", "{3},put"), table_of("", "{0},{1} {2}"),
                                  table_of("timestamp,value", "{1} {2},{4}")}) {
    EXPECT_NE(error_of(text, {}).find("pass --arrival-as times (3 arrivals)"), std::string::npos)
        << error_of(text, {});
  }
  EXPECT_TRUE(read(table_of("date,time", "{1},{2}"), {}).ok());
}

TEST_F(ArrivalFile, SaysWhatItRead) {
  ASSERT_TRUE(read(table_of("id,time_ms", "{0},{4}") + "Sum,2250\n").ok());
  EXPECT_EQ(read_arrivals(folder_ / "trace.txt", 1, kTimes)->reading,
            "3 arrivals in 2 s: offsets in ms, from column 'time_ms', without the totals");
}

TEST_F(ArrivalFile, KnowsATotalByItsLabelAndAUnitByItsSymbol) {
  const std::string rows = "id,time\n1,0\n2,1\n3,2\n4,3\n5,4\n6,5\n7,6\n";
  for (const auto& [text, start] :
       {std::pair(rows + "Sum,21\n", "7 arrivals in 6 s"),
        {rows + "8,22\n", "8 arrivals in 22 s"},
        {"0\n1\n2\n3\n", "4 arrivals in 3 s"},
        {"0\n#BURST!\n1\n2\n3\n", "4 arrivals in 3 s"},
        {"time (h),op\n0,put\n0.01,put\n", "2 arrivals in 36 s"},
        {"Time (\u03bcs),op\n0,put\n2000000,put\n", "2 arrivals in 2 s"}}) {
    ASSERT_TRUE(read(text).ok()) << text;
    EXPECT_TRUE(read_arrivals(folder_ / "trace.txt", 1, kTimes)->reading.starts_with(start))
        << text;
  }
}

TEST_F(ArrivalFile, RefusesWhatIsAmbiguous) {
  for (const auto& [text, words] :
       {std::pair(table_of("id,op", "{0},put"), "the unit of column 'id' is not known"),
        {table_of("", "{0},put,{4}0"), "cannot tell which column"},
        {table_of("id,sent,received", "{0},{1} {2},{1} {2}"),
         "column sent (3 arrivals) or --arrival-column received"},
        {table_of("time,created", "{3},{1} 1{0}:00:00"),
         "column time (3 arrivals) or --arrival-column created"},
        {table_of("timestamp,op", "1.7683{0}E+12,put"), "lost their last digits"},
        {table_of("time (jiffies)", "{4}"), "the unit of column 'time (jiffies)' is not known"},
        {"time,op\n#DIV/0!,put\n1,put\n2,put\n", "'#DIV/0!' is not a time"},
        {"0\n#N/A\n2\n", "'#N/A' is not a time"},
        {table_of("time_days", "{3}"), "is not known"},
        {table_of("start,time", "{1} {2},0.004"),
         "column start (3 arrivals) or --arrival-column time"},
        {table_of("id,time", "{0},{3}") + ",2.25\n", "may be a total or an arrival"},
        {table_of("id,time", "{0},{3}") + "Max,2\n", "may be a total or an arrival"},
        {table_of("timestamp", "1768330000"), "all its times are the same"},
        {table_of("time", "46035.7618{0}"), "start only at 46036 s"},
        {table_of("", "{1} 18:17:03,25{0}"), "decimal mark or begin a column"},
        {table_of("id,time\n0,soon", "{0},{3}"), "trace.txt:2: 'soon' is not a time"}}) {
    EXPECT_NE(error_of(text).find(words), std::string::npos) << text << error_of(text);
  }
}

TEST_F(ArrivalFile, AMistakeNamesFileAndLine) {
  EXPECT_TRUE(error_of("86401").ends_with("shorten it, or pass --speed 2"));
  EXPECT_TRUE(error_of("1\n1700000000\n").starts_with("trace.txt:2: '1700000000' is not of the"));
  EXPECT_TRUE(error_of("1\n\"2\n3\n").ends_with("a quote after line 1 is not closed"));
  EXPECT_TRUE(error_of("0\nsoon\n").starts_with("trace.txt:2: 'soon' is not a time"));
  for (const char* text : {"-1", "nan", "inf", "0.5s", "1 2", "1e30", "2026-13-01 00:00:00"}) {
    EXPECT_TRUE(error_of(text).starts_with("trace.txt:1: '")) << text;
  }
  EXPECT_TRUE(error_of("0\n# x\n2\n1\n").starts_with("trace.txt:4: '1' is earlier"));
  EXPECT_TRUE(error_of("").starts_with("trace.txt: empty file")) << error_of("");
  EXPECT_TRUE(error_of("# nothing\n").starts_with("trace.txt: empty file"));
  EXPECT_EQ(read_arrivals(folder_).error(), folder_.string() + ": Is a directory");
}

}  // namespace
}  // namespace raftperf::run
