// SPDX-License-Identifier: Apache-2.0
//
// How many Raft groups may be started next without exhausting a machine. No I/O.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace raftperf::groups {

/// For each node, what is left of each resource that its groups use.
using Free = std::vector<std::map<std::string, std::uint64_t>>;

struct Room {
  std::uint64_t groups = 0;  ///< The count that would use all but a reserve.
  std::string resource{};    ///< The one that runs out first.
};

/// The resource that has fallen below its reserve on some node; empty if there is none.
std::string exhausted(const Free& at_first, const Free& now);

/// Extrapolates from what the groups beyond the first have used. None if they have used nothing.
std::optional<Room> estimate_room(const Free& at_first, const Free& now, std::uint32_t running);

/// The count after the next step. It is `running` if no step fits that is worth taking.
std::uint32_t next_count(std::uint32_t running, std::uint32_t wanted,
                         const std::optional<Room>& room);

/// A bound on the steps to this count.
std::uint32_t steps_max(std::uint32_t wanted);

}  // namespace raftperf::groups
