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

/// One entry of --fault.
struct Fault {
  enum class Kind : std::uint8_t { kPause, kKill, kPowerLoss, kDrop, kSlowLink, kSlowDisk };
  enum class Target : std::uint8_t {
    kLeader,
    kFollower,
    kLink,  ///< Between the leader and one follower.
    kAll,
  };

  std::string text;
  Kind kind = Kind::kPause;
  Target target = Target::kLeader;
  std::chrono::nanoseconds at{0};                  ///< Since the start of the window.
  std::optional<std::chrono::nanoseconds> length;  ///< None: until the load has ended.
  int per_mille = 1000;                            ///< Of the packets, for kDrop.
  std::chrono::nanoseconds delay{0};               ///< Added to each round trip or sync.

  [[nodiscard]] bool is_network() const { return kind == Kind::kDrop || kind == Kind::kSlowLink; }
  [[nodiscard]] bool kills() const { return kind == Kind::kKill || kind == Kind::kPowerLoss; }
  [[nodiscard]] bool halts() const { return kills() || kind == Kind::kPause; }
};

using Schedule = std::vector<Fault>;

/// Reads a comma-separated list of NAME[:AMOUNT]@WHEN[+LENGTH] and sorts it by time. "" is empty.
Result<Schedule> parse_schedule(std::string_view text);

/// Whether the faults can happen in this window, to a cluster of this size.
Result<void> check_schedule(const Schedule& schedule, std::chrono::nanoseconds window, int nodes);

bool contains(const Schedule& schedule, Fault::Kind kind);

}  // namespace raftperf::fault
