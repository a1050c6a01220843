// SPDX-License-Identifier: Apache-2.0
#include "diagnose/bottleneck.h"

#include <gtest/gtest.h>

namespace raftperf::diagnose {
namespace {

using namespace std::chrono_literals;
using load::NodeActivity;
using load::Summary;
using load::Surroundings;

/// 1,000 operations in 10 s, all equally fast.
Summary good(load::Duration latency = 1ms) {
  Summary summary(60s);
  summary.window = {.start = 1s, .end = 11s};
  summary.books = {.scheduled = 1000, .sent = 1000, .ok = 1000};
  summary.completed_in_window = 1000;
  for (int i = 0; i < 1000; ++i) {
    summary.histograms.response.record(latency);
  }
  return summary;
}

/// Node 1 leads, and does little.
Surroundings three_nodes() {
  const NodeActivity node{.cpu_share = 0.5,
                          .thread = "raft",
                          .thread_share = 0.4,
                          .thread_waiting_share = 0.1,
                          .disk_written_per_s = 2e6,
                          .machine_busy_share = 0.5,
                          .disk_wait_share = 0.1};
  return {.nodes = {node, node, node}, .leader = 1};
}

std::string bottleneck(const Surroundings& surroundings, const Summary& summary = good(),
                       const record::RunRecord& record = {}, const SteadyEvidence& evidence = {}) {
  const auto found = find_bottleneck(summary, surroundings, record, evidence);
  return found ? found->code + ": " + found->detail : "unknown";
}

TEST(Bottleneck, IsAThreadOfTheLeader) {
  Surroundings surroundings = three_nodes();
  surroundings.nodes[0]->thread_share = 1;  // a follower that the others do without
  surroundings.nodes[1]->thread_share = 0.89;
  surroundings.nodes[1]->thread_waiting_share = 0;
  EXPECT_TRUE(bottleneck(surroundings).starts_with("none: ")) << bottleneck(surroundings);
  surroundings.nodes[1]->thread_share = 0.97;
  EXPECT_EQ(bottleneck(surroundings),
            "thread: thread \"raft\" of node1 (leader) was busy 97 % of the time");
  surroundings.leader.reset();
  EXPECT_EQ(bottleneck(surroundings),
            "thread: thread \"raft\" of node0 was busy 100 % of the time");
}

TEST(Bottleneck, IsAWindowThatARoundTripFills) {
  record::RunRecord record;
  record.request_bytes = 10'000;  // 70 kB per round trip, at 100/s.
  Summary summary = good(1s);
  summary.offered = load::MicroHertz{200'000'000};
  SteadyEvidence evidence{.round_trip = 70ms, .window = FlowWindow{"window", 128U << 10U}};
  EXPECT_EQ(bottleneck(three_nodes(), summary, record, evidence),
            "window: a window of 128 KiB per round trip of 70 ms limits the rate; try --set "
            "window=1024KiB");
  EXPECT_TRUE(bottleneck(three_nodes(), good(72ms), record, evidence).starts_with("round_trip: "));
  evidence.window = FlowWindow{"window", 1U << 20U};
  EXPECT_TRUE(bottleneck(three_nodes(), summary, record, evidence).starts_with("none: "));
}

TEST(Bottleneck, IsALowInFlightLimitThatTheLatencyFills) {
  Summary summary = good(3ms);
  summary.offered = load::MicroHertz{10'000'000'000};
  summary.slots = 20;
  summary.counts.at_cap = 1;
  Surroundings surroundings = three_nodes();
  EXPECT_TRUE(bottleneck(surroundings, summary)
                  .starts_with("in_flight: the in-flight limit of 20 allows only 6,6"));
  surroundings.nodes[1]->machine_busy_share = 0.95;
  EXPECT_TRUE(bottleneck(surroundings, summary).starts_with("cores: "));
  EXPECT_TRUE(
      bottleneck(surroundings, summary, {}, {.round_trip = 2ms}).starts_with("in_flight: "));
  summary.slots = 40;
  EXPECT_TRUE(
      bottleneck(surroundings, summary, {}, {.round_trip = 2ms}).starts_with("round_trip: "));
}

TEST(Bottleneck, IsTheCoresWhereAThreadWaitsForThem) {
  Surroundings surroundings = three_nodes();
  surroundings.nodes[1]->machine_busy_share = 0.89;
  EXPECT_TRUE(bottleneck(surroundings).starts_with("none: "));
  surroundings.nodes[1]->machine_busy_share = 0.98;
  EXPECT_EQ(bottleneck(surroundings),
            "cores: the machine of node1 (leader) had no core free: 98 % of its CPU time was "
            "used, and thread \"raft\" waited for a core 10 % of the time");
  surroundings.nodes[1]->machine_busy_share = 0.2;  // Under a quota.
  surroundings.nodes[1]->thread_waiting_share = 0.55;
  EXPECT_EQ(bottleneck(surroundings),
            "cores: thread \"raft\" of node1 (leader) ran 40 % of the time and waited for a core "
            "55 %");
}

TEST(Bottleneck, IsTheDiskOfANodeThatWrites) {
  Surroundings surroundings = three_nodes();
  surroundings.nodes[1]->disk_wait_share = 0.69;
  EXPECT_TRUE(bottleneck(surroundings).starts_with("none: "));
  surroundings.nodes[1]->disk_wait_share = 0.85;
  EXPECT_EQ(bottleneck(surroundings),
            "disk: node1 (leader) wrote 2.0 MB/s, and its machine waited for the disk 85 % of "
            "the time");
  surroundings.nodes[1]->disk_written_per_s = 0;  // Others do.
  EXPECT_TRUE(bottleneck(surroundings).starts_with("none: "));
}

TEST(Bottleneck, IsTheClientWhereTheLeaderHadTime) {
  Surroundings surroundings = three_nodes();
  Summary summary = good();
  summary.busy_share = 0.95;
  EXPECT_EQ(bottleneck(surroundings, summary),
            "client: the load generator was busy 95 % of the time");
  EXPECT_TRUE(bottleneck({}, summary).starts_with("client: ")) << "also where no node is seen";
  surroundings.nodes[1]->machine_busy_share = 1;
  EXPECT_TRUE(bottleneck(surroundings, summary).starts_with("cores: ")) << "it waited for one";
}

TEST(Bottleneck, IsNotAClientThatWaitedOrOverslept) {
  Summary summary = good();
  summary.busy_share = 0.29;
  summary.overslept_share = 0.66;
  EXPECT_TRUE(bottleneck(three_nodes(), summary).starts_with("none: "));
  std::swap(summary.overslept_share, summary.cpu_wait_share);
  EXPECT_EQ(bottleneck(three_nodes(), summary),
            "cores: the load generator ran 29 % of the time and waited for a core 66 %");
}

TEST(Bottleneck, IsNothingWhereTheClusterWaits) {
  Surroundings surroundings = three_nodes();
  EXPECT_EQ(
      bottleneck(surroundings),
      "none: no resource was saturated, so the cluster waited for timers, round trips, batches or "
      "its disk (10 % of the time); the busiest thread of node1 (leader), \"raft\", ran 40 % of "
      "the time");
  surroundings.nodes[1]->disk_wait_share = 0;
  EXPECT_NE(bottleneck(surroundings).find("round trips or batches; "), std::string::npos);
  surroundings.leader_changes_unplanned = 1;
  EXPECT_EQ(bottleneck(surroundings), "unknown") << "it waited for a leader";
}

TEST(Bottleneck, IsNotWaitingWhereComputingIsSpreadOverThreads) {
  record::RunRecord record;
  record.cost.resize(3);
  record.cost[1].cpu_us_per_operation = 700;
  EXPECT_EQ(bottleneck(three_nodes(), good(), record),
            "none: no resource was saturated, but node1 (leader) computed for 0.7 ms per "
            "operation, in all its threads together, and p50 was 1 ms");
  record.cost[1].cpu_us_per_operation = 100;
  EXPECT_EQ(bottleneck(three_nodes(), good(), record), bottleneck(three_nodes()));
}

TEST(Bottleneck, IsUnknownWhereNobodyLooked) {
  EXPECT_EQ(bottleneck({}), "unknown");
  Surroundings surroundings = three_nodes();
  surroundings.nodes[1].reset();
  EXPECT_EQ(bottleneck(surroundings), "unknown");
  surroundings = three_nodes();
  surroundings.fault_planned = true;
  EXPECT_EQ(bottleneck(surroundings), "unknown");
}

TEST(Bottleneck, IsASlowDiskOfTheLeaderOrAMajority) {
  record::RunRecord record;
  record.cost = {{.sync_mean_us = 23'000}, {.sync_mean_us = 500}, {.sync_mean_us = 400}};
  EXPECT_EQ(bottleneck({.leader = 1}, good(30ms), record), "unknown");
  EXPECT_EQ(bottleneck({.leader = 0}, good(30ms), record),
            "disk: a slow disk: a log sync of node0 took 23 ms on average, and p50 was 30 ms");
  EXPECT_EQ(bottleneck({.leader = 0}, good(900ms), record), "unknown") << "too little of it";
  record.cost[2].sync_mean_us = 20'000;
  EXPECT_TRUE(bottleneck({.leader = 1}, good(30ms), record).starts_with("disk: "));
}

TEST(Bottleneck, IsASlowDiskWhereThreadsAreMostlySyncing) {
  const SteadyEvidence evidence{.sync_shares = {0.9, 0.9, 0.8}};
  EXPECT_TRUE(bottleneck(three_nodes(), good(30ms), {}, evidence).starts_with("disk: "));
  EXPECT_TRUE(bottleneck(three_nodes(), good(1ms), {}, evidence).starts_with("none: "));
}

TEST(Bottleneck, IsARoundTripThatIsMostOfTheLatency) {
  record::RunRecord record;
  record.network = {.links = {{.from = 0, .to = 1, .measured_rtt_us = 30'000},
                              {.from = 0, .to = 2, .measured_rtt_us = 90'000},
                              {.from = 1, .to = 2, .measured_rtt_us = 100}}};
  EXPECT_EQ(bottleneck(three_nodes(), good(31ms), record),
            "round_trip: 30 of the 31 ms of p50 are one round trip to the majority");
  EXPECT_TRUE(bottleneck(three_nodes(), good(200ms), record).starts_with("none: "));
  EXPECT_TRUE(bottleneck({}, good(31ms), {}, {.round_trip = 25ms})
                  .ends_with("one round trip from the client to the leader"));
}

TEST(Bottleneck, IsNeitherABusyLogNorABusyMachineWhereDistanceExplainsTheLatency) {
  record::RunRecord record;
  record.network = {.links = {{.from = 0, .to = 1, .measured_rtt_us = 30'000},
                              {.from = 0, .to = 2, .measured_rtt_us = 30'000}}};
  const SteadyEvidence syncing{.sync_shares = {0.9, 0.9, 0.8}};
  Surroundings busy = three_nodes();
  busy.nodes[1]->machine_busy_share = 1;
  EXPECT_TRUE(bottleneck(busy, good(32ms), record, syncing).starts_with("round_trip: "));
  EXPECT_TRUE(bottleneck(three_nodes(), good(65ms), record, syncing).starts_with("none: "));
  record.network.reset();
  record.sync_time = {.requested_us = 1000, .measured_us = 1100};
  EXPECT_TRUE(bottleneck(three_nodes(), good(65ms), record, syncing).starts_with("none: "));
}

TEST(Bottleneck, IsNoRoundTripThatIsLittleOfTheTail) {
  Summary summary = good(3ms);
  for (int i = 0; i < 50; ++i) {
    summary.histograms.response.record(40ms);
  }
  EXPECT_TRUE(bottleneck(three_nodes(), summary, {}, {.round_trip = 2ms}).starts_with("none: "));
}

}  // namespace
}  // namespace raftperf::diagnose
