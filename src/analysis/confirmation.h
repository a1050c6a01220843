// SPDX-License-Identifier: Apache-2.0
//
// What the `hold` trials of a search show. They are long enough to contain several of a system's
// periodic stalls, which the other trials can miss.
#pragma once

#include <optional>
#include <span>

#include "analysis/trial.h"

namespace raftperf::analysis {

/// With fewer passes a rate is not confirmed.
inline constexpr int kHoldPassesMin = 2;

struct HeldRate {
  double rate_per_s = 0;
  int passes = 0;                               ///< At this rate or a higher one.
  double measure_s = 0;                         ///< Of the shortest of them.
  std::optional<std::uint64_t> max_inflight{};  ///< The highest limit among them.
};

/// The highest rate that passed a hold, is below every hold that failed, and has at least `passes`.
std::optional<HeldRate> held_rate(std::span<const Trial> trials, int passes);

/// The rate of `kHoldPassesMin` passes, but no more than the fit of all holds finds safe: a few
/// trials near the edge can pass by chance.
std::optional<HeldRate> confirmed_rate(std::span<const Trial> trials, const Target& target);

/// The failed trial of that length with the lowest rate; null if there is none.
const Trial* lowest_failed_hold(std::span<const Trial> trials);

}  // namespace raftperf::analysis
