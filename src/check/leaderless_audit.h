// SPDX-License-Identifier: Apache-2.0
//
// The check of every write for nodes that list their keys, but do not report who leads. Without a
// log index, a marker that is written after the load shows which replicas have caught up.
#pragma once

#include <functional>

#include "check/verification.h"

namespace raftperf::run {

struct LeaderlessCluster {
  /// Returns the keys in a node's own copy.
  std::function<Result<wire::AppliedWrites>(std::size_t node)> list;
  /// Writes the key with this number through any node.
  std::function<Result<void>(std::uint64_t number)> write;
  std::size_t nodes = 0;
  std::uint64_t first_marker = 0;  ///< Above the numbers of all writes that were sent.
};

/// In place of `Verification::audit`. Blocks until the replicas are at rest, within `patience`.
record::SafetyEvidence audit_without_leader(const LeaderlessCluster& cluster, SentStream sent,
                                            const Patience& patience, record::RunRecord& run);

}  // namespace raftperf::run
