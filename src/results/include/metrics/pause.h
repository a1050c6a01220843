// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <cstdint>

#include "metrics/window.h"

namespace raftperf::load {

/// A pause is kept if an operation waited this long in it,
inline constexpr Duration kStallMin = std::chrono::milliseconds{10};
/// or if it lasted this long.
inline constexpr Duration kOutageMin = std::chrono::milliseconds{100};

struct Pause {
  Duration start{0};
  Duration end{0};
  Duration waiting_from{0};  ///< When the first operation began to wait; `end` if none did.
  std::uint64_t answered_before = 0;  ///< Ok answers since the run began.
  std::uint64_t delayed = 0;          ///< Operations that waited in it, or behind its backlog.
  /// As `waiting_from`, but including the operations before it that failed.
  Duration unserved_from{0};

  [[nodiscard]] Duration length() const noexcept { return end - start; }
  /// The part in which the cluster was asked and did not serve. If it is long, it is an outage;
  /// from `waiting_from` on it is also a stall. Before it, nothing was due.
  [[nodiscard]] Window unserved() const noexcept { return {std::max(start, unserved_from), end}; }
};

}  // namespace raftperf::load
