// SPDX-License-Identifier: Apache-2.0
#include "experiment/search/limit_search.h"

#include <algorithm>
#include <cmath>
#include <vector>

#include "base/collections.h"

namespace raftperf::experiment {
namespace {

using analysis::Purpose;
using analysis::SweepRow;
using analysis::Trial;

// The largest factors by which the rate changes from one run to the next.
constexpr double kRiseMax = 2;
constexpr double kFallMax = 4;
// The rates are on a grid, so that runs repeat them. Its step is a little below the precision.
constexpr double kGridStepMax = 0.1;
constexpr double kGridShareOfPrecision = 0.8;

// Run lengths as multiples of `short_s`. A run of whole stall cycles may be twice as long.
constexpr double kShortestRun = 2;
constexpr double kLongestRun = 8;
// If the time has room for fewer whole cycles, the runs ignore them.
constexpr double kRunsOfCyclesMin = 4;

// Fewer runs could all fall between two rare stalls.
constexpr std::size_t kRunsEnough = 8;
// Where the throughput is the result, the limit is only a guess from so many runs.
constexpr std::ptrdiff_t kGuessRunsMax = 2;

bool is_steady(const SweepRow& row) { return row.trial == to_string(Purpose::kSteady); }

double measured_s(std::span<const Trial> trials) {
  return sum_of<double>(trials, [&](const auto& trial) {
    return trial.is(Purpose::kSteady) ? trial.measure_s() : 0;
  });
}

/// The rate on the grid next to the estimate: above it after a run that met the target, and
/// otherwise below it. REQUIRES: there is a trial.
double next_rate(std::span<const Trial> trials, const analysis::Capacity& capacity,
                 const SearchOptions& options) {
  const Trial& last = *std::ranges::max_element(trials, {}, &Trial::row);
  const double most = capacity.throughput ? capacity.throughput->high_per_s : last.rate_per_s;
  const double estimate = std::ranges::all_of(trials, &Trial::passed)
                              ? kRiseMax * last.rate_per_s
                              : analysis::fit_limit(trials, most).estimate_per_s;
  const double from = std::min(last.rate_per_s, most);
  const double step = 1 + std::min(kGridStepMax, kGridShareOfPrecision * options.precision);
  // Until a run meets the target, each has a lower rate than the one before.
  const double rise = std::ranges::any_of(trials, &Trial::passed) ? kRiseMax : 1 / std::sqrt(step);
  const double wanted = std::clamp(estimate, from / kFallMax, from * rise);
  const double steps = std::log(wanted / options.highest_per_s) / std::log(step);
  const double rate =
      options.highest_per_s * std::pow(step, last.passed() ? std::ceil(steps) : std::floor(steps));
  return analysis::rounded_rate(std::clamp(rate, lowest_rate(options), options.highest_per_s));
}

/// The time from one periodic stall to the next at this rate, if a snapshot interval or an earlier
/// run gives it.
std::optional<double> stall_cycle_s(std::span<const SweepRow> rows, double rate_per_s) {
  std::optional<double> observed_s;
  for (const SweepRow& row : rows) {
    if (const auto cycle_s = analysis::snapshot_cycle_s(row, rate_per_s)) {
      return cycle_s;
    }
    observed_s = is_steady(row) && row.stall_period_s > 0 ? row.stall_period_s : observed_s;
  }
  return observed_s;
}

/// Runs stay short until one has met the target, and then grow with the time already measured. A
/// window of whole cycles has the same number of stalls wherever it begins, so the result is 0
/// if the time has no room for another cycle.
double window_s(std::span<const SweepRow> rows, std::span<const Trial> trials, double rate_per_s,
                const SearchOptions& options, double available_s) {
  if (options.has_fixed_length || !options.finds_limit) {
    return options.short_s;
  }
  const double longest_s = kLongestRun * options.short_s;
  const bool has_passed = std::ranges::any_of(trials, &Trial::passed);
  const double grown_s = std::min(has_passed ? measured_s(trials) / 2 : 0, longest_s);
  const double wanted_s = std::min(std::max(kShortestRun * options.short_s, grown_s), available_s);
  const double cycle_s = stall_cycle_s(rows, rate_per_s).value_or(HUGE_VAL);
  const double allowed = std::floor(
      std::min(2 * longest_s, (measured_s(trials) + available_s) / kRunsOfCyclesMin) / cycle_s);
  const double cycles = std::min(
      {std::max(1.0, std::round(wanted_s / cycle_s)), allowed, std::floor(available_s / cycle_s)});
  constexpr double kMillis = 1000;
  return std::floor(kMillis * (allowed >= 1 ? cycles * cycle_s : wanted_s)) / kMillis;
}

bool is_precise(const analysis::Capacity& capacity, const SearchOptions& options) {
  const auto& range = capacity.within_target;
  return capacity.passes >= kRunsEnough &&
         (range ? range->high_per_s <= range->low_per_s * (1 + options.precision)
                : !capacity.lacks_hold && capacity.failing_per_s <= lowest_rate(options));
}

/// The machine is in question while no run meets the target, not even against the no-op server.
bool needs_baseline(std::span<const Trial> trials, const SearchOptions& options) {
  return std::ranges::none_of(trials, [&options](const Trial& each) {
    return each.passed() ||
           (each.baseline().p99_ns && each.baseline().beyond(options.target).empty());
  });
}

}  // namespace

std::optional<TrialRequest> steady_run(std::span<const SweepRow> rows,
                                       const analysis::Capacity& capacity,
                                       const SearchOptions& options, double available_s) {
  const std::vector<Trial> trials = analysis::counted_trials(rows, options.target).trials;
  const std::ptrdiff_t made = std::ranges::count_if(rows, is_steady);
  // A narrow interval still needs enough time for a rate to plan with, if there is that much left.
  const bool awaits_rate = capacity.within_target && !capacity.held &&
                           measured_s(trials) + available_s >= analysis::kConfirmationMinS;
  const bool is_done = options.finds_limit
                           ? is_precise(capacity, options) && !awaits_rate
                           : made >= kGuessRunsMax || std::ranges::any_of(trials, &Trial::passed);
  if (is_done || trials.empty() || available_s < options.short_s) {
    return std::nullopt;
  }
  const double rate = next_rate(trials, capacity, options);
  const double measure_s = window_s(rows, trials, rate, options, available_s);
  if (measure_s <= 0) {
    return std::nullopt;
  }
  const auto number = static_cast<std::uint64_t>(made) + 1;
  return TrialRequest{
      .purpose = Purpose::kSteady,
      .rate_per_s = rate,
      .measure_s = measure_s,
      .with_baseline = number > analysis::kPassesMin && needs_baseline(trials, options),
      .pass = options.finds_limit ? number : 0};
}

}  // namespace raftperf::experiment
