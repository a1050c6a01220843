// SPDX-License-Identifier: Apache-2.0
//
// The keys that a store must hold after a load, and their values. No I/O.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <vector>

#include "check/write_audit.h"
#include "load/history.h"

namespace raftperf::run {

/// A key that is written twice. It is below the numbers of writes, so the replicas' lists ignore
/// it.
inline constexpr std::uint64_t kOverwrittenKey = load::kNumbersPerWorker - 1;

/// What a key may hold.
struct ExpectedValue {
  std::uint64_t stream = 0;
  /// The `Operation::value` of its last acknowledged write, and that of a later write of unknown
  /// outcome if there is one. Otherwise both are the same.
  std::array<std::uint64_t, 2> values{};

  friend bool operator==(const ExpectedValue&, const ExpectedValue&) = default;
};

class ExpectedKeys {
 public:
  /// The keys of writes whose number is also their key and their value.
  static ExpectedKeys of_writes(SentStream sent);
  /// The keys of a history of sets, whose measurement began at `origin`.
  /// REQUIRES: the history is not truncated.
  static ExpectedKeys of_history(const load::History& history, load::TimePoint origin);

  /// Adds `kOverwrittenKey` if it was last written with this stream.
  void add_overwritten_key(std::optional<std::uint64_t> stream) { overwritten_ = stream; }

  /// The writes for the audit of the replicas' lists, in which a key stands for a write.
  [[nodiscard]] const SentStream& sent() const noexcept { return sent_; }
  /// The number of keys that have an acknowledged write.
  [[nodiscard]] std::uint64_t size() const noexcept { return written() + (overwritten_ ? 1 : 0); }
  /// The key at `position`, in an order of which every prefix is spread over the whole load.
  /// REQUIRES: position < size().
  [[nodiscard]] std::uint64_t key_at(std::uint64_t position) const;
  [[nodiscard]] ExpectedValue value_of(std::uint64_t key) const;

 private:
  explicit ExpectedKeys(SentStream sent);
  [[nodiscard]] std::uint64_t written() const noexcept { return ends_.empty() ? 0 : ends_.back(); }

  SentStream sent_;
  NumberSet keys_;
  std::vector<std::uint64_t> ends_;  ///< The number of keys up to the end of each run of `keys_`.
  std::uint64_t stride_ = 1;
  std::vector<std::array<std::uint64_t, 2>> values_;  ///< The values of each key of a history.
  std::optional<std::uint64_t> overwritten_;
};

}  // namespace raftperf::run
