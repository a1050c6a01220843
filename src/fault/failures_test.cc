// SPDX-License-Identifier: Apache-2.0
#include "fault/failures.h"

#include <gtest/gtest.h>

namespace raftperf::fault {
namespace {

using namespace std::chrono_literals;
using Code = cluster::EventCode;
using Contact = cluster::NodeView::Contact;
using Role = cluster::NodeStatus::Role;

constexpr Instant kWindowStart{1h};

cluster::Event planned(Code code, int node, std::chrono::milliseconds at) {
  return {.time = kWindowStart + at,
          .node = node,
          .code = code,
          .origin = cluster::EventOrigin::kPlanned};
}

cluster::Event exits(int node, std::chrono::milliseconds at, const std::string& how) {
  return {.time = kWindowStart + at,
          .node = node,
          .code = Code::kNodeExited,
          .detail = "pid 77 " + how};
}

cluster::NodeView seen_as(Role role, Contact contact = Contact::kAnswers) {
  return {.contact = contact, .last = cluster::NodeStatus{.role = role}, .asked = kWindowStart};
}

TEST(Failures, DoNotIncludeTheExitOfARemovedMemberButThatOfItsSuccessor) {
  std::vector events{exits(1, 2s, "exited with status 0"),
                     planned(Code::kMemberRemoved, 1, 2100ms)};
  EXPECT_TRUE(find_exits(events, kWindowStart).empty());
  EXPECT_EQ(node_lives(events, 3, {})[1].state, NodeLife::State::kRemoved);
  events.push_back(planned(Code::kNodeStarted, 1, 3s));
  events.push_back(exits(1, 4s, "exited with status 2"));
  EXPECT_EQ(find_exits(events, kWindowStart).size(), 1U);
  const std::vector crash{exits(1, 2s, "exited with status 2"),
                          planned(Code::kMemberRemoved, 1, 9s)};
  EXPECT_EQ(find_exits(crash, kWindowStart).size(), 1U);
}

TEST(Failures, OnlyVotersCountForAMajority) {
  std::vector views{seen_as(Role::kLeader), seen_as(Role::kFollower, Contact::kGone),
                    seen_as(Role::kFollower, Contact::kGone), seen_as(Role::kFollower)};
  views[3].membership = cluster::NodeView::Membership::kLearner;
  EXPECT_FALSE(can_serve(views));
  views[1].membership = views[2].membership = cluster::NodeView::Membership::kRemoved;
  EXPECT_TRUE(can_serve(views));
}

TEST(Failures, DoNotIncludeAGracefulStopButAFailedRestartAfterIt) {
  std::vector events{planned(Code::kFaultTerminate, 1, 2s), planned(Code::kNodeExited, 1, 2100ms),
                     planned(Code::kNodeStarted, 1, 2200ms)};
  EXPECT_TRUE(find_exits(events, kWindowStart).empty());
  EXPECT_EQ(node_lives(events, 3, {})[1].state, NodeLife::State::kRestarting);
  events.push_back(exits(1, 2300ms, "exited with status 1"));
  EXPECT_EQ(find_exits(events, kWindowStart).at(0).code, "restart_failed");
}

TEST(Failures, AreTheExitsThatNoFaultCaused) {
  const std::vector events{planned(Code::kNodeStarted, 2, -2s),
                           exits(2, -500ms, "was killed by signal 11 (Segmentation fault)"),
                           planned(Code::kFaultKill, 0, 2s),
                           planned(Code::kFaultKill, 1, 2s),
                           planned(Code::kNodeExited, 0, 2s),
                           planned(Code::kNodeStarted, 0, 3s),
                           planned(Code::kNodeStarted, 1, 3s),
                           planned(Code::kNodeExited, 1, 3s),
                           exits(0, 3100ms, "exited with status 1"),
                           planned(Code::kReachable, 1, 4s),
                           exits(1, 7200ms, "was killed by signal 9 (Killed)")};
  std::vector<std::string> found;
  for (const record::FailureRecord& failure : find_exits(events, kWindowStart)) {
    found.push_back(failure.code + ": " + failure.detail);
  }
  EXPECT_EQ(found, (std::vector<std::string>{
                       "node_exited: node2 was killed by SIGSEGV before the measurement",
                       "restart_failed: node0 failed to restart and exited with status 1 at 3.1 s",
                       "node_exited: node1 was killed by SIGKILL at 7.2 s"}));
}

TEST(Failures, ARestartEndsWithTheFirstResponseAfterIt) {
  const std::vector events{planned(Code::kFaultKill, 0, 2s), planned(Code::kNodeStarted, 0, 2s),
                           planned(Code::kNodeExited, 0, 2s)};
  std::vector views{seen_as(Role::kLeader, Contact::kGone)};
  EXPECT_EQ(node_lives(events, 1, views).at(0).state, NodeLife::State::kRestarting);
  views[0].asked += 3s;
  EXPECT_EQ(node_lives(events, 1, views).at(0).state, NodeLife::State::kRunning);
}

TEST(Failures, ANodeIsLostUnlessAFaultKilledItOrItWasNeverUp) {
  const std::vector views{seen_as(Role::kLeader), seen_as(Role::kFollower, Contact::kGone),
                          cluster::NodeView{.contact = Contact::kGone}};
  const auto lost = [&](const std::vector<cluster::Event>& events) {
    return find_lost_node(node_lives(events, 3, views), views);
  };
  EXPECT_EQ(lost({}), 1);
  EXPECT_EQ(lost({planned(Code::kFaultKill, 1, 2s)}), std::nullopt);
  EXPECT_EQ(lost({planned(Code::kFaultKill, 1, 2s), exits(0, 3s, "exited with status 0")}), 0);
}

TEST(Failures, ServiceNeedsALeaderThatRespondsAndItsFollowers) {
  const auto serves = [](const std::vector<cluster::NodeView>& views) { return can_serve(views); };
  const auto follower = seen_as(Role::kFollower);
  const auto gone = seen_as(Role::kFollower, Contact::kGone);
  EXPECT_TRUE(serves({seen_as(Role::kLeader), follower, gone}));
  EXPECT_FALSE(serves({seen_as(Role::kLeader), gone, gone}));
  EXPECT_FALSE(serves({seen_as(Role::kLeader, Contact::kSilent), follower, follower}));
  EXPECT_FALSE(serves({seen_as(Role::kCandidate), follower, follower}));
  EXPECT_TRUE(serves({seen_as(Role::kUntold), gone, gone}));
}

}  // namespace
}  // namespace raftperf::fault
