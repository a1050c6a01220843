// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>

namespace raftperf::fault {

/// Tells whether a node goes on applying writes after the errors of its disk have ended. A node
/// that is about to stop can still apply a few, so the earliest progress does not count.
class SignOfLife {
 public:
  static constexpr std::chrono::milliseconds kIgnored{100};

  /// Takes the node's applied index at `now`, and returns whether it shows that the node goes on.
  [[nodiscard]] bool is_shown(std::chrono::steady_clock::time_point now, std::uint64_t applied) {
    first_look_ = first_look_.value_or(now);
    if (now - *first_look_ < kIgnored) {
      earlier_ = applied;
    }
    return applied > earlier_;
  }

 private:
  std::optional<std::chrono::steady_clock::time_point> first_look_;
  std::uint64_t earlier_ = 0;
};

}  // namespace raftperf::fault
