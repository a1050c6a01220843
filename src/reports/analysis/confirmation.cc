// SPDX-License-Identifier: Apache-2.0
#include "analysis/confirmation.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

namespace raftperf::analysis {
namespace {

/// Release 0.3 called its long runs `hold` and `pair`.
bool can_confirm(const SweepRow& row) {
  constexpr double kRoundingS = 0.001;
  return (row.trial == to_string(Purpose::kConfirmation) || row.trial == "hold" ||
          row.trial == "pair") &&
         row.measure_s.value_or(0) + kRoundingS >= kConfirmationMinS;
}

}  // namespace

std::optional<HeldRate> planned_rate(std::span<const Trial> runs, double rate_per_s) {
  HeldRate held{.runs = 0};
  const Trial* detector = nullptr;
  double cycles = 0;
  for (const Trial& run : runs) {
    if (run.passed() && (detector == nullptr || detector->rate_per_s < rate_per_s)) {
      detector = &run;
    }
    if (run.pass() > 0) {
      ++held.runs;
      held.measure_s += run.measure_s();
      cycles += run.measure_s() / snapshot_cycle_s(*run.row, run.rate_per_s).value_or(HUGE_VAL);
    }
  }
  if (detector == nullptr || held.runs < kPassesMin || held.measure_s < kConfirmationMinS) {
    return std::nullopt;
  }
  const SweepRow& row = *detector->row;
  held.rate_per_s = rounded_rate(std::min(rate_per_s, detector->rate_per_s));
  held.max_inflight = row.max_inflight;
  held.folder = row.folder;
  held.command =
      row.command.empty() ? "" : fmt::format("{} --rate {:.10g}", row.command, held.rate_per_s);
  held.spans_snapshot = cycles > 0 ? std::optional(cycles >= 1) : std::nullopt;
  return held;
}

std::vector<Trial> confirmation_runs(std::span<const SweepRow> rows, const Target& target) {
  std::vector<Trial> runs;
  for (const SweepRow& row : rows) {
    if (Trial run = can_confirm(row) ? judge_trial(row, target) : Trial();
        run.outcome != Trial::Outcome::kInvalid) {
      runs.push_back(std::move(run));
    }
  }
  return runs;
}

std::optional<HeldRate> held_rate(std::span<const Trial> runs) {
  double missed_per_s = HUGE_VAL;
  for (const Trial& run : runs) {
    missed_per_s = run.passed() ? missed_per_s : std::min(missed_per_s, run.rate_per_s);
  }
  const Trial* highest = nullptr;
  for (const Trial& run : runs) {
    if (run.rate_per_s < missed_per_s &&
        (highest == nullptr || run.rate_per_s > highest->rate_per_s)) {
      highest = &run;
    }
  }
  if (highest == nullptr) {
    return std::nullopt;
  }
  const SweepRow& row = *highest->row;
  const auto cycle_s = snapshot_cycle_s(row, highest->rate_per_s);
  return HeldRate{
      .rate_per_s = highest->rate_per_s,
      .measure_s = row.measure_s.value_or(0),
      .max_inflight = row.max_inflight,
      .folder = row.folder,
      .command = row.command,
      .spans_snapshot = cycle_s ? std::optional(row.measure_s >= cycle_s) : std::nullopt};
}

std::optional<double> snapshot_cycle_s(const SweepRow& row, double rate_per_s) {
  const double written_share = row.reads_scheduled && row.scheduled > 0U
                                   ? 1 - static_cast<double>(*row.reads_scheduled) /
                                             static_cast<double>(row.scheduled.value_or(1))
                                   : 1;
  if (row.snapshot_entries.value_or(0) == 0 || written_share <= 0) {
    return std::nullopt;
  }
  return static_cast<double>(row.snapshot_entries.value_or(0)) / (written_share * rate_per_s);
}

}  // namespace raftperf::analysis
