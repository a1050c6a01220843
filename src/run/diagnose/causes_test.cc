// SPDX-License-Identifier: Apache-2.0
#include "diagnose/causes.h"

#include <gtest/gtest.h>

#include "diagnose/diagnosis.h"

namespace raftperf::diagnose {
namespace {

using namespace std::chrono_literals;
using cluster::ThreadActivity;
using cluster::ThreadState;

load::Duration time_of(double seconds) {
  return std::chrono::round<load::Duration>(std::chrono::duration<double>(seconds));
}

/// Ten seconds of three nodes. Node 0 leads, and the main thread of each runs a tenth of the time.
class Causes : public ::testing::Test {
 protected:
  Causes() {
    summary.window = {0s, 10s};
    record.window.measure_s = 10;
    record.cluster.nodes = {"a", "b", "c"};
    record.cluster.leader_at_start = 0;
  }

  void stall(double at_s, double length_s = 0.04) {
    summary.pauses.push_back(
        {.start = time_of(at_s), .end = time_of(at_s + length_s), .waiting_from = time_of(at_s)});
  }

  /// Four samples of a thread, 10 ms apart, from 5 ms into a stall on.
  void during(double at_s, int node, const ThreadState& thread, load::Duration stolen = 0s) {
    for (int i = 0; i < 4; ++i) {
      seen.samples.push_back({.node = node,
                              .at = load::TimePoint(time_of(at_s + 0.005 + 0.01 * i)),
                              .sample = {.span = 10ms, .stolen = stolen, .threads = {thread}}});
    }
  }

  void event(const std::string& code, std::optional<int> node, double at_s,
             std::optional<double> length_s = std::nullopt) {
    seen.log_events.push_back({.at_s = at_s, .node = node, .code = code, .length_s = length_s});
  }

  /// The cause of each stall, with a blank behind it.
  std::string causes() {
    Observations all = seen;
    for (int i = 0; i < 30; ++i) {
      std::vector<ThreadState> threads = usually;
      threads.push_back({.id = 1, .ran = 100ms});
      all.samples.push_back({.node = i % 3,
                             .at = load::TimePoint(i / 3 * 1s + 900ms),
                             .is_baseline = true,
                             .sample = {.span = 1s, .threads = threads}});
    }
    std::ranges::stable_sort(all.samples, {}, &observe::NodeSample::at);
    std::ranges::sort(summary.pauses, {}, &load::Pause::start);
    result = record;
    explain(summary, {}, all, result);
    std::string text;
    for (const record::StallRecord& each : result.stalls.value().list) {
      text += each.cause + " ";
    }
    return text;
  }

  [[nodiscard]] std::string detail() const { return result.stalls.value().causes.at(0).detail; }

  const ThreadState destroying{
      .id = 1, .activity = ThreadActivity::kUninterruptible, .call = "io_destroy"};
  const ThreadState starving{.id = 1, .activity = ThreadActivity::kRunnable, .waited = 10ms};
  load::Summary summary{60s};
  record::RunRecord record;
  record::RunRecord result;
  Observations seen;
  std::vector<ThreadState> usually;
};

TEST_F(Causes, ALeaderThatWasDownAndLeadsAgainIsNamed) {
  for (const auto& [node, at_s] : {std::pair(0, 1.0), {2, 5.0}}) {
    stall(at_s, 1.5);
    record.cluster.events.push_back({.at_s = at_s + 0.01, .node = node, .code = "node_exited"});
    record.cluster.events.push_back({.at_s = at_s + 1, .node = node, .code = "node_started"});
  }
  EXPECT_EQ(causes(), "down unexplained ");
}

TEST_F(Causes, ASnapshotIsNamedWithWhatTheThreadsDid) {
  for (const double at_s : {0.5, 3.5, 6.5, 9.5}) {
    stall(at_s);
    for (int node = 0; node < 3; ++node) {
      event("snapshot", node, at_s - 0.01);
      during(at_s, node, destroying);
    }
  }
  stall(2, 0.02);
  EXPECT_EQ(causes(), "snapshot unexplained snapshot snapshot snapshot ");
  EXPECT_EQ(detail(), "all nodes, main thread blocked in io_destroy, at a snapshot");
  EXPECT_NEAR(result.stalls.value().causes[0].share, 160.0 / 180, 0.001);
  EXPECT_NEAR(result.stalls.value().period_s.value_or(0), 3, 0.001);
}

TEST_F(Causes, AnEventThatIsAsFrequentOutsideStallsExplainsNothing) {
  for (int i = 0; i < 20; ++i) {
    event("snapshot", 0, 0.5 * i);
    event("compaction", 0, 0.5 * i, 0.1);
    event("compaction", 0, 0.5 * i + 0.25, 0.1);
  }
  for (const double at_s : {1.01, 4.4, 7.51, 8.15}) {
    stall(at_s);
  }
  EXPECT_EQ(causes(), "unexplained unexplained unexplained unexplained ");
}

TEST_F(Causes, ACollectionMustFillMostOfTheStall) {
  stall(1);
  event("garbage_collection", 0, 1.001, 0.038);
  stall(2);
  event("garbage_collection", 0, 2.01, 0.002);
  stall(3);
  event("garbage_collection", 2, 3.001, 0.038);  // The others do without this follower.
  EXPECT_EQ(causes(), "garbage_collection unexplained unexplained ");
}

TEST_F(Causes, ACompactionNeedsASecondOneWithASimilarStall) {
  stall(1, 2);
  event("compaction", 0, 0.9, 2.2);
  stall(6, 0.1);
  event("compaction", 0, 6, 0.1);
  EXPECT_EQ(causes(), "unexplained compaction ");
  EXPECT_TRUE(detail().starts_with("unexplained: a compaction ran meanwhile"));
}

TEST_F(Causes, ASyncOfTheStallsLengthIsItsCauseEvenIfItsTimeIsCoarse) {
  for (int i = 0; i < 5; ++i) {
    stall(0.3 + 2 * i, 0.6);
    event("disk_sync", i == 4 ? 1 : 0, 2 * i, 0.61);
    seen.log_events.back().uncertainty_s = 0.5;
  }
  EXPECT_EQ(causes(), "disk_sync disk_sync disk_sync disk_sync unexplained ");
  EXPECT_EQ(detail(), "node0 (leader), in a slow disk sync");
}

TEST_F(Causes, ADefragmentationMayOutlastTheStall) {
  stall(1, 1.5);
  event("defragmentation", 0, 1.2, 8.8);
  seen.log_events.back().uncertainty_s = 0.5;
  EXPECT_EQ(causes(), "defragmentation ");
}

TEST_F(Causes, ACoarseEventExplainsOnlyTheLongStallNearIt) {
  stall(4.3, 0.2);
  for (int i = 0; i < 10; ++i) {
    stall(0.1 + i, 0.015);
  }
  event("defragmentation", 0, 4.6, 0.19);
  seen.log_events.back().uncertainty_s = 0.5;
  ThreadState slowed = starving;  // Waiting for a CPU only prolongs the work.
  slowed.waited = 50ms;
  during(4.3, 0, slowed);
  causes();
  const record::CauseRecord main = result.stalls.value().causes.at(0);
  EXPECT_EQ(main.cause, "defragmentation");
  EXPECT_EQ(main.count, 1U);
  EXPECT_EQ(main.detail, "node0 (leader), during a defragmentation");
}

TEST_F(Causes, AStateThatIsUsualExplainsNothing) {
  const ThreadState sleeper{
      .id = 2, .name = "timer", .activity = ThreadActivity::kSleeping, .call = "nanosleep"};
  stall(1);
  during(1, 0, sleeper);
  ThreadState poller = sleeper;
  poller.ran = 10us;
  stall(2, 0.038);
  during(2, 0, poller);
  EXPECT_EQ(causes(), "blocked unexplained ");
  EXPECT_EQ(detail(), "node0 (leader), thread \"timer\" blocked in nanosleep");
  usually = {sleeper};
  EXPECT_EQ(causes(), "unexplained unexplained ");
}

TEST_F(Causes, ItTakesTheLeaderOrAMajority) {
  const ThreadState syncing{.id = 1, .activity = ThreadActivity::kSleeping, .call = "fdatasync"};
  stall(1);
  during(1, 1, syncing);
  stall(2);
  during(2, 1, syncing);
  during(2, 2, syncing);
  stall(3);
  during(3, 0, starving);
  during(3, 1, syncing);
  EXPECT_EQ(causes(), "unexplained disk_sync cpu_wait ");
}

TEST_F(Causes, ARunnableThreadComputesOrWaitsOrLosesItsCpu) {
  stall(1);
  during(1, 0, {.id = 1, .activity = ThreadActivity::kRunnable, .ran = 10ms});
  stall(2);
  during(2, 0, starving);
  stall(3);
  during(3, 0, {.id = 1, .activity = ThreadActivity::kRunnable}, 10ms);
  stall(4);
  during(4, 0, {.id = 7, .name = "helper", .activity = ThreadActivity::kRunnable, .ran = 10ms});
  EXPECT_EQ(causes(), "busy cpu_wait steal unexplained ");
}

TEST_F(Causes, AnElectionIsTheCauseUnlessTheLeaderWasStopped) {
  stall(1, 1.2);
  record.cluster.events.push_back({.at_s = 2.25, .node = 1, .code = "leader_changed"});
  EXPECT_EQ(causes(), "election ");
  during(1, 0, {.id = 1, .activity = ThreadActivity::kStopped});
  EXPECT_EQ(causes(), "stopped ");
}

TEST_F(Causes, APausedClientOutranksAllEvidenceFromTheNodes) {
  stall(1);
  during(1, 0, destroying);
  event("snapshot", 0, 1);
  summary.client_pauses = {{.start = 1005ms, .end = 1040ms}};
  EXPECT_EQ(causes(), "client ");
  summary.client_pauses = {{.start = 1000ms, .end = 1011ms},
                           {.start = 1011ms, .end = 1022ms},
                           {.start = 1022ms, .end = 1033ms}};
  EXPECT_NE(causes(), "client ") << "it ran in between, and got no response";
}

TEST_F(Causes, TheRecordKeepsTheLogEventsThatMatter) {
  stall(9.5);
  for (int i = 0; i < 2000; ++i) {
    event("garbage_collection", 1, 0.004 * i, 0.001);
  }
  event("snapshot", 0, 9.49);
  EXPECT_EQ(causes(), "snapshot ");
  EXPECT_EQ(result.cluster.events.size(), kLogEventsMax);
  EXPECT_EQ(result.cluster.events.front().code, "snapshot");
}

}  // namespace
}  // namespace raftperf::diagnose
