// SPDX-License-Identifier: Apache-2.0
//
// The client's half of the check of compare-and-sets. The writes of a slot form a chain on its key,
// in which each expects the value of the one before. A key therefore has its latest value only if
// no earlier write was lost.
#pragma once

#include <cstdint>
#include <vector>

#include "workload/time.h"

namespace raftperf::load {

/// What one key may hold.
struct ChainEnd {
  std::uint64_t key = 0;
  std::uint64_t value = 0;  ///< The latest value that the cluster confirmed; 0: none yet.
  /// The values of the writes of unknown outcome that expected `value`.
  std::vector<std::uint64_t> open{};

  [[nodiscard]] bool allows(std::uint64_t found) const;
};

/// The chains of one worker.
struct SentChains {
  std::vector<ChainEnd> ends{};  ///< One for each key that has a confirmed value.
  std::uint64_t breaks = 0;      ///< How often a key held a value that it must not hold.
  std::uint64_t first_broken_key = 0;
  Duration first_break{0};  ///< Since the start of the load.
};

/// Follows a worker's chains. A chain begins with its first successful write, because an earlier
/// load may have left any value.
class SwapChains {
 public:
  /// Slot `i` writes the key `first_key + i * key_step`.
  SwapChains(std::uint64_t first_key, std::uint32_t key_step, std::uint32_t slots);

  void swapped(std::uint32_t slot, std::uint64_t value) noexcept {
    chains_[slot].value = value;
    chains_[slot].open.clear();
  }
  /// The write of `desired` was committed, but the key held `found`.
  void mismatched(std::uint32_t slot, std::uint64_t desired, std::uint64_t found, Duration now);
  /// The write of `desired` may take effect at any time, or never.
  void left_open(std::uint32_t slot, std::uint64_t desired);

  /// REQUIRES: every operation has ended.
  [[nodiscard]] SentChains sent() const;

 private:
  std::vector<ChainEnd> chains_;  ///< The chain of each slot.
  SentChains found_;
};

}  // namespace raftperf::load
