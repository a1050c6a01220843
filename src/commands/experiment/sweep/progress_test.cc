// SPDX-License-Identifier: Apache-2.0
#include "experiment/sweep/progress.h"

#include <fmt/format.h>
#include <gtest/gtest.h>
#include <sys/stat.h>
#include <unistd.h>

#include <fstream>
#include <iterator>
#include <map>

#include "experiment/sweep/drift.h"
#include "experiment/sweep/timetable.h"
#include "experiment/sweep/words_for_test.h"
#include "record/sweep_row.h"

namespace raftperf::sweep {
namespace {

namespace fs = std::filesystem;

class SweepFolderTest : public ::testing::Test {
 protected:
  SweepFolderTest() {
    std::string pattern = (fs::temp_directory_path() / "raftperf-sweep-XXXXXX").string();
    EXPECT_NE(::mkdtemp(pattern.data()), nullptr);
    directory_ = pattern;
  }
  ~SweepFolderTest() override {
    std::error_code ignored;
    fs::remove_all(directory_, ignored);
  }

  static analysis::SweepRow row(const std::string& folder, std::int64_t p50_ns) {
    analysis::SweepRow row{{.system = "libraft"}};
    row.p50_ns = p50_ns;
    row.rig = RigStatus::kValid;
    row.folder = folder;
    return row;
  }
  [[nodiscard]] std::string table() const {
    std::ifstream stream(place() / "sweep.csv");
    return {std::istreambuf_iterator<char>(stream), {}};
  }
  [[nodiscard]] fs::path place() const { return directory_ / "a" / "b"; }

  fs::path directory_;
};

TEST_F(SweepFolderTest, EachRowIsOnDiskAndReplacesItsOwn) {
  {
    auto folder = SweepFolder::open(place());
    ASSERT_TRUE(folder.ok()) << folder.error();
    EXPECT_EQ(table(), analysis::sweep_csv_header());
    ASSERT_TRUE(folder->add(row("x", 1000)).ok());
    ASSERT_TRUE(folder->add(row("y", 2000)).ok());
    EXPECT_EQ(read_rows_of(place())->size(), 2U);
    ASSERT_TRUE(folder->add(row("x", 3000)).ok());
  }
  const auto again = SweepFolder::open(place());
  ASSERT_TRUE(again.ok()) << again.error();
  ASSERT_EQ(again->rows().size(), 2U);
  EXPECT_EQ(again->rows()[0], row("x", 3000));
  EXPECT_EQ(again->rows()[1], row("y", 2000));
}

TEST_F(SweepFolderTest, BelongsToOneSweepAtATime) {
  {
    const auto first = SweepFolder::open(place());
    ASSERT_TRUE(first.ok());
    const auto second = SweepFolder::open(place());
    ASSERT_FALSE(second.ok());
    EXPECT_NE(second.error().find("another sweep is writing there"), std::string::npos);
  }
  EXPECT_TRUE(SweepFolder::open(place()).ok());
}

TEST_F(SweepFolderTest, ATornLastRowIsForgotten) {  // C81
  {
    auto folder = SweepFolder::open(place());
    ASSERT_TRUE(folder->add(row("x", 1000)).ok());
    ASSERT_TRUE(folder->add(row("y", 123'000)).ok());
  }
  const std::string whole = table();
  std::ofstream(place() / "sweep.csv") << whole.substr(0, whole.find("123") + 2);
  const auto folder = SweepFolder::open(place());
  ASSERT_EQ(folder->rows().size(), 1U);
  EXPECT_EQ(table(), whole.substr(0, whole.find("123") + 2)) << "opening changes nothing";
}

TEST_F(SweepFolderTest, RoomIsMadeForAPointThatWasCutShort) {
  auto folder = SweepFolder::open(place());
  fs::create_directories(place() / "x");
  std::ofstream(place() / "x" / "timeline.csv") << "half";
  EXPECT_EQ(folder->make_room("x").value(), place() / "x");
  EXPECT_FALSE(fs::exists(place() / "x"));
  fs::create_directories(place() / "x");
  std::ofstream(place() / "x" / "notes.txt") << "mine";
  ASSERT_TRUE(folder->make_room("x").ok());
  EXPECT_EQ(*read_file(place() / "superseded/1-x/timeline.csv"), "half");
  EXPECT_EQ(*read_file(place() / "superseded/2-x/notes.txt"), "mine");
}

TEST_F(SweepFolderTest, KeepsTheUsersColumnsAndACopyOfAnEditedTable) {
  const std::string edited =
      "Monday\nnotes;system;offered_per_s;achieved_per_s;p50_us;p99_us;dropped;measure_s;burst\n"
      "new, fast disk;libraft;1;1;1;1;0;1;1";
  fs::create_directories(place());
  std::ofstream(place() / "sweep.csv") << edited;
  auto folder = SweepFolder::open(place());
  ASSERT_TRUE(folder->add(row("x", 1000)).ok());
  ASSERT_TRUE(folder->add(row("y", 1000)).ok());
  const auto saved = analysis::read_sweep_csv(table());
  EXPECT_EQ(saved->extra_header, ",notes");
  EXPECT_EQ(saved->extra_cells, (std::vector<std::string>{",\"new, fast disk\"", ",", ","}));
  EXPECT_EQ(entries_of(place() / "superseded").size(), 1U);
  EXPECT_EQ(*read_file(place() / "superseded/1-sweep.csv"), edited);
}

TEST_F(SweepFolderTest, NeverReplacesAViolation) {
  auto folder = SweepFolder::open(place());
  analysis::SweepRow lost = row("x", 1000);
  lost.safety = SafetyStatus::kViolated;
  ASSERT_TRUE(folder->add(lost).ok());
  EXPECT_EQ(folder->make_room("x").code(), ErrorCode::kConflict);
  ASSERT_TRUE(folder->add(row("x", 2000)).ok());
  EXPECT_EQ(read_rows_of(place())->front(), lost);
}

TEST_F(SweepFolderTest, ABadPlaceIsNamedBeforeAnythingRuns) {  // C77
  fs::create_directories(place());
  std::ofstream(place() / "notes.txt") << "mine";
  EXPECT_NE(SweepFolder::open(place()).error().find("holds files, but no sweep.csv"),
            std::string::npos);
  EXPECT_EQ(SweepFolder::open(place() / "notes.txt").code(), ErrorCode::kIo) << "a file";
  EXPECT_EQ(SweepFolder::open("/proc/none").code(), ErrorCode::kIo);
  std::ofstream(place() / "sweep.csv") << "system,rate\nlibraft,1\n";
  EXPECT_NE(SweepFolder::open(place()).error().find("sweep.csv: column "), std::string::npos);
}

TEST_F(SweepFolderTest, AFullDiskLeavesTheTableAsItWas) {
  auto folder = SweepFolder::open(place());
  ASSERT_TRUE(folder->add(row("x", 1000)).ok());
  const std::string before = table();
  // As good as full: the new table cannot be written beside the old.
  fs::create_directories(place() / fmt::format("sweep.csv.{}.part", ::getpid()) / "in the way");
  EXPECT_EQ(folder->add(row("y", 2000)).code(), ErrorCode::kIo);
  EXPECT_EQ(table(), before);
  EXPECT_EQ(folder->rows().size(), 1U);
}

/// Five points, "libraft-open-1-r1-up" to "-5-", and the first once more.
class ProgressTest : public ::testing::Test {
 protected:
  ProgressTest() {
    for (const Point& point :
         points_of("systems = [\"libraft\"]\norder = \"up\"\nrate = [1, 2, 3, 4, 5]")) {
      points_.push_back({.point = point});
      options_.push_back({{"warmup", "10s", "default"}});
    }
  }

  void add_row(const std::string& system, const std::string& folder,
               RigStatus rig = RigStatus::kValid) {
    analysis::SweepRow row{{.system = system}};
    row.rig = rig;
    row.folder = folder;
    rows_.push_back(std::move(row));
  }
  void measure(std::size_t i, RigStatus rig = RigStatus::kValid) {
    const std::string name = points_[i].point.name();
    add_row("libraft", name, rig);
    records_[name].options = options_[i];
  }

  Result<Progress> find() {
    const auto options_of = [this](std::size_t point) { return options_.at(point); };
    return find_progress(points_, options_of, rows_, [this](const std::string& name) {
      const auto found = records_.find(name);
      return found == records_.end() ? Result<record::RunRecord>(Error{"no such file"})
                                     : Result<record::RunRecord>(found->second);
    });
  }

  std::vector<PlannedPoint> points_;
  std::vector<std::vector<record::OptionRecord>> options_;
  std::vector<analysis::SweepRow> rows_;
  std::map<std::string, record::RunRecord> records_;
};

using Indices = std::vector<std::size_t>;

TEST_F(ProgressTest, OnlyWhatIsMissingOrInvalidIsMeasuredAgain) {  // C85
  EXPECT_EQ(find()->to_do, (Indices{0, 1, 2, 3, 4, 5}));
  measure(0);
  measure(1, RigStatus::kSuspect);
  measure(2, RigStatus::kInvalid);
  measure(4);
  const auto progress = find();
  EXPECT_EQ(progress->to_do, (Indices{2, 3, 5}));
  EXPECT_EQ(progress->done.size(), 3U);
}

TEST_F(ProgressTest, ARowWithoutItsRecordIsNotDone) {
  measure(0);
  measure(1);
  records_.erase(points_[1].point.name());
  EXPECT_EQ(find()->to_do, (Indices{1, 2, 3, 4, 5}));
}

TEST_F(ProgressTest, RowsOfAnotherSweepAreRefused) {
  measure(3);
  points_.erase(points_.begin() + 3);
  EXPECT_EQ(find().error(), "libraft-open-4-r1-up was measured, and the plan has no such point");
}

TEST_F(ProgressTest, APlanMayGrowAndLeaveSystemsOut) {
  measure(0);
  add_row("libraft", "libraft-open-2-r2");
  records_["libraft-open-2-r2"].options = options_[0];
  add_row("aeron", "aeron-open-9-r1");
  const auto progress = find();
  ASSERT_TRUE(progress.ok()) << progress.error();
  EXPECT_EQ(progress->to_do, (Indices{1, 2, 3, 4, 5}));
  EXPECT_EQ(progress->done.size(), 3U);
}

TEST_F(ProgressTest, OtherNodesAreRefused) {
  measure(0);
  records_.begin()->second.options.push_back({"nodes", "10.0.0.1:1", "flag"});
  options_[0].push_back({"nodes", "10.0.0.9:1", "flag"});
  EXPECT_EQ(find().code(), ErrorCode::kConflict);
}

TEST_F(ProgressTest, OtherOptionsAreRefusedButPlacesMayDiffer) {
  measure(0);
  records_.begin()->second.options.push_back({"port_base", "7000", "flag"});
  options_[0].push_back({"port_base", "8000", "flag"});
  EXPECT_TRUE(find().ok());
  records_.begin()->second.options[0].value = "2s";
  EXPECT_EQ(find().error(), "libraft-open-1-r1-up: warmup was '2s' and is '10s' in the plan");
}

TEST_F(ProgressTest, TheTargetMayDifferOnlyWithoutFaults) {
  measure(0);
  records_.begin()->second.options.push_back({"p99", "10ms", "default"});
  options_[0].push_back({"p99", "50ms", "flag"});
  EXPECT_TRUE(find().ok());
  records_.begin()->second.faults.emplace_back();
  EXPECT_EQ(find().error(), "libraft-open-1-r1-up: p99 was '10ms' and is '50ms' in the plan");
}

TEST_F(ProgressTest, AnotherVersionOfTheMeasurementIsRefused) {
  measure(0);
  records_.begin()->second.measurement_version = 0;
  EXPECT_NE(find().error().find("version 0 of the measurement"), std::string::npos);
}

TEST(SweepSecrets, ReachNeitherFolderNamesNorRowsOfOlderTables) {
  const auto points = points_of("systems = ['libraft']\nset = ['token=FAKE1', 'token=FAKE2']");
  EXPECT_NE(points[0].name(), points[1].name());
  EXPECT_EQ(points[0].name().find("FAKE"), std::string::npos);
  const analysis::SweepRow old{{.system = "a", .variant = "set=token=FAKE"}};
  const auto table = analysis::read_sweep_csv(analysis::sweep_csv_header() + sweep_csv_line(old));
  EXPECT_EQ(table->rows.front().variant, "set=token=[redacted]");
  const analysis::SweepRow other{{.system = "a", .variant = "set=token=OTHER"}};
  const auto both = analysis::read_sweep_csv(analysis::sweep_csv_header() + sweep_csv_line(old) +
                                             sweep_csv_line(other));
  EXPECT_EQ(both->rows.at(0).variant, "set=token=[redacted-1]");
  EXPECT_EQ(both->rows.at(1).variant, "set=token=[redacted-2]");
}

using namespace std::chrono_literals;

TEST(Timetable, LearnsWhatComesOnTopForEachSystem) {
  Timetable timetable;
  EXPECT_EQ(timetable.expected("libraft", 10s), 10s + Timetable::kOnTop);
  timetable.finished("libraft", 10s, 11s);
  timetable.finished("libraft", 20s, 23s);
  EXPECT_EQ(timetable.expected("libraft", 5s), 7s);
  EXPECT_EQ(timetable.expected("aeron", 5s), 5s + Timetable::kOnTop);
  timetable.finished("aeron", 10s, 8s);  // interrupted by its own end
  EXPECT_EQ(timetable.expected("aeron", 5s), 5s);
}

TEST(Timetable, SaysRoughly) {
  EXPECT_EQ(rough_text(99s), "99 s");
  EXPECT_EQ(rough_text(100s), "2 min");
  EXPECT_EQ(rough_text(99min), "99 min");
  EXPECT_EQ(rough_text(125min), "2 h 05 min");
}

TEST(Drift, HoldsTheLastPointAgainstTheFirst) {
  const auto points = points_of("systems = [\"libraft\"]\norder = \"up\"\nrate = [1, 2]");
  std::vector<analysis::SweepRow> rows{
      {.p50_ns = 400'000, .folder = "libraft-open-1-r1-up"},
      {.p50_ns = 900'000, .folder = "libraft-open-2-r1-up"},
  };
  EXPECT_FALSE(find_drift(points, rows));
  rows.push_back({.p50_ns = 420'000, .folder = "libraft-open-1-r2"});
  const auto drift = find_drift(points, rows);
  ASSERT_TRUE(drift);
  EXPECT_DOUBLE_EQ(drift->change(), 0.05);
  EXPECT_EQ(to_text(*drift),
            "drift: libraft-open-1 had a p50 of 400.0 us in its first run and 420.0 us in its last "
            "(+5.0 %)");
}

}  // namespace
}  // namespace raftperf::sweep
