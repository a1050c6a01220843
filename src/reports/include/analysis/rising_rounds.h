// SPDX-License-Identifier: Apache-2.0
//
// The first rounds of a search, in which the throughput of a JVM still rose. They count for no
// system, so that all throughputs remain those of the same rounds.
#pragma once

#include <cstdint>
#include <set>
#include <span>
#include <string>

#include "record/sweep_row.h"

namespace raftperf::analysis {

struct RisingRounds {
  std::uint64_t last = 0;                ///< Rounds up to this one do not count.
  std::set<std::string> still_rising{};  ///< The systems that rise in the remaining ones too.
};

/// `rows` are those of all systems of a search.
RisingRounds rising_rounds(std::span<const SweepRow> rows);

}  // namespace raftperf::analysis
