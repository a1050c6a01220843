// SPDX-License-Identifier: Apache-2.0
//
// The trials of a search merged by rate, and the limit that they give in a search stored by a
// release up to 0.8.
#pragma once

#include <optional>
#include <span>
#include <vector>

#include "analysis/pass_spread.h"
#include "analysis/trial.h"

namespace raftperf::analysis {

/// All trials at one rate.
struct Rung {
  double rate_per_s = 0;
  std::vector<const Trial*> trials;

  /// The mean and the deviation of their `excess`.
  [[nodiscard]] Moments excess() const;
};

/// The trials grouped by rate, in rising order. `trials` must outlive the result.
std::vector<Rung> rungs_of(std::span<const Trial> trials);

/// The rate at which the merged excess crosses 1, or the highest rate if it stays below. None if it
/// is above 1 from the start. The trials of the group `without` do not count.
std::optional<double> estimated_limit_of(std::span<const Rung> rungs,
                                         std::optional<std::uint64_t> without = std::nullopt);

}  // namespace raftperf::analysis
