// SPDX-License-Identifier: Apache-2.0
//
// The files of a run: timeline.csv, run.hlog, the folder they are in; and those of the system
// that tell its CPU quota.
#include <fcntl.h>
#include <fmt/format.h>
#include <gtest/gtest.h>
#include <hdr/hdr_histogram_log.h>
#include <sys/stat.h>
#include <unistd.h>

#include <fstream>
#include <sstream>

#include "base/control_groups.h"
#include "base/cpu_quota.h"
#include "record/environment.h"
#include "record/histogram_log.h"
#include "record/results_folder.h"
#include "record/timeline.h"

namespace raftperf::record {
namespace {

namespace fs = std::filesystem;
using namespace std::chrono_literals;
using load::Duration;

std::string read_file(const fs::path& path) {
  std::ifstream file(path);
  std::ostringstream text;
  text << file.rdbuf();
  return text.str();
}

/// A folder of its own for each test, which is also where it runs: "results/" is relative.
class Files : public testing::Test {
 protected:
  Files() {
    std::string pattern = (fs::temp_directory_path() / "raftperf-record-XXXXXX").string();
    EXPECT_NE(::mkdtemp(pattern.data()), nullptr);
    folder_ = pattern;
    before_ = fs::current_path();
    fs::current_path(folder_);
  }
  ~Files() override {
    fs::current_path(before_);
    std::error_code ignored;
    fs::remove_all(folder_, ignored);
  }

  fs::path folder_;
  fs::path before_;
};

load::Interval interval(std::int64_t index) {
  load::Interval interval(60s);
  interval.reset(index);
  interval.books = {.scheduled = 10,
                    .sent = 8,
                    .dropped = {1, 0, 1, 0},
                    .ok = 6,
                    .rejected = 1,
                    .unknown = {0, 1, 0}};
  for (int i = 1; i <= 6; ++i) {
    interval.histograms.response.record(Duration{i * 100});
    interval.histograms.service.record(Duration{i * 10});
    interval.histograms.lag.record(Duration{i});
  }
  return interval;
}

TEST_F(Files, TimelineHasARowASecond) {
  auto timeline = Timeline::create("timeline.csv");
  ASSERT_TRUE(timeline.ok()) << timeline.error();
  const load::Interval warmup = interval(-1);
  const load::Interval measured = interval(0);
  ASSERT_TRUE(timeline->write({.second = -1, .phase = warmup.phase, .interval = &warmup}).ok());
  ASSERT_TRUE(timeline
                  ->write({.second = 0,
                           .phase = measured.phase,
                           .interval = &measured,
                           .ok_by_completion = 5,
                           .in_flight_mean = 1.5,
                           .leader = 2,
                           .term = 7})
                  .ok());
  EXPECT_EQ(read_file("timeline.csv"),
            "second,phase,scheduled,sent,dropped_inflight_cap,dropped_rig_late,dropped_no_leader,"
            "dropped_not_accepted,ok,rejected,unknown,ok_by_completion,p50_ns,p99_ns,max_ns,"
            "lag_p99_ns,in_flight_mean,leader,term\n"
            "-1,warmup,10,8,1,0,1,0,6,1,1,0,300,600,600,6,,,\n"
            "0,measurement,10,8,1,0,1,0,6,1,1,5,300,600,600,6,1.50,2,7\n");
}

TEST_F(Files, TimelineOfAnIdleSecondHasEmptyCells) {
  auto timeline = Timeline::create("timeline.csv");
  load::Interval idle(60s);
  idle.reset(3);
  ASSERT_TRUE(timeline->write({.second = 3, .phase = idle.phase, .interval = &idle}).ok());
  EXPECT_TRUE(read_file("timeline.csv").ends_with("\n3,measurement,0,0,0,0,0,0,0,0,0,0,,,,,,,\n"));
}

TEST_F(Files, NodesHaveARowASecond) {
  auto timeline = NodeTimeline::create("nodes.csv");
  ASSERT_TRUE(timeline.ok()) << timeline.error();
  const load::NodeActivity local{.cpu_share = 1.25,
                                 .thread = "a,\"b\"",
                                 .thread_share = 0.5,
                                 .thread_waiting_share = 0.125,
                                 .disk_written_per_s = 4096};
  load::NodeActivity remote = local;
  remote.thread = "raft";
  remote.machine_busy_share = 0.75;
  remote.disk_wait_share = 0.25;
  remote.sent_per_s = 1e6;
  remote.received_per_s = 2e6;
  ASSERT_TRUE(timeline->write(0, 1, {.activity = local}).ok());
  ASSERT_TRUE(timeline->write(1, 2, {.activity = remote, .resident_bytes = 8192}).ok());
  const NodeSecond published{
      .cpu_share = 0.5, .resident_bytes = 4096, .syncs_per_s = 40, .sync_mean_us = 23'000};
  ASSERT_TRUE(timeline->write(2, 0, published).ok());
  EXPECT_EQ(read_file("nodes.csv"),
            "second,node,cpu_share,thread,thread_share,thread_waiting_share,machine_busy_share,"
            "disk_written_per_s,disk_wait_share,sent_per_s,received_per_s,resident_bytes,"
            "syncs_per_s,sync_mean_us\n"
            "0,1,1.250,a__b_,0.500,0.125,,4096,,,,,,\n"
            "1,2,1.250,raft,0.500,0.125,0.750,4096,0.250,1000000,2000000,8192,,\n"
            "2,0,0.500,,,,,,,,,4096,40,23000\n");
}

TEST_F(Files, AFullDiskIsAnError) {
  const auto timeline = Timeline::create("/dev/full");
  ASSERT_FALSE(timeline.ok());
  EXPECT_EQ(timeline.error(), "/dev/full: No space left on device");
  EXPECT_EQ(HistogramLog::create("missing/run.hlog", {}).code(), ErrorCode::kIo);
  EXPECT_EQ(Timeline::create("missing/timeline.csv").code(), ErrorCode::kIo);
}

struct ReadBack {
  std::string tag;
  double start_s;
  double length_s;
  std::int64_t count;
  std::int64_t p50;
  std::int64_t max;
  bool operator==(const ReadBack&) const = default;
};

double seconds(const hdr_timespec& time) {
  return static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_nsec) / 1e9;
}

std::vector<ReadBack> read_log(const char* path, double& start_s) {
  std::vector<ReadBack> entries;
  std::FILE* file = std::fopen(path, "r");
  hdr_log_reader reader{};
  hdr_log_reader_init(&reader);
  EXPECT_EQ(hdr_log_read_header(&reader, file), 0);
  start_s = seconds(reader.start_timestamp);
  while (true) {
    char tag[64] = {};
    hdr_log_entry entry{};
    entry.tag = tag;
    entry.tag_len = sizeof tag;
    hdr_histogram* histogram = nullptr;
    if (hdr_log_read_entry(&reader, file, &entry, &histogram) != 0) {
      break;  // the library says -1 at the end of the file
    }
    entries.push_back({tag, seconds(entry.start_timestamp), seconds(entry.interval),
                       histogram->total_count, hdr_value_at_percentile(histogram, 50),
                       hdr_max(histogram)});
    hdr_close(histogram);
  }
  std::fclose(file);
  return entries;
}

TEST_F(Files, HistogramLogIsReadByTheLibrary) {
  const std::chrono::system_clock::time_point start{1'764'600'000'500ms};
  auto log = HistogramLog::create("run.hlog", start);
  ASSERT_TRUE(log.ok()) << log.error();
  const load::Interval second = interval(0);
  load::Histogram empty(60s);
  ASSERT_TRUE(log->write("response", 0s, 1s, second.histograms.response).ok());
  ASSERT_TRUE(log->write("service", 0s, 1s, second.histograms.service).ok());
  ASSERT_TRUE(log->write("lag", 1s, 500ms, empty).ok());
  double start_s = 0;
  const auto entries = read_log("run.hlog", start_s);
  EXPECT_DOUBLE_EQ(start_s, 1'764'600'000.5);
  ASSERT_EQ(entries.size(), 3U);
  EXPECT_EQ(entries[0], (ReadBack{"response", 0, 1, 6, 300, 600}));
  EXPECT_EQ(entries[1], (ReadBack{"service", 0, 1, 6, 30, 60}));
  EXPECT_EQ(entries[2].tag, "lag");
  EXPECT_EQ(entries[2].start_s, 1);
  EXPECT_EQ(entries[2].length_s, 0.5);
  EXPECT_EQ(entries[2].count, 0);
}

const std::chrono::system_clock::time_point kNow{1'764'600'000s};

TEST_F(Files, FoldersAreNamedByTimeSystemAndLoad) {
  auto folder = ResultsFolder::create(std::nullopt, "libraft", "open-20000", kNow);
  ASSERT_TRUE(folder.ok()) << folder.error();
  EXPECT_EQ(folder->path(), "results/20251201T144000Z-libraft-open-20000");
  const auto second = ResultsFolder::create(std::nullopt, "libraft", "open-20000", kNow);
  EXPECT_EQ(second->path(), "results/20251201T144000Z-libraft-open-20000-2");
  ASSERT_TRUE(folder->mark_invalid().ok());
  EXPECT_EQ(folder->path(), "results/20251201T144000Z-libraft-open-20000.INVALID");
  EXPECT_TRUE(fs::is_directory(folder->path()));
  const auto third = ResultsFolder::create(std::nullopt, "libraft", "open-20000", kNow);
  EXPECT_EQ(third->path(), "results/20251201T144000Z-libraft-open-20000-3")
      << "the invalid one keeps its number";
}

TEST_F(Files, ANamedFolderIsNewOrEmpty) {
  EXPECT_TRUE(ResultsFolder::create("a/b/c", "s", "w", kNow).ok());
  EXPECT_TRUE(ResultsFolder::create("a/b/c", "s", "w", kNow).ok()) << "it is still empty";
  EXPECT_TRUE(ResultsFolder::create("d/", "s", "w", kNow).ok());
  std::ofstream("a/b/c/mine") << "x";
  const auto taken = ResultsFolder::create("a/b/c", "s", "w", kNow);
  ASSERT_FALSE(taken.ok());
  EXPECT_EQ(taken.error(), "a/b/c: exists and is not an empty directory; choose a new one");
  std::ofstream("file") << "x";
  EXPECT_EQ(ResultsFolder::create("file", "s", "w", kNow).code(), ErrorCode::kConflict);
  EXPECT_EQ(ResultsFolder::create("file/below", "s", "w", kNow).code(), ErrorCode::kIo);
}

TEST_F(Files, AnUnwritablePlaceIsFoundAtOnce) {  // C77
  EXPECT_EQ(ResultsFolder::create("/proc/raftperf", "s", "w", kNow).code(), ErrorCode::kIo);
  if (::geteuid() != 0) {
    fs::create_directory("locked");
    fs::permissions("locked", fs::perms::owner_read | fs::perms::owner_exec);
    EXPECT_EQ(ResultsFolder::create("locked", "s", "w", kNow).code(), ErrorCode::kIo);
    EXPECT_EQ(ResultsFolder::create("locked/below", "s", "w", kNow).code(), ErrorCode::kIo);
    fs::permissions("locked", fs::perms::owner_all);
  }
}

TEST_F(Files, AnInvalidNamedFolderIsMarkedInside) {
  auto folder = ResultsFolder::create("mine", "s", "w", kNow);
  ASSERT_TRUE(folder->mark_invalid().ok());
  EXPECT_EQ(folder->path(), "mine");
  EXPECT_TRUE(fs::exists("mine/INVALID"));
}

TEST_F(Files, DiscardingTakesOnlyWhatIsOurs) {
  auto ours = ResultsFolder::create("new", "s", "w", kNow);
  std::ofstream(ours->file("timeline.csv")) << "x";
  ours->discard();
  EXPECT_FALSE(fs::exists("new"));

  fs::create_directory("was-there");
  auto named = ResultsFolder::create("was-there", "s", "w", kNow);
  std::ofstream(named->file("timeline.csv")) << "x";
  named->discard();
  EXPECT_TRUE(fs::is_empty("was-there"));

  auto shared = ResultsFolder::create("shared", "s", "w", kNow);
  std::ofstream("shared/notes.txt") << "somebody's";
  shared->discard();
  EXPECT_TRUE(fs::exists("shared/notes.txt"));
}

TEST_F(Files, ARecordIsReadBack) {
  auto folder = ResultsFolder::create("mine", "s", "w", kNow);
  RunRecord record;
  record.system = "libraft";
  ASSERT_TRUE(folder->write(record).ok());
  EXPECT_EQ(std::distance(fs::directory_iterator("mine"), {}), 1) << "nothing beside it";
  const auto read = read_record("mine/run.json");
  ASSERT_TRUE(read.ok()) << read.error();
  EXPECT_EQ(read->system, "libraft");
  EXPECT_TRUE(read_file("mine/run.json").ends_with("}\n"));
}

TEST_F(Files, ATornRecordIsRecognised) {  // C83
  auto folder = ResultsFolder::create("mine", "s", "w", kNow);
  RunRecord record;
  ASSERT_TRUE(folder->write(record).ok());
  const std::string whole = read_file("mine/run.json");
  for (const std::size_t length :
       {std::size_t{0}, std::size_t{1}, whole.size() / 2, whole.size() - 2}) {
    std::ofstream("torn.json") << whole.substr(0, length);
    const auto read = read_record("torn.json");
    ASSERT_FALSE(read.ok()) << length;
    EXPECT_EQ(read.error(), "torn.json: truncated JSON; was the run killed?");
  }
  EXPECT_EQ(read_record("missing.json").error(), "missing.json: No such file or directory");
}

/// A folder that stands for / with its proc and sys.
class Quota : public Files {
 protected:
  void write(const std::string& path, const std::string& text) const {
    fs::create_directories((folder_ / path).parent_path());
    std::ofstream(folder_ / path) << text;
  }
  /// The quota in cores and the throttled periods, or "none".
  [[nodiscard]] std::string read() const {
    const auto quota = cpu_quota(folder_);
    return quota ? fmt::format("{} {}", quota->cores, quota->throttled_periods) : "none";
  }
};

TEST_F(Quota, OfMemoryLeavesTheLimitLessWhatCannotBeDropped) {
  write("proc/self/cgroup", "0::/a/b\n");
  write("proc/self/mountinfo", "30 25 0:26 / /sys/fs/cgroup rw shared:4 - cgroup2 cgroup2 rw\n");
  write("sys/fs/cgroup/a/b/memory.max", "max\n");
  write("sys/fs/cgroup/a/b/memory.current", "100\n");
  EXPECT_EQ(memory_below_limit(folder_), std::nullopt);
  write("sys/fs/cgroup/a/memory.max", "1000\n");
  write("sys/fs/cgroup/a/memory.current", "700\n");
  write("sys/fs/cgroup/a/memory.stat", "shmem 300\ninactive_file 150\nactive_file 50\n");
  EXPECT_EQ(memory_below_limit(folder_), 500U);
}

TEST_F(Quota, OfVersion2IsTheSmallestOnTheWayUp) {
  write("proc/self/cgroup", "0::/a/b\n");
  write("proc/self/mountinfo",
        "25 20 0:22 / /sys rw - sysfs sysfs rw\n"
        "30 25 0:26 / /sys/fs/cgroup rw shared:4 - cgroup2 cgroup2 rw\n");
  EXPECT_EQ(read(), "none");
  write("sys/fs/cgroup/a/b/cpu.max", "max 100000\n");
  EXPECT_EQ(read(), "none");
  write("sys/fs/cgroup/a/cpu.max", "150000 100000\n");
  write("sys/fs/cgroup/a/cpu.stat", "usage_usec 9\nnr_periods 8\nnr_throttled 7\n");
  EXPECT_EQ(read(), "1.5 7");
  write("sys/fs/cgroup/a/b/cpu.max", "400000 100000\n");
  write("sys/fs/cgroup/a/b/cpu.stat", "nr_throttled 1\n");
  EXPECT_EQ(read(), "1.5 8");
  write("sys/fs/cgroup/a/b/cpu.max", "25000 50000\n");
  EXPECT_EQ(read(), "0.5 8");
}

TEST_F(Quota, OfVersion1IsThatOfTheCpuController) {
  write("proc/self/cgroup", "5:cpuset:/x\n3:cpu,cpuacct:/a\n0::/\n");
  write("proc/self/mountinfo",
        "33 32 0:29 / /sys/fs/cgroup/cpuset rw - cgroup none rw,cpuset\n"
        "34 32 0:30 / /sys/fs/cgroup/cpu rw - cgroup none rw,cpu,cpuacct\n"
        "35 32 0:31 / /sys/fs/cgroup/unified rw - cgroup2 none rw\n");
  write("sys/fs/cgroup/cpu/a/cpu.cfs_quota_us", "-1\n");
  write("sys/fs/cgroup/cpu/a/cpu.cfs_period_us", "100000\n");
  EXPECT_EQ(read(), "none");
  write("sys/fs/cgroup/cpu/a/cpu.cfs_quota_us", "50000\n");
  write("sys/fs/cgroup/cpu/a/cpu.stat", "nr_periods 3\nnr_throttled 2\nthrottled_time 1\n");
  EXPECT_EQ(read(), "0.5 2");
}

TEST_F(Quota, OfAContainerIsFoundAtItsMount) {
  // The host's path of the group is mounted as the container's root.
  write("proc/self/cgroup", "3:cpu:/docker/1234\n");
  write("proc/self/mountinfo", "34 32 0:30 /docker/1234 /sys/fs/cgroup/cpu rw - cgroup c rw,cpu\n");
  write("sys/fs/cgroup/cpu/cpu.cfs_quota_us", "200000\n");
  write("sys/fs/cgroup/cpu/cpu.cfs_period_us", "100000\n");
  EXPECT_EQ(read(), "2 0");
  // With a namespace of its own a process may also be outside of what it sees.
  write("proc/self/cgroup", "3:cpu:/../other\n");
  EXPECT_EQ(read(), "2 0");
}

}  // namespace
}  // namespace raftperf::record
