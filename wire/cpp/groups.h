// SPDX-License-Identifier: Apache-2.0
//
// Many groups on the same nodes (SPEC.md section 12).
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "wire/cpp/applied_writes.h"

namespace raftperf::wire {

inline constexpr std::uint32_t kGroupsMax = 1'000'000;
inline constexpr std::uint8_t kNoLeader = 255;

/// The reply to groups.
struct GroupLeaders {
  std::uint32_t active = 1;
  bool awaits_quiescence = false;
  std::vector<std::uint8_t> leaders{};  ///< The believed leader of each group that has started.

  [[nodiscard]] std::vector<std::byte> body() const;
  /// REQUIRES: `parse_frame` has accepted the body.
  static GroupLeaders read(std::span<const std::byte> body);

  friend bool operator==(const GroupLeaders&, const GroupLeaders&) = default;
};

/// The writes of a node, from the lists of all its active groups in their order. Its chain depends
/// on the order within each group, and not on that between groups. REQUIRES: a list.
AppliedWrites merge_groups(std::span<const AppliedWrites> groups);

}  // namespace raftperf::wire
