// SPDX-License-Identifier: Apache-2.0
//
// The periodic pause of a test server, like a garbage collection or a snapshot. A server of
// capacity c at rate r delays (length - d) / (1 - r / c) seconds of operations by more than d.
#pragma once

#include <chrono>
#include <cstdint>
#include <string_view>

#include "base/result.h"

namespace raftperf {

/// At most one of `period` and `operations` is set; with neither there is no pause.
struct PausePlan {
  std::chrono::nanoseconds period{0};  ///< Pauses begin at 1, 2, 3... times this.
  std::uint64_t operations = 0;        ///< A pause precedes each operation with a multiple of this.
  std::chrono::nanoseconds length{0};
};

/// "2s:100ms" is a pause of 100 ms every 2 s, and "50000ops:30ms" one every 50,000 operations.
Result<PausePlan> parse_pause(std::string_view text);

/// One thread.
class PeriodicPause {
 public:
  explicit PeriodicPause(const PausePlan& plan) noexcept : plan_(plan) {}

  /// When the next operation's `work` ends if it can begin at `from`. Both times count from the
  /// server's start. REQUIRES: one call per operation, and `from` never decreases.
  std::chrono::nanoseconds after_work(std::chrono::nanoseconds from,
                                      std::chrono::nanoseconds work) noexcept;

 private:
  PausePlan plan_;
  std::uint64_t operations_ = 0;
  std::chrono::nanoseconds resumes_at_{0};  ///< After the last pause by count.
};

}  // namespace raftperf
