// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>

#include "systems/libraft/server/raft_c.h"

namespace raftperf::libraft {

/// Before 0.17.1 a leader tries to commit only its newest entry, so it commits nothing while
/// requests arrive faster than one per round trip. This commits what a majority has stored.
class CommitGuard {
 public:
  /// Call it before the library handles `message`; the library then applies the entries.
  void before_receive(raft& node, const raft_message& message) noexcept {
    const raft_append_entries_result& result = message.append_entries_result;
    if (message.type != RAFT_IO_APPEND_ENTRIES_RESULT || node.state != RAFT_LEADER ||
        result.term != node.current_term || result.rejected > 0) {
      return;
    }
    if (term_ != node.current_term) {
      term_ = node.current_term;
      own_entries_from_ = raft_last_index(&node) + 1;
    }
    const raft_index index = std::min(result.last_log_index, node.last_stored);
    unsigned voters = 0;
    unsigned stored = 0;
    for (unsigned i = 0; i < node.configuration.n; ++i) {
      const raft_server& server = node.configuration.servers[i];
      if (server.role == RAFT_VOTER) {
        ++voters;
        if (server.id == message.server_id || node.leader_state.progress[i].match_index >= index) {
          ++stored;
        }
      }
    }
    if (index >= own_entries_from_ && 2 * stored > voters) {
      node.commit_index = std::max(node.commit_index, index);
    }
  }

 private:
  raft_term term_ = 0;
  /// Only entries of the leader's own term may be committed by counting replicas.
  raft_index own_entries_from_ = 0;
};

}  // namespace raftperf::libraft
