// SPDX-License-Identifier: Apache-2.0
#include "systems/libraft/server/cowsql_guard.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#if RAFTPERF_LIBRAFT_VERSION >= 2201
namespace raftperf::libraft {
namespace {

/// Plays both the network below the guard and the library above it.
class CowsqlGuardTest : public ::testing::Test {
 protected:
  CowsqlGuardTest() {
    io->data = &node;
    io->impl = this;
    io->start = [](raft_io* table, unsigned, raft_io_tick_cb on_tick, raft_io_recv_cb on_receive) {
      of(table).tick = on_tick;
      of(table).receive = on_receive;
      return 0;
    };
    guard.install(3);
    const auto on_receive = [](raft_io* table, raft_message* message) {
      of(table).senders.emplace_back(message->server_address);
      of(table).may_hand_over = !of(table).node.leader_state.transferring;
    };
    const auto on_tick = [](raft_io* table) {
      of(table).is_heartbeat_due = of(table).node.heartbeat_timeout == 0;
    };
    io->start(io, 100, on_tick, on_receive);
  }

  static CowsqlGuardTest& of(raft_io* table) { return *static_cast<CowsqlGuardTest*>(table->impl); }

  CowsqlGuard guard;
  raft_io* io = guard.get();
  raft node{};
  raft_io_tick_cb tick = nullptr;
  raft_io_recv_cb receive = nullptr;
  std::vector<std::string> senders;
  bool may_hand_over = false;
  bool is_heartbeat_due = false;
};

TEST_F(CowsqlGuardTest, AReceivedSnapshotWaitsForTheOneBeingWritten) {
  std::string address = "leader";
  raft_message message{.type = RAFT_INSTALL_SNAPSHOT, .server_address = address.c_str()};
  message.install_snapshot = {};
  node.legacy.snapshot_taking = true;
  receive(io, &message);
  address = "closed";
  tick(io);
  EXPECT_TRUE(senders.empty());
  node.legacy.snapshot_taking = false;
  tick(io);
  tick(io);
  EXPECT_EQ(senders, std::vector<std::string>{"leader"});
}

TEST_F(CowsqlGuardTest, AHeartbeatIsDueAtEveryTickButNotBetweenThem) {
  node.heartbeat_timeout = 100;
  tick(io);
  EXPECT_TRUE(is_heartbeat_due);
  EXPECT_EQ(node.heartbeat_timeout, 100U);
}

TEST_F(CowsqlGuardTest, LeadershipIsHandedOverOnlyAfterTheLastEntry) {
  node.state = RAFT_LEADER;
  node.leader_state = {};
  node.leader_state.transferee = 2;
  node.trail.offset = node.trail.snapshot.index = 20;
  raft_message message{.type = RAFT_APPEND_ENTRIES_RESULT, .server_id = 2, .server_address = ""};
  for (const raft_index stored : {19U, 20U}) {
    message.append_entries_result = {.last_log_index = stored};
    receive(io, &message);
    EXPECT_EQ(may_hand_over, stored == 20);
  }
  EXPECT_EQ(senders.size(), 2U);
}

}  // namespace
}  // namespace raftperf::libraft
#endif
