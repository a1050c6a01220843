// SPDX-License-Identifier: Apache-2.0
//
// Judges the values that were read back from a store. No I/O.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "record/run_record.h"

namespace raftperf::run {

/// One attempt to read every acknowledged key.
struct ValuePass {
  int node = -1;   ///< The node that was asked; -1 if the reads were routed like a client's.
  int owner = -1;  ///< The node whose own copy they returned; -1 if that is not known.
  std::uint64_t intact = 0;
  std::vector<std::uint64_t> missing{};
  std::vector<std::uint64_t> changed{};
  std::string problem{};  ///< Why it failed; empty if it did not.

  [[nodiscard]] std::uint64_t read() const { return intact + missing.size() + changed.size(); }
  [[nodiscard]] bool has_passed() const { return problem.empty() && intact == read(); }
};

struct ValueAudit {
  std::uint64_t keys = 0;
  bool compares_contents = true;  ///< Otherwise every value that exists counts as intact.
  /// The system definition says where a reply has the value, and may be wrong about that.
  bool is_templated = false;
  bool has_intact_marker = false;  ///< A write after the load has read back as it was sent.
};

/// Adds any violation to `record`. REQUIRES: the first pass is that of a client.
record::CheckRecord judge_values(const ValueAudit& audit, std::span<const ValuePass> passes,
                                 record::VerificationRecord& record);

}  // namespace raftperf::run
