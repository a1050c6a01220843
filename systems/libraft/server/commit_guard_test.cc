// SPDX-License-Identifier: Apache-2.0
#include "systems/libraft/server/commit_guard.h"

#include <gtest/gtest.h>

#include <array>

namespace raftperf::libraft {
namespace {

/// Server 1 of five leads in term 2, with 10 inherited entries and 10 of its own.
class CommitGuardTest : public ::testing::Test {
 protected:
  CommitGuardTest() {
    for (unsigned i = 0; i < servers.size(); ++i) {
      servers[i] = {.id = i + 1U, .role = RAFT_VOTER};
    }
    node.state = RAFT_LEADER;
    node.current_term = 2;
    node.configuration = {.servers = servers.data(), .n = 5};
    node.leader_state.progress = progress.data();
    node.log.offset = 10;
    commit_after(2, {.term = 2});
    node.log.offset = node.last_stored = progress[0].match_index = 20;
  }

  raft_index commit_after(raft_id from, const raft_append_entries_result& result) {
    raft_message message{.type = RAFT_IO_APPEND_ENTRIES_RESULT, .server_id = from};
    message.append_entries_result = result;
    guard.before_receive(node, message);
    return node.commit_index;
  }

  std::array<raft_server, 5> servers{};
  std::array<raft_progress, 5> progress{};
  raft node{};
  CommitGuard guard;
};

TEST_F(CommitGuardTest, AMajorityCommitsAnEntryThatIsNotTheNewest) {
  progress[1].match_index = 15;
  EXPECT_EQ(commit_after(2, {.term = 2, .last_log_index = 15}), 0U);
  EXPECT_EQ(commit_after(3, {.term = 2, .last_log_index = 14}), 14U);
  EXPECT_EQ(commit_after(4, {.term = 2, .last_log_index = 12}), 14U);
}

TEST_F(CommitGuardTest, InheritedEntriesRejectionsAndOldTermsCommitNothing) {
  progress[1].match_index = 20;
  EXPECT_EQ(commit_after(3, {.term = 2, .last_log_index = 10}), 0U);
  EXPECT_EQ(commit_after(3, {.term = 2, .rejected = 16, .last_log_index = 15}), 0U);
  EXPECT_EQ(commit_after(3, {.term = 1, .last_log_index = 15}), 0U);
}

}  // namespace
}  // namespace raftperf::libraft
