// SPDX-License-Identifier: Apache-2.0
#include "systems/libraft/server/batched_io.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <deque>
#include <functional>
#include <string>

namespace raftperf::libraft {
namespace {

/// Records what reaches the library's own functions, and completes it on request.
class BatchedIoTest : public ::testing::Test {
 protected:
  static int record_send(raft_io* io, raft_io_send* request, const raft_message* message,
                         raft_io_send_cb done) {
    auto& test = *static_cast<BatchedIoTest*>(io->impl);
    test.calls += fmt::format("send {} after {} to {}; ", message->append_entries.n_entries,
                              message->append_entries.prev_log_index, message->server_id);
    test.completions.emplace_back([=] { done(request, 0); });
    return 0;
  }

  static int record_append(raft_io* io, raft_io_append* request, const raft_entry* /*entries*/,
                           unsigned count, raft_io_append_cb done) {
    auto& test = *static_cast<BatchedIoTest*>(io->impl);
    test.calls += fmt::format("write {}; ", count);
    test.completions.emplace_back([=] { done(request, 0); });
    return 0;
  }

  void propose(raft_index previous) {
    const auto count = [](auto* request, int) { ++*static_cast<int*>(request->data); };
    batch.append(&writes.emplace_back(raft_io_append{.data = &completed}), &entry, 1, count);
    for (const raft_id peer : {2U, 3U}) {
      raft_message message{.type = kAppendEntries, .server_id = peer};
      message.append_entries = {.prev_log_index = previous, .entries = &entry, .n_entries = 1};
      batch.send(&sends.emplace_back(raft_io_send{.data = &completed}), &message, count);
    }
  }

  int complete() {
    EXPECT_EQ(completed, 0) << "nothing is reported before it is done";
    for (const auto& completion : completions) {
      completion();
    }
    return completed;
  }

  raft node{};
  raft_io io{.data = &node, .impl = this, .send = record_send, .append = record_append};
  BatchedIo batch{io};
  raft_entry entry{};
  std::deque<raft_io_append> writes;
  std::deque<raft_io_send> sends;
  std::vector<std::function<void()>> completions;
  std::string calls;
  int completed = 0;
};

TEST_F(BatchedIoTest, ABatchIsOneWriteAndOneMessagePerFollower) {
  batch.begin();
  for (const raft_index previous : {7U, 8U, 9U}) {
    propose(previous);
  }
  EXPECT_EQ(batch.flush(), 0);
  EXPECT_EQ(calls, "send 3 after 7 to 2; send 3 after 7 to 3; write 3; ");
  EXPECT_EQ(complete(), 9);
}

TEST_F(BatchedIoTest, MessagesWithAGapStayApartAndInOrder) {
  batch.begin();
  propose(7);
  propose(9);
  EXPECT_EQ(batch.flush(), 0);
  EXPECT_EQ(calls,
            "send 1 after 7 to 2; send 1 after 7 to 3; send 1 after 9 to 2; send 1 after 9 to 3; "
            "write 2; ");
  EXPECT_EQ(complete(), 6);
}

class StoredBatch : public BatchedIoTest {
 protected:
  /// A leader's log has stored a batch of three entries, and then a single one.
  StoredBatch() {
    node.state = RAFT_LEADER;
    batch.begin();
    for (int i = 0; i < 3; ++i) {
      append();
    }
    EXPECT_EQ(batch.flush(), 0);
    append();
    complete();
  }

  void append() {
    batch.append(&writes.emplace_back(raft_io_append{.data = &node}), &entry, 1,
                 [](auto* request, int) { ++static_cast<raft*>(request->data)->last_stored; });
  }
};

TEST_F(StoredBatch, IsReportedAsFarAsItCommits) {
  for (const raft_index reported : {1U, 2U, 4U}) {
    batch.report_stored();
    EXPECT_EQ(node.last_stored, reported);
    ++node.commit_index;
  }
}

TEST_F(StoredBatch, IsReportedWholeToADeposedLeader) {
  node.state = RAFT_FOLLOWER;
  batch.report_stored();
  EXPECT_EQ(node.last_stored, 4U);
}

TEST_F(StoredBatch, IsReportedWholeDuringAChangeOfTheMembers) {
  node.configuration_uncommitted_index = 4;
  batch.report_stored();
  EXPECT_EQ(node.last_stored, 4U);
}

TEST_F(StoredBatch, IsReportedWholeBeforeTheNodeCloses) {
  batch.close();
  EXPECT_EQ(node.last_stored, 4U);
}

TEST_F(BatchedIoTest, NothingIsHeldOutsideABatch) {
  propose(7);
  EXPECT_EQ(calls, "write 1; send 1 after 7 to 2; send 1 after 7 to 3; ");
  EXPECT_EQ(complete(), 3);
}

}  // namespace
}  // namespace raftperf::libraft
