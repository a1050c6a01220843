// SPDX-License-Identifier: Apache-2.0
//
// The bodies of members and change_members (wire/SPEC.md section 8).
#pragma once

#include <cstddef>
#include <cstdint>
#include <set>
#include <span>
#include <vector>

#include "base/result.h"

namespace raftperf::wire {

inline constexpr std::uint64_t kIdsPerGeneration = 1000;

constexpr std::uint64_t member_id(int node, std::uint64_t generation) noexcept {
  return static_cast<std::uint64_t>(node) + kIdsPerGeneration * generation;
}
constexpr int node_of_member(std::uint64_t id) noexcept {
  return static_cast<int>(id % kIdsPerGeneration);
}

struct Members {
  std::set<std::uint64_t> voters{};
  std::set<std::uint64_t> outgoing{};  ///< The earlier voters, during a joint change.
  std::set<std::uint64_t> learners{};
  bool is_uncommitted = false;

  [[nodiscard]] std::set<std::uint64_t> all() const;
  [[nodiscard]] std::vector<std::uint64_t> body() const;
  /// REQUIRES: a body that `parse_frame` accepted.
  static Members read(std::span<const std::byte> body);

  friend bool operator==(const Members&, const Members&) = default;
};

struct Change {
  enum class Action : std::uint8_t { kAddLearner = 1, kAddVoter, kRemove, kSetVoters };

  Action action = Action::kAddLearner;
  std::vector<std::uint64_t> ids;

  [[nodiscard]] std::vector<std::uint64_t> body() const;
  /// An Error is the text of the reply. REQUIRES: a body that `parse_frame` accepted.
  static Result<Change> read(std::span<const std::byte> body, std::size_t nodes);
};

}  // namespace raftperf::wire
