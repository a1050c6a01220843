// SPDX-License-Identifier: Apache-2.0
#include "analysis/speed_drift.h"

#include <algorithm>
#include <cmath>

#include "analysis/comparison.h"
#include "analysis/contrast.h"
#include "analysis/shift.h"
#include "analysis/trial.h"

namespace raftperf::analysis {

std::optional<double> speed_drift(std::span<const SweepRow> rows, const std::string& system) {
  const auto is_late = [&system](const SweepRow& row) {
    return row.system == system && row.trial == to_string(Purpose::kDrift);
  };
  const auto first_late = std::ranges::find_if(rows, is_late);
  if (first_late == rows.end()) {
    return std::nullopt;
  }
  Samples logarithms;
  for (const SweepRow& row : rows) {
    const double per_s = row.achieved_per_s.value_or(0);
    if (row.system == system && row.outstanding == first_late->outstanding && !row.offered_per_s &&
        row.turns.value_or(0) == 0 && !row.trial.empty() && disturbance(row).empty() && per_s > 0) {
      (is_late(row) ? logarithms.b : logarithms.a).push_back(std::log(per_s));
    }
  }
  const auto shift = shift_of({logarithms}, kConfidence);
  if (!shift || !shift->interval || (shift->interval->low <= 0 && shift->interval->high >= 0)) {
    return std::nullopt;
  }
  const double ratio = std::exp(shift->estimate);
  return std::abs(ratio - 1) > kEqualMargin ? std::optional(ratio) : std::nullopt;
}

}  // namespace raftperf::analysis
