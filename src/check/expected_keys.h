// SPDX-License-Identifier: Apache-2.0
//
// The keys that a store must hold after a load, and their values. No I/O.
#pragma once

#include <array>
#include <cstdint>
#include <vector>

#include "check/write_audit.h"
#include "load/history.h"

namespace raftperf::run {

class ExpectedKeys {
 public:
  /// For writes whose number is also their key and their value.
  static ExpectedKeys of_writes(SentStream sent);
  /// For a history of sets, whose measurement began at `origin`. REQUIRES: it is not truncated.
  static ExpectedKeys of_history(const load::History& history, load::TimePoint origin);

  /// For the audit of the replicas' lists, in which a key stands for a write.
  [[nodiscard]] const SentStream& sent() const noexcept { return sent_; }
  /// The number of keys that have an acknowledged write.
  [[nodiscard]] std::uint64_t size() const noexcept { return ends_.empty() ? 0 : ends_.back(); }
  /// Those keys, in an order of which every beginning is spread over the whole load.
  /// REQUIRES: position < size().
  [[nodiscard]] std::uint64_t key_at(std::uint64_t position) const;
  /// The `Operation::value` of the key's last acknowledged write, and that of a later write of
  /// unknown outcome if there is one. Otherwise both are the same.
  [[nodiscard]] std::array<std::uint64_t, 2> values_of(std::uint64_t key) const;

 private:
  explicit ExpectedKeys(SentStream sent);

  SentStream sent_;
  NumberSet keys_;
  std::vector<std::uint64_t> ends_;  ///< The number of keys up to the end of each run of `keys_`.
  std::uint64_t stride_ = 1;
  std::vector<std::array<std::uint64_t, 2>> values_;  ///< For each key of a history.
};

}  // namespace raftperf::run
