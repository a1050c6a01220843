// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace raftperf::fault {

struct Kind;

/// The nodes that a fault hits.
enum class Target : std::uint8_t {
  kLeader,
  kFollower,
  kLink,  ///< Between the leader and one follower.
  kAll,
  kEach,     ///< One after the other, each once the previous one has caught up.
  kCluster,  ///< Those that the kind chooses, if any.
  kNode,     ///< The one that the argument names.
};

/// One entry of --fault.
struct Fault {
  std::string text;
  std::string name;                                ///< Of a row of kinds/table.cc.
  std::string argument;                            ///< Between ':' and '@'; its kind reads it.
  std::chrono::nanoseconds at{0};                  ///< Since the start of the window.
  std::optional<std::chrono::nanoseconds> length;  ///< None: until the load has ended.

  [[nodiscard]] const Kind& kind() const;
  [[nodiscard]] Target target() const;
  /// The node that the argument names, as "2" or "node2"; -1 if it names none.
  [[nodiscard]] int node() const;
};

using Schedule = std::vector<Fault>;

/// Reads a comma-separated list of NAME[:ARGUMENT]@WHEN[+LENGTH] and sorts it by time. "" is empty.
Result<Schedule> parse_schedule(std::string_view text);

/// Whether there are faults, and all are in force from the start of the window to its end.
bool lasts_throughout(const Schedule& schedule, std::chrono::nanoseconds window);

/// Whether the faults can happen in this window, to a cluster of this size.
Result<void> check_schedule(const Schedule& schedule, std::chrono::nanoseconds window, int nodes);

}  // namespace raftperf::fault
