// SPDX-License-Identifier: Apache-2.0
#include "kubernetes/load/watch_check.h"

#include <gtest/gtest.h>

namespace raftperf::load {
namespace {

using namespace std::chrono_literals;
using Defect = WatchCheck::Defect;
using Notice = WatchNotice::Kind;

/// One watcher of the group "pods". The write of revision r has the key r, and is due at r ms.
class Watching : public testing::Test {
 protected:
  static TimePoint at(std::uint64_t ms) { return TimePoint(std::chrono::milliseconds(ms)); }

  void write(std::uint64_t first, std::uint64_t last, std::uint16_t group = 0,
             KeyChange change = KeyChange::kPut) {
    WriteLog::Settled settled{.writes = {}, .revision = last};
    for (std::uint64_t r = first; r <= last; ++r) {
      settled.writes.push_back({r, r, group, at(r), static_cast<std::int64_t>(r / 1000), change});
    }
    check.settle(settled, at(last));
  }
  void tell(Notice kind, std::uint64_t revision, std::uint64_t arrival_ms = 10) {
    check.add({kind, 0, revision, revision, 2, at(arrival_ms), KeyChange::kUpdate, 0});
  }
  static WatchNotice event(std::uint64_t revision) {
    return {.revision = revision, .key = revision, .change = KeyChange::kUpdate, .group = 0};
  }
  std::map<Defect, std::uint64_t> defects() {
    check.finish(at(100));
    std::map<Defect, std::uint64_t> counts;
    for (const auto& [defect, violation] : check.totals().violations) {
      counts[defect] = violation.count;
    }
    return counts;
  }
  using Counts = std::map<Defect, std::uint64_t>;

  WatchCheck check{{.watchers = {0}, .groups = {"pods", "other"}, .retention = 60s}};
};

TEST_F(Watching, AnEventBeforeItsAcknowledgementIsTimedFromWhenTheWriteWasDue) {
  tell(Notice::kEvent, 1, 8);
  check.settle({}, at(9));
  write(1, 1);
  EXPECT_EQ(defects(), Counts());
  EXPECT_EQ(check.lag().total().max(), 7ms);
}

TEST_F(Watching, WritesOfOtherGroupsAndOfUnknownOutcomeAreNotOwed) {
  write(1, 1);
  write(2, 2, 1);
  write(4, 4);
  check.settle({.writes = {}, .revision = 4, .is_complete = false}, at(4));
  for (const std::uint64_t revision : {1U, 3U, 4U}) {
    tell(Notice::kEvent, revision);
  }
  EXPECT_EQ(defects(), Counts());
  EXPECT_EQ(check.totals().matched, 2U);
  EXPECT_EQ(check.totals().unchecked, 1U);
}

TEST_F(Watching, TellsMissingRepeatedAndReorderedEventsApart) {
  write(1, 6);
  for (const std::uint64_t revision : {1U, 1U, 3U, 5U, 4U, 6U}) {
    tell(Notice::kEvent, revision);
  }
  EXPECT_EQ(defects(),
            (Counts{{Defect::kMissing, 1}, {Defect::kRepeated, 1}, {Defect::kReordered, 1}}));
  EXPECT_TRUE(check.totals()
                  .violations.at(Defect::kMissing)
                  .example.starts_with("node2 did not send the event of key pods/2 at revision 2"));
}

TEST_F(Watching, ProgressMayNeitherPassAnEventNorPrecedeTheStart) {
  write(5, 6);
  tell(Notice::kOpened, 5);
  tell(Notice::kProgress, 4);
  tell(Notice::kProgress, 3);
  tell(Notice::kEvent, 2);
  tell(Notice::kEvent, 5);
  tell(Notice::kProgress, 5);
  tell(Notice::kProgress, 6);
  EXPECT_EQ(defects(), (Counts{{Defect::kBeforeStart, 1},
                               {Defect::kProgressAhead, 1},
                               {Defect::kProgressBehind, 1}}));
}

TEST_F(Watching, EventsThatNeverComeAreLateButNoViolation) {
  write(1, 5);
  tell(Notice::kCompacted, 3);
  tell(Notice::kOpened, 3);
  tell(Notice::kEvent, 3);
  EXPECT_EQ(defects(), Counts());
  EXPECT_EQ(check.totals().compacted, 2U);
  EXPECT_EQ(check.totals().undelivered, 2U);
  EXPECT_EQ(check.lag().total().max(), 96ms);
}

TEST_F(Watching, AnEventHasTheTypeOfItsWrite) {
  write(1, 1, 0, KeyChange::kDeletion);
  write(2, 2, 0, KeyChange::kCreation);
  write(3, 3, 0, KeyChange::kUpdate);
  for (const std::uint64_t revision : {1U, 2U, 3U}) {
    check.add(event(revision));
  }
  EXPECT_EQ(defects(), (Counts{{Defect::kWrongType, 2}}));
  EXPECT_EQ(check.totals().violations.at(Defect::kWrongType).example,
            "node0 sent the event of key pods/1 at revision 1 as an update, but it was a deletion");
}

TEST_F(Watching, OnlyACompactionExcusesAMissingPreviousValue) {
  write(1, 4);
  for (const std::uint64_t revision : {1U, 2U, 3U, 4U}) {
    WatchNotice bare = event(revision);
    bare.has_previous = false;
    bare.change = revision == 4 ? KeyChange::kCreation : KeyChange::kUpdate;
    check.add(bare);
  }
  check.finish(at(100));
  check.judge_previous_values([](std::uint64_t revision) { return revision >= 2; });
  EXPECT_EQ(defects(), (Counts{{Defect::kNoPrevious, 1}}));
}

TEST_F(Watching, NoEventIsInventedOrFromOutside) {
  write(1, 1);
  write(3, 3);
  WatchNotice other_key = event(1);
  other_key.key = 77;
  WatchNotice outside = event(3);
  outside.is_outside = true;
  for (const WatchNotice& notice : {event(1), other_key, event(2), outside, event(3)}) {
    check.add(notice);
  }
  EXPECT_EQ(defects(), (Counts{{Defect::kInvented, 2}, {Defect::kOutside, 1}}));
}

TEST_F(Watching, ARestartedStreamIsOwedTheEventsFromItsStart) {
  write(1, 2);
  tell(Notice::kRestarted, 4);
  EXPECT_FALSE(check.has_passed(0, 2));
  write(3, 6);
  tell(Notice::kEvent, 4);
  check.settle({.writes = {}, .revision = 6}, at(10));
  EXPECT_TRUE(check.has_passed(0, 4));
  EXPECT_FALSE(check.has_passed(0, 5));
  EXPECT_EQ(defects(), Counts());
  EXPECT_EQ(check.totals().undelivered, 2U);
}

TEST_F(Watching, ALongRunKeepsOnlyItsLastMinuteAndFindsItsStall) {
  for (std::uint64_t first = 1; first < 200'000; first += 1000) {
    for (std::uint64_t r = first; r < first + 1000; ++r) {
      tell(Notice::kEvent, r, r >= 5000 && r < 5500 ? 5502 : r + 2);
    }
    write(first, first + 999);
  }
  EXPECT_EQ(check.oldest_revision(at(200'000)), 170'000U);
  EXPECT_EQ(defects(), Counts());
  ASSERT_EQ(check.lag().stalls().size(), 1U);
  EXPECT_EQ(check.lag().stalls()[0].to - check.lag().stalls()[0].from, 501ms);
  EXPECT_EQ(check.lag().seconds().size(), 201U);
}

TEST(WriteLog, HoldsBackWritesUntilNoEarlierRevisionCanCome) {
  const auto log = std::make_shared<WriteLog>(10);
  const auto hook = WriteLog::hook(log, 2, nullptr);
  for (const std::uint32_t slot : {0U, 1U}) {
    Operation operation{.id = OperationId(slot, 1), .kind = OperationKind::kSet, .key = slot};
    hook->prepare(operation);
  }
  hook->ended({.id = OperationId(1, 1), .value = 12}, {}, {});
  EXPECT_TRUE(log->take().writes.empty());
  hook->ended({.id = OperationId(0, 1), .value = 11}, {}, {});
  const WriteLog::Settled settled = log->take();
  EXPECT_EQ(settled.revision, 12U);
  ASSERT_EQ(settled.writes.size(), 2U);
  EXPECT_EQ(settled.writes[0].revision, 11U);
}

}  // namespace
}  // namespace raftperf::load
