// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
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
  kCluster,  ///< The nodes that the kind chooses, if any.
  kNode,     ///< The node that the argument names.
};

/// An event that a fault awaits in place of a time.
enum class Trigger : std::uint8_t { kNone, kNewLeader, kRestart, kSnapshot };

/// As after '@': "new-leader". Empty for `kNone`.
std::string_view to_string(Trigger trigger);

/// One entry of --fault.
struct Fault {
  std::string text;
  std::string name;                                ///< The name of a row of kinds/table.cc.
  std::string argument;                            ///< Between ':' and '@'; its kind reads it.
  std::chrono::nanoseconds at{0};                  ///< Since the start of its episode.
  std::optional<std::chrono::nanoseconds> length;  ///< None: until the load has ended.
  /// How many episodes precede it. The first one starts with the window.
  int episode = 0;
  /// The limit of the `recover` that ends its episode; none if none does.
  std::optional<std::chrono::nanoseconds> recovers_within{};
  Trigger trigger = Trigger::kNone;  ///< With one, `at` is 0.
  std::chrono::nanoseconds after_trigger{0};

  /// As `FaultRecord::episode`.
  [[nodiscard]] int episode_number() const { return recovers_within ? episode + 1 : 0; }
  [[nodiscard]] const Kind& kind() const;
  [[nodiscard]] Target target() const;
  /// The node that the argument names, as "2" or "node2"; -1 if it names none.
  [[nodiscard]] int node() const;
};

using Schedule = std::vector<Fault>;

/// The order of a schedule.
inline std::pair<int, std::chrono::nanoseconds> start_of(const Fault& fault) {
  return {fault.episode, fault.at};
}

inline constexpr std::size_t kFaultsMax = 100;
inline constexpr std::string_view kRecover = "recover";

/// Reads a comma-separated list of NAME[:ARGUMENT]@WHEN[+LENGTH] and recover[:LIMIT], and sorts it
/// by episode and time. WHEN is a time, or TRIGGER[:DELAY]. "" is empty.
Result<Schedule> parse_schedule(std::string_view text);

/// Whether there are faults, and all are in force from the start of the window to its end.
bool lasts_throughout(const Schedule& schedule, std::chrono::nanoseconds window);

/// Whether the faults can happen in this window, to a cluster of this size.
Result<void> check_schedule(const Schedule& schedule, std::chrono::nanoseconds window, int nodes);

}  // namespace raftperf::fault
