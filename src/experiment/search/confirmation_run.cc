// SPDX-License-Identifier: Apache-2.0
#include "experiment/search/confirmation_run.h"

#include <algorithm>
#include <cmath>

#include "analysis/turn_check.h"

namespace raftperf::experiment {

TrialRequest shortest_confirmation(const SearchOptions& options) {
  return {.purpose = analysis::Purpose::kConfirmation,
          .measure_s = std::max(analysis::kConfirmationMinS, options.short_s),
          .round = 1,
          .lead_in_s = analysis::kCheckLeadInS};
}

std::optional<TrialRequest> confirmation_trial(std::span<const analysis::SweepRow> rows,
                                               const analysis::Capacity& capacity,
                                               const SearchOptions& options) {
  if (capacity.held || !capacity.within_target || capacity.passes == 0) {
    return std::nullopt;
  }
  // At the end of a narrow range, every second run would miss. Without a miss, it has no such end.
  constexpr double kBelowRange = 0.9;
  const double first =
      capacity.within_target->low_per_s * (capacity.failing_per_s ? kBelowRange : 1);
  std::optional<double> last_tried;
  TrialRequest trial = shortest_confirmation(options);
  for (const analysis::SweepRow& row : rows) {
    if (row.trial == to_string(analysis::Purpose::kConfirmation)) {
      last_tried = row.offered_per_s;
      ++trial.round;
    }
  }
  if (last_tried && *last_tried <= lowest_rate(options)) {
    return std::nullopt;
  }
  const double rate = last_tried ? *last_tried / kLadderStep : first;
  trial.rate_per_s = analysis::rounded_rate(std::max(rate, lowest_rate(options)));
  return trial;
}

TrialRequest with_snapshot(TrialRequest trial, std::span<const analysis::SweepRow> rows) {
  const auto known = std::ranges::find_if(
      rows, [](const analysis::SweepRow& row) { return row.snapshot_entries.has_value(); });
  if (known != rows.end()) {
    // A day is as far beyond any budget as a longer time, which a duration might not hold.
    constexpr double kLongestS = 86'400;
    const double cycle_s = snapshot_cycle_s(*known, trial.rate_per_s).value_or(0);
    trial.measure_s = std::max(trial.measure_s, std::ceil(std::min(cycle_s, kLongestS)));
  }
  return trial;
}

}  // namespace raftperf::experiment
