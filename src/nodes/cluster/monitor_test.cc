// SPDX-License-Identifier: Apache-2.0
#include "cluster/monitor.h"

#include <gtest/gtest.h>

#include <atomic>

#include "tests/cluster/fixture.h"

namespace raftperf::cluster {
namespace {

using Contact = NodeView::Contact;
using Role = NodeStatus::Role;
using std::chrono::milliseconds;

NodeView says(Role role, int leader, std::uint64_t term, Contact contact = Contact::kAnswers) {
  NodeStatus status;
  status.role = role;
  status.leader = leader;
  status.term = term;
  return NodeView{.contact = contact, .last = status};
}

LeaderView decide(const std::vector<NodeView>& nodes) { return decide_leader(nodes); }

TEST(DecideLeader, TheHighestTermIsRight) {
  EXPECT_EQ(
      decide({says(Role::kLeader, 0, 3), says(Role::kLeader, 1, 4), says(Role::kFollower, 1, 4)}),
      (LeaderView{.leader = 1, .term = 4}));
}

TEST(DecideLeader, NobodyKnownIsNobody) {
  EXPECT_EQ(decide({NodeView{}, NodeView{}, NodeView{}}), LeaderView{});
  EXPECT_EQ(decide({}), LeaderView{});
  EXPECT_EQ(decide({says(Role::kCandidate, -1, 7), says(Role::kFollower, -1, 6), NodeView{}}),
            (LeaderView{.leader = -1, .term = 7}));
}

TEST(DecideLeader, ASilentLeaderStaysUntilMostAreInALaterTerm) {
  const NodeView silent = says(Role::kLeader, 0, 3, Contact::kSilent);
  EXPECT_EQ(decide({silent, says(Role::kFollower, 0, 3), says(Role::kFollower, 0, 3)}).leader, 0);
  EXPECT_EQ(decide({silent, says(Role::kCandidate, -1, 4), says(Role::kFollower, 0, 3)}).leader, 0);
  EXPECT_EQ(decide({silent, says(Role::kCandidate, -1, 4), says(Role::kFollower, -1, 4)}),
            (LeaderView{.leader = -1, .term = 4}));
  EXPECT_EQ(decide({silent, says(Role::kLeader, 1, 4), says(Role::kFollower, 1, 4)}).leader, 1);
}

TEST(DecideLeader, ALeaderThatIsGoneIsNone) {
  const NodeView gone = says(Role::kLeader, 0, 3, Contact::kGone);
  EXPECT_EQ(decide({gone, says(Role::kFollower, 0, 3), says(Role::kFollower, 0, 3)}).leader, -1);
}

TEST(DecideLeader, ASilentNodeThatOthersNameCounts) {
  const NodeView unseen{.contact = Contact::kSilent, .last = {}};
  EXPECT_EQ(decide({says(Role::kFollower, 1, 3), unseen, says(Role::kFollower, 1, 3)}),
            (LeaderView{.leader = 1, .term = 3}));
  EXPECT_EQ(decide({says(Role::kFollower, 9, 3), unseen, unseen}).leader, -1);
}

NodeView node_that_says(int node, Role role, int leader) {
  NodeView view = says(role, leader, 3);
  view.last->node = node;
  return view;
}

TEST(LeaderOutside, IsNamedOnlyIfTheListLacksIt) {
  const NodeView second = node_that_says(1, Role::kFollower, 0);
  const NodeView third = node_that_says(2, Role::kFollower, 0);
  const auto outside = [](const std::vector<NodeView>& nodes) { return leader_outside(nodes); };
  EXPECT_EQ(outside({second, third}), 0);
  EXPECT_EQ(outside({second, third, node_that_says(0, Role::kLeader, 0)}), std::nullopt);
  EXPECT_EQ(outside({second, node_that_says(2, Role::kCandidate, -1)}), 0);
  EXPECT_EQ(outside({node_that_says(2, Role::kCandidate, -1)}), std::nullopt) << "an election";
  EXPECT_EQ(outside({second, NodeView{.contact = Contact::kGone, .last = {}}}), std::nullopt)
      << "the one that is gone may be the leader that they name";
  EXPECT_EQ(outside({says(Role::kFollower, 0, 3)}), std::nullopt) << "it does not say who it is";
}

TEST(IsInService, NodesThatDoNotTellAreBelieved) {
  const NodeView untold = says(Role::kUntold, -1, 0);
  const auto serves = [](const std::vector<NodeView>& nodes) { return is_in_service(nodes); };
  EXPECT_TRUE(serves({untold, untold}));
  EXPECT_TRUE(serves({says(Role::kLeader, 0, 3), says(Role::kFollower, 0, 3)}));
  EXPECT_FALSE(serves({untold, NodeView{.contact = Contact::kGone, .last = {}}}));
  EXPECT_FALSE(serves({says(Role::kFollower, -1, 3)}));
}

class MonitorTest : public ClusterTest {
 protected:
  void SetUp() override {
    auto running = open(Cluster::Purpose::kStart)->start(options());
    ASSERT_TRUE(running.ok()) << running.error();
    clients_ = running->clients;
    nodes_.emplace(running->keepers, log_);
    auto monitor = Monitor::start("wire", clients_, log_,
                                  {.interval = milliseconds(20), .timeout = milliseconds(200)});
    ASSERT_TRUE(monitor.ok()) << monitor.error();
    monitor_ = *std::move(monitor);
    ASSERT_EQ(monitor_->wait_for_leader(milliseconds(10'000)),
              (LeaderView{.leader = 0, .term = 1}));
  }

  /// Waits for every node to have answered once.
  bool all_answer() {
    return eventually([&] {
      for (const NodeView& node : monitor_->nodes()) {
        if (node.contact != Contact::kAnswers) {
          return false;
        }
      }
      return true;
    });
  }

  std::vector<net::Endpoint> clients_;
  std::optional<NodeControl> nodes_;
  std::unique_ptr<Monitor> monitor_;
};

TEST_F(MonitorTest, AShorterIntervalEndsTheCalmOneAtOnce) {
  monitor_->set_calm_interval(std::chrono::hours(1));
  std::this_thread::sleep_for(milliseconds(100));
  auto probe = ClusterProbe::create("wire", clients_);
  ASSERT_TRUE(probe->transfer_leader(2, milliseconds(10'000)).ok());
  monitor_->set_interval(milliseconds(20));
  EXPECT_TRUE(eventually([&] { return monitor_->current_leader().leader == 2; }));
}

TEST_F(MonitorTest, FollowsATransferOfTheLeader) {
  auto probe = ClusterProbe::create("wire", clients_);
  ASSERT_TRUE(probe.ok());
  auto moved = probe->transfer_leader(2, milliseconds(10'000));
  ASSERT_TRUE(moved.ok()) << moved.error();
  EXPECT_TRUE(probe->transfer_leader(2, milliseconds(10'000)).ok()) << "it leads already";
  EXPECT_EQ(probe->transfer_leader(3, milliseconds(10'000)).code(), ErrorCode::kInvalid);
  EXPECT_TRUE(eventually(
      [&] { return monitor_->current_leader() == (LeaderView{.leader = 2, .term = 2}); }));
  EXPECT_EQ(monitor_->leader_changes(), 1U);
  EXPECT_EQ(count_events(log_, EventCode::kLeaderChanged), 1);
  EXPECT_EQ(count_events(log_, EventCode::kTermChanged), 1);
  EXPECT_TRUE(probe->write(milliseconds(1000)).ok());
}

TEST_F(MonitorTest, ASubscriberGetsTheCurrentLeaderAndEachChangeUntilItLeaves) {
  auto probe = ClusterProbe::create("wire", clients_);
  ASSERT_TRUE(probe.ok());
  std::atomic<int> told = -1;
  {
    const Monitor::Subscription subscription(*monitor_,
                                             [&](const LeaderView& view) { told = view.leader; });
    EXPECT_EQ(told, 0);
    ASSERT_TRUE(probe->transfer_leader(2, milliseconds(10'000)).ok());
    EXPECT_TRUE(eventually([&] { return told == 2; }));
  }
  ASSERT_TRUE(probe->transfer_leader(1, milliseconds(10'000)).ok());
  ASSERT_TRUE(eventually([&] { return monitor_->current_leader().leader == 1; }));
  EXPECT_EQ(told, 2);
}

TEST_F(MonitorTest, AFrozenNodeIsSilentAndAnswersAgain) {
  ASSERT_TRUE(all_answer());
  const EventLog::PlannedScope planned(log_);
  ASSERT_TRUE(nodes_->act(0, NodeControl::Action::kStop).ok());
  ASSERT_TRUE(eventually([&] { return monitor_->nodes()[0].contact == Contact::kSilent; }));
  EXPECT_EQ(monitor_->current_leader().leader, 0) << "for its clients it still leads";
  EXPECT_EQ(log_.events().back().code, EventCode::kNotReachable);
  EXPECT_EQ(log_.events().back().origin, EventOrigin::kPlanned);
  ASSERT_TRUE(nodes_->act(0, NodeControl::Action::kContinue).ok());
  ASSERT_TRUE(eventually([&] { return monitor_->nodes()[0].contact == Contact::kAnswers; }));
  EXPECT_EQ(count_events(log_, EventCode::kReachable), 1);
  const auto silences = monitor_->silences();
  const auto silence = std::ranges::find(silences, 0, &Silence::node);
  ASSERT_NE(silence, silences.end());
  EXPECT_TRUE(silence->was_leader);
  EXPECT_FALSE(silence->refused);
  EXPECT_GE(silence->until.value_or(silence->from) - silence->from, milliseconds(200))
      << "it starts with the request, not when that times out";
}

TEST_F(MonitorTest, NamesNoLeaderBeforeEveryNodeHadItsSay) {
  ASSERT_TRUE(nodes_->act(2, NodeControl::Action::kStop).ok());
  ASSERT_TRUE(eventually([&] { return monitor_->nodes()[2].contact == Contact::kSilent; }));
  const auto patient = Monitor::start("wire", clients_, log_, {.timeout = milliseconds(60'000)});
  ASSERT_TRUE(patient.ok()) << patient.error();
  const Monitor& monitor = **patient;
  EXPECT_TRUE(eventually([&] { return monitor.nodes()[0].contact == Contact::kAnswers; }));
  EXPECT_EQ(monitor.current_leader().leader, -1);
  ASSERT_TRUE(nodes_->act(2, NodeControl::Action::kContinue).ok());
  EXPECT_EQ(monitor.wait_for_leader(milliseconds(60'000)), (LeaderView{.leader = 0, .term = 1}));
}

TEST_F(MonitorTest, ANodeThatHangsBeforeItDiesHasRefused) {
  ASSERT_TRUE(nodes_->act(2, NodeControl::Action::kStop).ok());
  ASSERT_TRUE(eventually([&] { return monitor_->nodes()[2].contact == Contact::kSilent; }));
  ASSERT_TRUE(nodes_->act(2, NodeControl::Action::kKill).ok());
  ASSERT_TRUE(eventually([&] { return monitor_->nodes()[2].contact == Contact::kGone; }));
  EXPECT_TRUE(std::ranges::any_of(monitor_->silences(), [](const Silence& silence) {
    return silence.node == 2 && silence.refused && !silence.until;
  }));
}

TEST_F(MonitorTest, AKilledLeaderIsNoLeader) {
  ASSERT_TRUE(all_answer());
  ASSERT_TRUE(nodes_->act(0, NodeControl::Action::kKill).ok());
  EXPECT_TRUE(eventually([&] { return monitor_->current_leader().leader == -1; }));
  EXPECT_EQ(monitor_->nodes()[0].contact, Contact::kGone);
  EXPECT_EQ(count_events(log_, EventCode::kLeaderLost), 1);
  EXPECT_EQ(monitor_->leader_changes(), 0U);
}

TEST(Monitor, AnUnknownProtocolIsAnError) {
  EventLog log;
  auto monitor = Monitor::start("wired", {{.host = "127.0.0.1", .port = 1}}, log, {});
  ASSERT_FALSE(monitor.ok());
  EXPECT_NE(monitor.error().find("did you mean 'wire'?"), std::string::npos);
}

}  // namespace
}  // namespace raftperf::cluster
