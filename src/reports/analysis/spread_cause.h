// SPDX-License-Identifier: Apache-2.0
//
// Why the trials of a capacity search disagree too much to confirm a rate.
#pragma once

#include <cstdint>
#include <span>
#include <string>

#include "analysis/capacity.h"
#include "analysis/trial.h"

namespace raftperf::analysis {

struct SpreadCause {
  enum class Source : std::uint8_t { kMachineOrClient, kUnexplained, kOwnStalls };

  Source source = Source::kUnexplained;
  std::string finding{};  ///< The stalls' finding for `kOwnStalls`, such as "stall_snapshot".
};

/// Looks at the trials that missed the target although another met it at the same or a higher rate.
/// The source with the largest part of their excess is the cause; a tie goes to the earlier one.
SpreadCause spread_cause(std::span<const Trial> trials, const Capacity& capacity);

}  // namespace raftperf::analysis
