// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <unordered_map>
#include <vector>

#include "base/result.h"
#include "wire/cpp/frame.h"
#include "wire/cpp/ledger.h"
#include "wire/cpp/store.h"

namespace raftperf::wire {

/// The first word of a payload that the state keeps (SPEC.md section 9).
inline constexpr std::uint64_t kBallastTag = 0x005453414c4c4142;

/// The state that SPEC.md's operations change, for any server: a compare-and-set map where
/// a key never written is 0, the store, the ballast, a count of operations, their checksum and the
/// ledger.
///
/// Deterministic: the same operations in the same order give the same state on every node.
/// Allocates only for new keys, stored values, ballast and gaps in the ledger. One thread. Knows
/// nothing of logs and Raft.
class State {
 public:
  struct Compared {
    bool matched = false;
    std::uint64_t value = 0;  ///< The value after it.
  };

  /// The state at one moment. It shares the values and the ballast instead of copying them, and
  /// may be written on another thread while the state goes on.
  class Snapshot {
   public:
    /// A multiple of 8.
    [[nodiscard]] std::size_t size() const noexcept;
    /// Passes size() bytes to `sink`, in pieces.
    void stream(const SnapshotSink& sink) const;
    /// REQUIRES: `to` has exactly size() bytes.
    void write(std::span<std::byte> to) const;

   private:
    friend class State;

    std::uint64_t version_ = 0;
    std::vector<std::uint64_t> head_;  ///< The header and the compare-and-set map.
    Store::Contents store_;
    std::vector<SharedBytes> ballast_;
    std::size_t ballast_size_ = 0;
    std::vector<std::uint64_t> ledger_;
  };

  State();

  /// Returns the number of operations applied so far, this one included.
  std::uint64_t append(std::span<const std::byte> payload);

  /// Returns the same. REQUIRES: `body` is a put's, with a key and a value.
  std::uint64_t put(std::span<const std::byte> body);

  /// The key's value in the store; empty if never written. Later puts do not change the result.
  [[nodiscard]] SharedBytes get_value(std::uint64_t key) const { return store_.get(key); }

  Compared compare_and_set(const CompareAndSet& request);

  /// Counts the operation as one whose comparison failed, whatever the value is.
  Compared mismatch(const CompareAndSet& request) noexcept;

  /// What `compare_and_set` would answer; changes nothing.
  [[nodiscard]] Compared peek(const CompareAndSet& request) const noexcept;

  /// The key's value; 0 if never written.
  [[nodiscard]] std::uint64_t get(std::uint64_t key) const noexcept;

  [[nodiscard]] std::uint64_t operation_count() const noexcept { return operation_count_; }
  [[nodiscard]] std::uint64_t checksum() const noexcept { return checksum_; }
  [[nodiscard]] const Ledger& ledger() const noexcept { return ledger_; }
  /// As in `Ledger`. A restore resets it.
  void set_active_groups(std::uint32_t count) noexcept { ledger_.set_active_groups(count); }
  [[nodiscard]] std::size_t key_count() const noexcept { return values_.size(); }
  [[nodiscard]] std::size_t stored_key_count() const noexcept { return store_.key_count(); }

  [[nodiscard]] Snapshot snapshot() const;

  /// Bytes that a snapshot of the present state takes; a multiple of 8.
  [[nodiscard]] std::size_t snapshot_size() const { return snapshot().size(); }

  /// Writes the present state. REQUIRES: `to` has exactly snapshot_size() bytes.
  void write_snapshot(std::span<std::byte> to) const { snapshot().write(to); }

  /// Replaces the state by a snapshot's. On an error the state stays as it was.
  Result<void> restore(std::span<const std::byte> snapshot);

 private:
  // Only values other than 0, so that a key set back to 0 takes no room.
  std::unordered_map<std::uint64_t, std::uint64_t> values_;
  std::uint64_t operation_count_ = 0;
  std::uint64_t checksum_ = 0;
  Ledger ledger_;
  Store store_;
  std::vector<SharedBytes> ballast_;
};

}  // namespace raftperf::wire
