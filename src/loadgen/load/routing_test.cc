// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>

#include "load/hand_driven_for_test.h"

namespace raftperf::load {
namespace {

using namespace std::chrono_literals;
using Response = std::optional<Completion>;
using PerNode = std::array<int, 3>;

Response serve(const Operation&) { return Completion{}; }
Response isolate_node0(const Operation& operation) {
  return operation.node == 0 ? Response() : Completion{};
}
Response only_node0(const Operation& operation) {
  return operation.node == 0
             ? Completion{}
             : Completion{
                   .outcome = Outcome::kRejected, .reason = Reason::kNotLeader, .leader_hint = 0};
}

PerNode count_requests(HandDriven& load, int turns, const HandDriven::Server& server) {
  PerNode counts{};
  load.run(turns, [&](const Operation& operation) {
    ++counts.at(operation.node);
    return server(operation);
  });
  return counts;
}

TEST(Routing, AnIsolatedLeadersOutageEndsWithTheElection) {
  for (const LoadMode mode : {LoadMode::kOpen, LoadMode::kClosed}) {
    for (const bool readers : {false, true}) {
      HandDriven load({.mode = mode,
                       .slots = 24,
                       .workload = {.read_percent = 50},
                       .nodes = 3,
                       .leader = 0,
                       .reads_on_every_node = readers});
      load.run(500, serve);
      load.run(1250, isolate_node0);
      load.worker.told_leader(1, 2, load.now());
      load.run(1500, isolate_node0);
      const Summary summary = load.finish();
      const auto outages = summary.outages();
      ASSERT_EQ(outages.size(), 1U);
      EXPECT_LT(std::chrono::abs(outages[0].end - outages[0].start - 1250ms), 10ms);
      EXPECT_EQ(summary.books.count(Unknown::kTimeout), 24U);
      EXPECT_FALSE(summary.ended_by_timeout(outages[0]));
      EXPECT_GT(summary.timeline.at(0).failed, 0U);
      EXPECT_EQ(summary.timeline.at(2).failed, 0U);
      EXPECT_EQ(summary.imbalance, "");
    }
  }
}

TEST(Routing, ARequestThatMayHaveBeenAppliedIsRepeatedOnlyWhileItsNodeLives) {
  for (const Outcome outcome : {Outcome::kRejected, Outcome::kUnknown}) {
    for (const bool crashes : {false, true}) {
      HandDriven load({.mode = LoadMode::kClosed, .slots = 1, .nodes = 3, .leader = 0});
      OperationId id;
      load.run(1, [&](const Operation& operation) {
        id = operation.id;
        return Response();
      });
      load.sink.complete({.id = id, .outcome = outcome, .reason = Reason::kUnprocessed},
                         load.sink.arrived());
      if (crashes) {
        load.worker.link_down(0, load.now());
      }
      load.run(100, serve);
      const Summary summary = load.finish();
      EXPECT_EQ(summary.books.count(Unknown::kConnectionLost),
                crashes && outcome == Outcome::kUnknown ? 1U : 0U);
      EXPECT_EQ(summary.counts.resent_unproven, outcome == Outcome::kUnknown ? 1U : 0U);
      EXPECT_GT(summary.books.ok, 0U);
      EXPECT_EQ(summary.imbalance, "");
    }
  }
}

TEST(Routing, AWriteThatMayHaveBeenAppliedIsRepeatedOnce) {
  for (const std::uint32_t read_percent : {0U, 100U}) {
    HandDriven load({.mode = LoadMode::kClosed,
                     .slots = 1,
                     .workload = {.read_percent = read_percent},
                     .nodes = 3,
                     .leader = 0});
    int attempts = 0;
    load.run(100, [&attempts](const Operation&) {
      return ++attempts <= 2
                 ? Completion{.outcome = Outcome::kUnknown, .reason = Reason::kUnprocessed}
                 : Response(Completion{});
    });
    const Summary summary = load.finish();
    EXPECT_EQ(summary.counts.resent_unproven, read_percent == 0 ? 1U : 2U);
    EXPECT_EQ(summary.books.count(Unknown::kConnectionLost), read_percent == 0 ? 1U : 0U);
  }
}

TEST(Routing, ARefusalIsDatedByItsOperation) {
  HandDriven load({.mode = LoadMode::kClosed, .slots = 1, .nodes = 3, .leader = 0});
  Completion refusal{.outcome = Outcome::kUnknown, .reason = Reason::kLost};
  load.run(500, [&refusal](const Operation& operation) {
    refusal.id = operation.id;
    return Response();
  });
  load.sink.complete(refusal, load.sink.arrived(), "timed out");
  EXPECT_GT(load.sink.refusal().since - load.sink.refusal().due, 400ms);
  load.run(10, serve);
  load.sink.complete(refusal, load.sink.arrived(), "too late to count");
  EXPECT_EQ(load.sink.refusal().words, "timed out");
}

TEST(Routing, AnOutageThatOnlyTheTimeoutEndsSaysSo) {
  for (const LoadMode mode : {LoadMode::kOpen, LoadMode::kClosed}) {
    HandDriven load({.mode = mode, .slots = 2000, .timeout = 1s, .nodes = 3, .leader = 0});
    load.run(500, serve);
    load.run(3000, isolate_node0);  // It stays the leader, and the others forward to it.
    const Summary summary = load.finish();
    ASSERT_FALSE(summary.outages().empty());
    const Window outage = summary.outages().front();
    EXPECT_LT(std::chrono::abs(outage.end - outage.start - 1s), 20ms);
    EXPECT_TRUE(summary.ended_by_timeout(outage));
    ASSERT_FALSE(summary.resumptions.empty());
    EXPECT_EQ(summary.resumptions[0].at, outage.end);
    EXPECT_EQ(summary.resumptions[0].from, 0);
    EXPECT_EQ(summary.resumptions[0].to, 1);
  }
}

TEST(Routing, ClientsThatWaitForLostRequestsMeasureTheTimeout) {
  HandDriven load({.mode = LoadMode::kClosed, .slots = 4, .timeout = 1s, .nodes = 1, .leader = 0});
  load.run(500, serve);
  load.run(10, isolate_node0);
  load.run(3490, serve);
  const Summary summary = load.finish();
  ASSERT_EQ(summary.outages().size(), 1U);
  EXPECT_TRUE(summary.ended_by_timeout(summary.outages().front()));
}

TEST(Routing, AnOutageThatOutlastsTheTimeoutIsTheClustersOwn) {
  HandDriven load({.slots = 2000, .timeout = 1s, .nodes = 3, .leader = 0});
  load.run(500, serve);
  load.run(1600, [](const Operation&) { return Response(); });
  load.run(1900, serve);
  const Summary summary = load.finish();
  ASSERT_EQ(summary.outages().size(), 1U);
  const Window outage = summary.outages().front();
  EXPECT_LT(std::chrono::abs(outage.end - outage.start - 1600ms), 60ms);
  EXPECT_FALSE(summary.ended_by_timeout(outage));
}

TEST(Routing, EachMemberHasItsOwnLatencyWhenAllGetLoad) {
  HandDriven load({.slots = 1000, .nodes = 3, .leader = 0, .send_to = SendTo::kAll});
  load.run(3000, [&](const Operation& operation) {
    load.pause(operation.node == 2 ? 500us : 0us);
    return serve(operation);
  });
  const Summary summary = load.finish();
  ASSERT_EQ(summary.response_by_node.size(), 3U);
  std::uint64_t count = 0;
  for (const Histogram& response : summary.response_by_node) {
    count += response.count();
  }
  EXPECT_EQ(count, summary.books.ok);
  EXPECT_GT(summary.response_by_node[2].mean_ns(), summary.response_by_node[1].mean_ns());

  HandDriven to_leader({.slots = 1000, .nodes = 3, .leader = 0});
  to_leader.run(10, serve);
  EXPECT_TRUE(to_leader.finish().response_by_node.empty());
}

TEST(Routing, StaleReadsOfAHistoryDoNotHideAnOutage) {
  HandDriven load({.slots = 1000,
                   .workload = {.read_percent = 50},
                   .nodes = 3,
                   .leader = 0,
                   .reads_on_every_node = true});
  load.run(500, serve);
  load.run(1000, [](const Operation& operation) {
    return operation.kind == OperationKind::kGet ? serve(operation) : Response();
  });
  load.run(500, serve);
  const auto outages = load.finish().outages();
  ASSERT_EQ(outages.size(), 1U);
  EXPECT_LT(std::chrono::abs(outages[0].end - outages[0].start - 1s), 20ms);
}

TEST(Routing, RequestsAtAFormerLeaderAreKeptIfFewOrRecent) {
  HandDriven few({.slots = 1000, .nodes = 3, .leader = 0});
  few.run(400, isolate_node0);
  few.worker.told_leader(1, 2, few.now());
  EXPECT_EQ(count_requests(few, 500, isolate_node0)[1], 500);
  EXPECT_EQ(few.finish().books.count(Unknown::kTimeout), 0U);

  HandDriven recent({.mode = LoadMode::kClosed, .slots = 4, .nodes = 3, .leader = 0});
  recent.run(1, isolate_node0);
  recent.worker.told_leader(1, 2, recent.now());
  EXPECT_EQ(count_requests(recent, 95, isolate_node0)[1], 0);
  EXPECT_GT(count_requests(recent, 20, isolate_node0)[1], 0);
}

TEST(Routing, AllSpreadsEvenlyAndAvoidsSilentAndLostNodes) {
  HandDriven load({.slots = 30, .nodes = 3, .leader = 0, .send_to = SendTo::kAll});
  EXPECT_EQ(count_requests(load, 300, serve), (PerNode{100, 100, 100}));
  EXPECT_EQ(count_requests(load, 300, isolate_node0), (PerNode{10, 145, 145}));
  load.worker.link_down(0, load.now());
  EXPECT_EQ(count_requests(load, 300, serve), (PerNode{0, 150, 150}));
}

TEST(Routing, AllFollowsRedirectsAndGivenDoesNot) {
  HandDriven all({.slots = 30, .nodes = 3, .leader = 0, .send_to = SendTo::kAll});
  EXPECT_EQ(count_requests(all, 301, only_node0), (PerNode{301, 100, 100}));
  EXPECT_EQ(all.finish().books.rejected, 0U);
  HandDriven given({.slots = 30, .nodes = 3, .send_to = SendTo::kGiven});
  EXPECT_EQ(count_requests(given, 301, only_node0), (PerNode{101, 100, 100}));
  EXPECT_EQ(given.finish().books.rejected, 200U);
}

TEST(Routing, FollowersThatRedirectAreStillReadNowAndThen) {
  HandDriven load({.slots = 30,
                   .workload = {.read_percent = 100},
                   .nodes = 3,
                   .leader = 0,
                   .reads_on_every_node = true});
  EXPECT_EQ(count_requests(load, 300, serve), (PerNode{100, 100, 100}));
  EXPECT_NEAR(count_requests(load, 1000, only_node0)[2], 48, 4);
}

TEST(Routing, ASilentFollowerGetsTwoReadsASecond) {
  HandDriven load({.slots = 1000,
                   .workload = {.read_percent = 100},
                   .nodes = 3,
                   .leader = 1,
                   .reads_on_every_node = true});
  load.run(100, isolate_node0);
  EXPECT_EQ(count_requests(load, 2000, isolate_node0)[0], 4);
  load.run(500, serve);
  EXPECT_EQ(count_requests(load, 300, serve)[0], 100);
}

TEST(Routing, DropsBehindASilentLeaderAreNotTheClientsLateness) {
  for (const int turns : {497, 600}) {
    HandDriven load({.slots = 500, .leader = 0});
    load.run(turns, isolate_node0);
    load.pause(10ms);
    load.run(1, isolate_node0);
    const Books books = load.finish().books;
    EXPECT_GT(books.count(Drop::kInflightCap), 5U);
    EXPECT_EQ(books.count(Drop::kRigLate), 0U);
  }
}

}  // namespace

}  // namespace raftperf::load
