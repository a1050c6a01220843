// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <cstdint>
#include <deque>
#include <memory>
#include <vector>

#include "load/operation_hook.h"

namespace raftperf::load {

/// One operation, in the layout of history.bin (docs/RECORD_FORMAT.md).
struct HistoryEntry {
  enum class Kind : std::uint8_t { kRead, kWrite, kSwap, kMismatch, kFinalRead };

  std::int64_t call_ns = 0;
  std::int64_t return_ns = 0;
  std::uint64_t observed = 0;  ///< The value read, or expected by a swap; 0: no such key.
  std::uint64_t written = 0;   ///< The value written; for a mismatch, the value that it expected.
  std::uint32_t key = 0;       ///< Relative to the history's first key.
  std::uint16_t node = 0;
  Kind kind = Kind::kRead;
  bool unknown = false;  ///< It may take effect at any time after the call, or never.
};
static_assert(sizeof(HistoryEntry) == 40);

/// The operations of one run, for a linearizability check. It also chooses their keys: checking
/// time grows exponentially with the number of concurrent and unknown writes on a key.
class History {
 public:
  static constexpr std::uint32_t kConcurrentPerKey = 4;
  static constexpr std::uint32_t kOperationsPerKey = 256;
  /// Shorter than a restart or an election.
  static constexpr Duration kOverwriteWithin = std::chrono::milliseconds{20};
  static constexpr std::size_t kEntriesMax = 10'000'000;

  /// REQUIRES: no key near `first_key` exists, and first_key > OperationId::kSlotsMax.
  explicit History(std::uint64_t first_key) : first_key_(first_key) {}

  /// The hook of one worker, which records until it has `entries_max` entries. Call it before the
  /// run. The history must outlive the hook's use.
  std::shared_ptr<OperationHook> add_worker(std::uint32_t slots, std::size_t entries_max);

  /// Adds a successful read that was made after the run.
  void add_read(const Operation& operation, const Completion& completion, TimePoint sent,
                TimePoint now);
  /// Makes those reads ordinary ones, which a check may allow to be stale.
  void allow_stale_final_reads();

  [[nodiscard]] std::uint64_t first_key() const noexcept { return first_key_; }
  [[nodiscard]] std::uint32_t keys() const noexcept { return keys_; }
  /// Whether later operations went unrecorded. They used other keys, so the rest can be checked.
  [[nodiscard]] bool truncated() const noexcept { return truncated_; }
  /// REQUIRES: the workers have finished.
  [[nodiscard]] const std::deque<std::vector<HistoryEntry>>& parts() const noexcept {
    return parts_;
  }

 private:
  class Recorder;

  std::uint64_t first_key_;
  std::atomic<std::uint32_t> keys_{0};
  std::atomic<bool> truncated_{false};
  std::deque<std::vector<HistoryEntry>> parts_{1};  ///< The final reads, then one per worker.
};

}  // namespace raftperf::load
