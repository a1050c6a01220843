// SPDX-License-Identifier: Apache-2.0
#include "check/verification.h"

#include <fmt/format.h>
#include <gtest/gtest.h>
#include <httplib.h>

#include <mutex>
#include <thread>

namespace raftperf::run {
namespace {

using cluster::NodeView;

NodeView at(std::uint64_t count) {
  cluster::NodeStatus status;
  status.operation_count = count;
  return {.contact = NodeView::Contact::kAnswers, .last = status};
}

TEST(Verification, NeedsEveryRunningReplicaAndAMajority) {
  const NodeView gone{.contact = NodeView::Contact::kGone, .last = {}};
  const NodeView silent{.contact = NodeView::Contact::kSilent, .last = {}};
  const auto caveat = [](const std::vector<NodeView>& views) {
    ReplicaProgress progress(std::chrono::seconds{1});
    progress.observe(views, 0, {});
    return unconfirmed_replicas(views, progress.states(), 3);
  };
  EXPECT_EQ(caveat({at(9), at(9), at(9)}), "");
  EXPECT_EQ(caveat({at(9), gone, at(9)}), "");
  EXPECT_EQ(caveat({at(9), at(9), at(8)}), "node2 had not caught up");
  EXPECT_EQ(caveat({at(9), at(9), at(10)}), "node2 is running but has not converged");
  EXPECT_EQ(caveat({at(9), silent, at(9)}), "node1 did not report its state in time");
  EXPECT_EQ(caveat({at(9), at(8), at(8)}), "no majority confirmed the writes");
  EXPECT_EQ(caveat({at(9), gone, gone}), "no majority confirmed the writes");
}

TEST(Verification, OnlyVotersCountForTheMajorityThatServes) {
  using Role = cluster::NodeStatus::Role;
  const auto seen_as = [](Role role, NodeView::Contact contact = NodeView::Contact::kAnswers) {
    return NodeView{.contact = contact, .last = cluster::NodeStatus{.role = role}};
  };
  const NodeView gone = seen_as(Role::kFollower, NodeView::Contact::kGone);
  std::vector views{seen_as(Role::kLeader), gone, gone, seen_as(Role::kFollower)};
  views[3].membership = NodeView::Membership::kLearner;
  EXPECT_FALSE(cluster::can_serve(views));
  views[1].membership = views[2].membership = NodeView::Membership::kRemoved;
  EXPECT_TRUE(cluster::can_serve(views));
  views[0].contact = NodeView::Contact::kSilent;
  EXPECT_FALSE(cluster::can_serve(views));
  EXPECT_TRUE(cluster::can_serve(std::vector{seen_as(Role::kUntold), gone, gone}));
}

/// A single node that wrote 100 entries and then restarted. It leads again, but applies its log
/// only when it commits a write.
class RestartedLeader : public ::testing::Test {
 protected:
  struct Node {
    std::uint64_t log = 100;
    bool commits = true;
    bool counts_probes = true;
    std::uint64_t applied = 0;
    std::uint64_t term = 2;
    std::chrono::steady_clock::time_point leads_from{};
  };

  void SetUp() override {
    server_.Get("/raftperf/status", [this](const httplib::Request&, httplib::Response& response) {
      const std::scoped_lock lock(mutex_);
      const bool leads = std::chrono::steady_clock::now() >= node_.leads_from;
      response.set_content(
          fmt::format(R"({{"node":0,"role":"{2}","leader":0,"term":{0},"commit_index":{1},)"
                      R"("applied_index":{1},"operation_count":{1}}})",
                      node_.term, node_.applied, leads ? "leader" : "candidate"),
          "application/json");
    });
    server_.Post("/raftperf/write", [this](const httplib::Request&, httplib::Response& response) {
      const std::scoped_lock lock(mutex_);
      response.status = node_.commits ? 200 : 503;
      if (node_.commits) {
        node_.log += node_.counts_probes ? 1U : 0U;
        node_.applied = node_.log;
      }
    });
    port_ = static_cast<std::uint16_t>(server_.bind_to_any_port("127.0.0.1"));
    thread_ = std::thread([this] { server_.listen_after_bind(); });
  }

  void TearDown() override {
    server_.stop();
    thread_.join();
  }

  record::VerificationRecord verify(const Node& after, bool was_partitioned = false) {
    become({.log = 0, .term = 1, .leads_from = first_leads_from});
    auto verification = Verification::begin("http", {{.host = "127.0.0.1", .port = port_}});
    become(after);
    verification.set_patience({.follows_partition = was_partitioned});
    record::VerificationRecord counts{.acknowledged = 100};
    unconfirmed = verification.finish(counts, 1).unconfirmed;
    return counts;
  }

  std::string unconfirmed;
  std::chrono::steady_clock::time_point first_leads_from{};

 private:
  void become(const Node& node) {
    const std::scoped_lock lock(mutex_);
    node_ = node;
  }

  std::mutex mutex_;
  Node node_;  // GUARDED_BY mutex_
  httplib::Server server_;
  std::uint16_t port_ = 0;
  std::thread thread_;
};

TEST_F(RestartedLeader, HasLostNothingThatItHasYetToApply) {
  for (const bool counts_probes : {true, false}) {
    const auto counts = verify({.counts_probes = counts_probes});
    EXPECT_EQ(counts.status, VerificationStatus::kPassed) << counts.detail;
    EXPECT_EQ(counts.applied, 100U);
  }
}

TEST_F(RestartedLeader, CannotHideALostWriteBehindThoseOfTheCheck) {
  for (const bool counts_probes : {true, false}) {
    EXPECT_EQ(verify({.log = 99, .counts_probes = counts_probes}).missing, 1U);
  }
}

TEST_F(RestartedLeader, IsAwaitedLongerAfterAPartition) {
  const auto later = std::chrono::steady_clock::now() + std::chrono::seconds{4};
  const auto counts = verify({.applied = 100, .leads_from = later}, true);
  EXPECT_EQ(counts.status, VerificationStatus::kPassed) << counts.detail;
}

TEST_F(RestartedLeader, IsAwaitedThroughAnElectionBeforeAndAfterTheRun) {
  first_leads_from = std::chrono::steady_clock::now() + std::chrono::milliseconds{1500};
  const auto counts =
      verify({.applied = 100, .leads_from = first_leads_from + std::chrono::milliseconds{3500}});
  EXPECT_EQ(counts.status, VerificationStatus::kPassed) << counts.detail;
}

TEST_F(RestartedLeader, ThatCommitsNothingLeavesTheCountOpen) {
  const auto counts = verify({.commits = false});
  EXPECT_EQ(counts.status, VerificationStatus::kNotDone) << counts.detail;
  EXPECT_FALSE(counts.missing);
  EXPECT_NE(unconfirmed, "") << "a linearizable history would make it ok";
}

}  // namespace
}  // namespace raftperf::run
