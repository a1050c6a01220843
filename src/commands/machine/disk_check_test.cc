// SPDX-License-Identifier: Apache-2.0
#include "machine/disk_check.h"

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "base/temporary_directory.h"

namespace raftperf::machine {
namespace {

using namespace std::chrono_literals;

DiskResults good_disk() {
  return {.directory = "/var/lib/my etcd",
          .syncs = kLogEntries,
          .elapsed = 8s,
          .p50 = 700us,
          .p99 = 2400us,
          .max = 16ms};
}

TEST(DiskAnswer, NamesTheFigureTheLimitAndTheCommandThatConfirmsIt) {
  EXPECT_EQ(answer_text(disk_answer(good_disk())),
            "This disk is fast enough for etcd: p99 of fdatasync is 2.4 ms, and etcd needs\n"
            "less than 10 ms.\n\n"
            "directory   /var/lib/my etcd\n"
            "fdatasync   p50 0.7 ms   p99 2.4 ms   max 16 ms\n"
            "writes      10,029 of 2,300 bytes in 8.0 s, each followed by a sync\n\n"
            "Confirm it with etcd on this disk:\n"
            "RAFTPERF_STATE_DIR='/var/lib/my etcd/raftperf' raftperf run etcd --durability fsync "
            "--rate 500 --p99 40ms\n");
}

TEST(DiskAnswer, IsNoFromTheLimitOn) {
  DiskResults disk = good_disk();
  disk.p99 = 10ms - 1ns;
  EXPECT_EQ(disk_answer(disk).conclusion().status, kDone);
  disk.p99 = 10ms;
  disk.slow.assign(101, 10ms);
  EXPECT_EQ(disk_answer(disk).conclusion().status, kSlow);
  disk.syncs = 40;
  disk.slow.resize(11);
  EXPECT_EQ(disk_answer(disk).conclusion().status, kSlow) << "a slow disk makes few syncs";
  disk.slow.resize(10);
  EXPECT_EQ(disk_answer(disk).conclusion().status, kInvalid) << "a thousand syncs may have no more";
}

TEST(DiskAnswer, AYesNeedsAThousandSyncs) {
  DiskResults disk = good_disk();
  disk.syncs = 1000;
  EXPECT_EQ(disk_answer(disk).conclusion().status, kDone);
  disk.syncs = 999;
  EXPECT_EQ(disk_answer(disk).conclusion().status, kInvalid);
  EXPECT_EQ(disk_answer(disk).conclusion().headline, "No answer: 999 syncs are too few for a p99.");
}

TEST(DiskAnswer, DoubtsSyncsThatNoDeviceCouldMake) {
  DiskResults disk = good_disk();
  disk.p50 = 20us;
  EXPECT_TRUE(disk_answer(disk).findings.empty());
  disk.p50 = 19us;
  const conclude::Conclusion doubted = disk_answer(disk).conclusion();
  EXPECT_TRUE(doubted.headline.starts_with("No answer: a sync takes"));
  EXPECT_EQ(doubted.status, kInvalid);
}

TEST(DiskAnswer, MemoryIsNoDisk) {
  DiskResults disk = good_disk();
  disk.medium = Medium::kMemory;
  const auto json = answer_json(disk_answer(disk), disk_json(disk));
  EXPECT_EQ(json["findings"], nlohmann::ordered_json::array({"disk_in_memory"}));
  EXPECT_EQ(json["exit_status"], kInvalid);
  EXPECT_TRUE(json["confirm"].is_null());
}

TEST(DiskCheck, StopsWhenInterruptedAndLeavesNothing) {
  const auto directory = TemporaryDirectory::create("raftperf-disk-test");
  const auto before = entries_of(directory->path());
  int asked = 0;
  const auto disk = check_disk(directory->path(), 1h, [&] {
    EXPECT_EQ(entries_of(directory->path()).size(), before.size() + 1);
    return ++asked == 3;
  });
  ASSERT_TRUE(disk) << disk.error();
  EXPECT_EQ(disk->syncs, 3U);
  EXPECT_EQ(disk_answer(*disk).conclusion().status, kInterrupted);
  EXPECT_EQ(entries_of(directory->path()), before);
}

TEST(DiskAnswer, LeadsWithTheWorstSyncsWhateverItsP99) {
  DiskResults disk = good_disk();
  disk.slow = {20ms, 150ms};
  disk.max = 150ms;
  EXPECT_TRUE(disk_answer(disk).conclusion().headline.starts_with(
      "This disk can delay etcd's heartbeats: 1 of 10,029 syncs took 100 ms or more"));
  EXPECT_EQ(disk_answer(disk).conclusion().status, kDone);
  disk.slow.resize(6, disk.max = 1500ms);
  EXPECT_TRUE(disk_answer(disk).conclusion().headline.starts_with(
      "This disk can cost etcd its leader: 4 of 10,029 syncs took 1 s or more"));
  EXPECT_EQ(disk_answer(disk).conclusion().status, kSlow);
}

TEST(DiskCheck, NamesTheDirectoryThatItMeasured) {
  const auto directory = TemporaryDirectory::create("raftperf-disk-test");
  const auto top = std::filesystem::canonical(directory->path());
  std::filesystem::create_directories(top / "a/b");
  std::filesystem::create_directory_symlink(top / "a/b", top / "link");
  EXPECT_EQ(check_disk(top / "link/..", 1ms, nullptr).value().directory, top / "a");
}

}  // namespace
}  // namespace raftperf::machine
