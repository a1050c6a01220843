// SPDX-License-Identifier: Apache-2.0
//
// Which Raft groups have a leader, from what each node believes. No I/O and no clock.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "record/fault_record.h"
#include "record/groups_record.h"

namespace raftperf::groups {

/// A node or `wire::kNoLeader` for each group.
using Leaders = std::vector<std::uint8_t>;

/// A group has a leader if a majority of the nodes name it, and it names itself. The list of a node
/// that does not answer is empty.
Leaders agreed_leaders(std::span<const Leaders> by_node, std::size_t count);

std::size_t count_leaderless(const Leaders& leaders);

/// From `at_s` on, the node believed this.
struct Belief {
  double at_s = 0;
  std::size_t node = 0;
  Leaders leaders{};
};

struct History {
  std::size_t nodes = 0;
  std::size_t count = 0;
  std::vector<Belief> beliefs{};  ///< In time order.
  double end_s = 0;
};

/// One for each fault that stayed in force on nodes that led groups. `steps` are in time order.
std::vector<record::GroupFailoverRecord> failovers_of(const History& history,
                                                      std::span<const record::FaultRecord> steps);

}  // namespace raftperf::groups
