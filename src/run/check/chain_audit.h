// SPDX-License-Identifier: Apache-2.0
//
// Judges chains of compare-and-sets (load/swap_chains.h) by what their keys hold. No I/O.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "load/swap_chains.h"
#include "record/safety.h"

namespace raftperf::run {

class ChainAudit {
 public:
  /// The chains of one worker. `window_start` is relative to the start of the load.
  void add(const load::SentChains& chains, load::Duration window_start);

  /// The keys from `first_key` on include all that must be read after the load.
  [[nodiscard]] std::uint64_t first_key() const;
  [[nodiscard]] std::uint64_t key_count() const;
  /// Takes the result of such a read.
  void read(std::uint64_t key, std::uint64_t value);

  /// Whether a key was seen with a value that it must not hold.
  [[nodiscard]] bool is_broken() const noexcept { return breaks_ > 0; }

  /// Adds the result to the totals in `record`, and gives the verdict of both. `is_shared`: other
  /// clients can reach the cluster. `problem` says why some keys were not read.
  record::CheckRecord judge(record::VerificationRecord& record,
                            const record::SafetyEvidence& evidence, bool is_shared,
                            const std::string& problem) const;

 private:
  [[nodiscard]] std::string loss_text() const;

  /// The chains whose key is still unread, by key.
  std::map<std::uint64_t, load::ChainEnd> unread_;
  std::uint64_t breaks_ = 0;
  std::uint64_t first_broken_key_ = 0;
  std::optional<double> first_break_s_;  ///< None if only the reads after the load found any.
};

}  // namespace raftperf::run
