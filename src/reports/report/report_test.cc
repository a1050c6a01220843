// SPDX-License-Identifier: Apache-2.0
#include "report/report.h"

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "report/printed.h"
#include "report/sections.h"
#include "report/temporary_folder_for_test.h"

namespace raftperf::report {
namespace {

using Report = FolderTest;

constexpr std::string_view kSweep =
    "system,offered_per_s,achieved_per_s,p50_us,p99_us,dropped,measure_s,burst,durability\n"
    "one,1000,1000,400,800,0,30,1,memory\n"
    "one,2000,2000,500,1000,0,30,1,memory\n"
    "one,4000,3000,9000,9900,30000,30,1,memory\n"
    "two,1000,1000,900,1000,0,30,1,fsync\n";

std::string text_of(const Inputs& inputs) { return text_page(make_report(inputs)); }

TEST_F(Report, ShowsJudgementsAndTheComfortZone) {
  const auto inputs = read_inputs({write("sweep.csv", std::string(kSweep))});
  ASSERT_TRUE(inputs.ok()) << inputs.error();
  const std::string text = text_of(*inputs);
  EXPECT_NE(text.find("one, memory            2,000/s            500          1,000"),
            std::string::npos)
      << text;
  EXPECT_NE(text.find("at 4,000/s only 75.0 % of the offered rate was achieved"), std::string::npos)
      << text;
  EXPECT_NE(text.find("4 measurements come without a validity check"), std::string::npos) << text;
  EXPECT_NE(text.find("Durability differs"), std::string::npos) << text;
}

TEST_F(Report, NamesEachVersionMeasuredOnce) {
  const auto inputs = read_inputs(
      {write("sweep.csv",
             "system,offered_per_s,achieved_per_s,p50_us,p99_us,dropped,measure_s,burst,version\n"
             "one,1000,1000,400,800,0,30,1,1.0 (commit 1a2b3c4)\n"
             "one,2000,2000,500,1000,0,30,1,1.0 (commit 1a2b3c4)\n"
             "two,1000,1000,400,800,0,30,1,two 3.7\n"
             "three,1000,1000,400,800,0,30,1,\n")});
  ASSERT_TRUE(inputs.ok()) << inputs.error();
  const std::string conditions = make_report(*inputs).conditions;
  EXPECT_TRUE(conditions.ends_with(". Measured: one 1.0 (commit 1a2b3c4); two 3.7.")) << conditions;
}

TEST_F(Report, SaysWhatSpeaksAgainstTheGenerator) {
  const auto inputs = read_inputs(
      {write("sweep.csv",
             "system,offered_per_s,achieved_per_s,p50_us,p99_us,dropped,measure_s,burst,rig,"
             "rig_reasons\n"
             "one,1000,1000,400,800,0,30,1,SUSPECT,drift steal\n"
             "one,2000,2000,500,1000,0,30,1,INVALID,steal\n")});
  ASSERT_TRUE(inputs.ok()) << inputs.error();
  const std::string text = text_of(*inputs);
  EXPECT_NE(text.find("1 SUSPECT, 1 INVALID"), std::string::npos) << text;
  EXPECT_NE(text.find("- p50 changed during the run in 1 of 2 measurements\n"), std::string::npos)
      << text;
  EXPECT_NE(text.find("- the hypervisor took CPU time in 2 of 2 measurements\n"), std::string::npos)
      << text;
}

/// The data of the page's first chart of this kind; null if there is none.
record::Json chart_of(const Inputs& inputs, std::string_view kind) {
  const Document document = make_report(inputs);
  for (const Section& section : document.sections) {
    for (const Block& block : section.blocks) {
      const auto* figures = std::get_if<Figures>(&block.content);
      for (const Figure& figure : figures == nullptr ? Figures() : *figures) {
        if (figure.kind == kind) {
          return figure.data;
        }
      }
    }
  }
  return nullptr;
}

TEST_F(Report, ShowsWhatFailedOnlyWhereSomethingDid) {
  const std::string table(kSweep);
  const auto failed = read_inputs({write("failed.csv", table)});
  EXPECT_FALSE(chart_of(*failed, "failed").is_null());
  const std::size_t line = table.find("one,4000");
  const auto none = read_inputs({write("none.csv", table.substr(0, line))});
  EXPECT_FALSE(chart_of(*none, "achieved").is_null());
  EXPECT_TRUE(chart_of(*none, "failed").is_null());
}

TEST_F(Report, RepeatsAreOnePointOfTheLoadGeneratorsPart) {
  const auto inputs = read_inputs(
      {write("sweep.csv",
             "system,offered_per_s,achieved_per_s,p50_us,p99_us,dropped,measure_s,burst,"
             "service_p50_us,service_p99_us\n"
             "one,1000,1000,400,800,0,30,1,300,800\n"
             "one,1000,1000,400,800,0,30,1,360,600\n"
             "one,1000,1000,400,800,0,30,1,380,400\n"
             "one,2000,2000,400,800,0,30,1,400,800\n")});
  const record::Json points = chart_of(*inputs, "share")["series"][0]["points"];
  ASSERT_EQ(points.size(), 2U);
  EXPECT_DOUBLE_EQ(points[0]["own_p50"], 0.1);
  EXPECT_DOUBLE_EQ(points[0]["own_p99"], 0.25);
}

// C83: whatever is broken costs only itself.
TEST_F(Report, BrokenInputsAreNamed) {
  write("a/sweep.csv", std::string(kSweep) + "two,2000,20");
  write("b/run.json", "{\"record_version\": 1");
  write("c/timeline.csv", "second\n1\n");
  write("c/nodes.csv", "second,node\n1,0\n");  // no input of its own
  write("d/other.csv", "x,y\n1,2\n");
  write("e/run.json", "");
  write("f/run.json", "\x80\x81\xff");
  const auto inputs = read_inputs({folder()});
  ASSERT_TRUE(inputs.ok()) << inputs.error();
  EXPECT_EQ(inputs->rows.size(), 4U);
  EXPECT_EQ(inputs->left_out.size(), 6U);
}

TEST_F(Report, SystemsThatCouldNotBeMeasuredAreNamed) {
  write("sweep.csv", std::string(kSweep));
  write("unmeasured.json", R"({"three": "port 8300 is taken", "one": "failed once"})");
  const auto inputs = read_inputs({folder()});
  ASSERT_TRUE(inputs.ok()) << inputs.error();
  const std::string text = text_of(*inputs);
  EXPECT_NE(text.find("\ncaveat      three: port 8300 is taken\n"), std::string::npos) << text;
  EXPECT_EQ(text.find("failed once"), std::string::npos) << text;
  write("unmeasured.json", "[");
  EXPECT_EQ(read_inputs({folder()})->left_out.size(), 1U);
}

TEST_F(Report, ARunWithoutItsEnvironmentIsShown) {
  RunInput run;
  for (const record::Json& environment : {record::Json(), record::Json("x")}) {
    run.record.environment = std::make_shared<const record::Json>(environment);
    EXPECT_TRUE(environment_section(Subject({.runs = {run}, .rows = {run.row}})).blocks.empty());
  }
}

TEST_F(Report, NothingToReportIsAnError) {
  EXPECT_NE(read_inputs({folder() / "none"}).error().find("no such file"), std::string::npos);
  EXPECT_NE(read_inputs({folder()}).error().find("no run.json"), std::string::npos);
  const auto header = write("sweep.csv", std::string(kSweep.substr(0, kSweep.find('\n') + 1)));
  EXPECT_EQ(read_inputs({header}).code(), ErrorCode::kNotFound);
}

TEST_F(Report, EachFileCountsOnce) {
  const auto path = write("sweep.csv", std::string(kSweep));
  const auto inputs = read_inputs({path, folder(), path});
  ASSERT_TRUE(inputs.ok());
  EXPECT_EQ(inputs->rows.size(), 4U);
}

// A link to a folder above is no more runs, and two of them no 2^40 folders.
TEST_F(Report, LinksThatLeadBackAreNotFollowed) {
  write("a/sweep.csv", std::string(kSweep));
  for (const char* link : {"a/up", "a/again", "a/self"}) {
    std::filesystem::create_directory_symlink(folder(), folder() / link);
  }
  std::filesystem::create_symlink("loop.csv", folder() / "loop.csv");
  const auto inputs = read_inputs({folder()});
  ASSERT_TRUE(inputs.ok()) << inputs.error();
  EXPECT_EQ(inputs->rows.size(), 4U);
  ASSERT_EQ(inputs->left_out.size(), 1U);
  EXPECT_NE(inputs->left_out.front().find("loop.csv: Too many levels"), std::string::npos)
      << inputs->left_out.front();
}

// A copied table holds no repeats; rows that do not say when they were measured may be.
TEST_F(Report, ACopyOfATableAddsNoRuns) {
  const std::string table =
      "system,offered_per_s,achieved_per_s,p50_us,p99_us,dropped,measure_s,burst,start_utc\n"
      "one,1000,1000,400,800,0,30,1,2026-12-01T16:13:59.311Z\n"
      "one,1000,1000,400,800,0,30,1,2026-12-01T16:14:59.311Z\n"
      "one,1000,1000,400,800,0,30,1,\n";
  write("sweep.csv", table);
  write("copy.csv", table);
  const auto inputs = read_inputs({folder()});
  ASSERT_TRUE(inputs.ok()) << inputs.error();
  EXPECT_EQ(inputs->rows.size(), 4U);
}

/// A run of ten seconds from then on, as its folder has it.
record::RunRecord run(const std::string& start, std::int64_t p50_ns, const std::string& nodes) {
  record::RunRecord record;
  record.system = "libraft";
  record.mode = "open";
  record.window = {
      .start_utc = start, .measure_s = 10, .offered_per_s = 500, .achieved_per_s = 500};
  record.books.scheduled = record.books.sent = record.books.ok = 5000;
  record.response.quantiles = {p50_ns, p50_ns, p50_ns, 2 * p50_ns, 2 * p50_ns, 2 * p50_ns};
  record.response.count = 5000;
  record.options = {{.name = "nodes", .value = nodes, .source = "flag"}};
  record.cluster.nodes = {"10.0.0.1:7000"};
  return record;
}

std::string json_of(const record::RunRecord& record) { return record::to_json(record).dump(); }

// Each of two load generators sees its own half of the load.
TEST_F(Report, RunsAtTheSameTimeOnOneClusterAreRefusedByName) {
  write("a/run.json", json_of(run("2026-12-01T10:00:00.000Z", 300'000, "10.0.0.1:7000")));
  write("b/run.json", json_of(run("2026-12-01T10:00:04.500Z", 310'000, "10.0.0.1:7000")));
  const auto both = read_inputs({folder()});
  ASSERT_FALSE(both.ok());
  EXPECT_EQ(both.error(),
            fmt::format("{0}/a and {0}/b: both loaded 10.0.0.1:7000 at the same time, so neither "
                        "knows the whole load; let one load generator send all of it",
                        folder().string()));
  write("c/run.json", json_of(run("2026-12-01T10:00:14.500Z", 310'000, "10.0.0.1:7000")));
  const auto inputs = read_inputs({folder()});
  ASSERT_TRUE(inputs.ok()) << inputs.error();
  EXPECT_EQ(inputs->rows.size(), 1U) << "the one that began when the others had ended";
  EXPECT_EQ(inputs->left_out.size(), 1U);
}

TEST_F(Report, ARecordKeepsWhatOnlyItsSearchKnows) {
  const record::RunRecord made = run("2026-12-01T10:00:00.000Z", 300'000, "10.0.0.1:7000");
  analysis::SweepRow row = analysis::sweep_row(made);
  row.trial = "hold";
  row.tail_excess = 0.25;
  store_target(analysis::kDefaultTarget, row);
  write("a/run.json", json_of(made));
  write("sweep.csv", analysis::sweep_csv_header() + analysis::sweep_csv_line(row));
  const auto inputs = read_inputs({folder()});
  ASSERT_TRUE(inputs.ok()) << inputs.error();
  ASSERT_EQ(inputs->runs.size(), 1U);
  ASSERT_EQ(inputs->rows.size(), 1U);
  EXPECT_EQ(analysis::sweep_csv_line(inputs->rows[0]), analysis::sweep_csv_line(row));
}

TEST_F(Report, NoRunDisappearsBecauseAnotherBeganWithIt) {
  const std::string start = "2026-12-01T10:00:00.000Z";
  const std::string first = json_of(run(start, 300'000, ""));
  write("a/run.json", first);
  write("b/run.json", json_of(run(start, 310'000, "")));
  const auto inputs = read_inputs({folder()});
  ASSERT_TRUE(inputs.ok()) << inputs.error();
  EXPECT_EQ(inputs->rows.size(), 2U);
  EXPECT_TRUE(inputs->left_out.empty());

  write("copy/run.json", first);
  const auto copied = read_inputs({folder()});
  EXPECT_EQ(copied->rows.size(), 2U);
  ASSERT_EQ(copied->left_out.size(), 1U);
  EXPECT_NE(copied->left_out.front().find("a copy of the run in"), std::string::npos);
}

// The rows of an older table lack what was added since; the records beside it have it.
TEST_F(Report, ARecordCompletesTheRowOfItsTable) {
  const record::RunRecord record = run("2026-12-01T10:00:00.000Z", 300'000, "10.0.0.1:7000");
  analysis::SweepRow row = analysis::sweep_row(record);
  row.nodes.reset();
  row.cluster.clear();
  row.repeat = 2;
  row.folder = "point";
  write("sweep.csv", analysis::sweep_csv_header() + analysis::sweep_csv_line(row));
  write("point/run.json", json_of(record));
  const auto inputs = read_inputs({folder()});
  ASSERT_TRUE(inputs.ok()) << inputs.error();
  ASSERT_EQ(inputs->rows.size(), 1U);
  EXPECT_EQ(inputs->rows[0].nodes, 1U);
  EXPECT_EQ(inputs->rows[0].repeat, 2U);
  EXPECT_TRUE(inputs->left_out.empty());
}

TEST_F(Report, ARateThatIsNotKnownIsNotZero) {
  const auto inputs =
      read_inputs({write("sweep.csv", std::string(kSweep) + "one,,900,9,9,0,30,1,fsync\n"
                                                            "one,500,500,9,9,0,30,1,fsync\n"
                                                            "three,,900,9,9,0,30,1,fsync\n")});
  ASSERT_TRUE(inputs.ok()) << inputs.error();
  const std::string text = text_of(*inputs);
  EXPECT_EQ(text.find(" 0/s"), std::string::npos) << text;
  EXPECT_NE(text.find("three   not stated"), std::string::npos) << text;
}

}  // namespace
}  // namespace raftperf::report
