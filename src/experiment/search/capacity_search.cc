// SPDX-License-Identifier: Apache-2.0
#include "experiment/search/capacity_search.h"

#include <algorithm>
#include <cmath>
#include <map>

#include "experiment/search/client_choice.h"

namespace raftperf::experiment {
namespace {

using analysis::Purpose;
using analysis::SweepRow;
using analysis::Trial;

constexpr double kOperationsMin = 150;  // A run needs 100; Poisson arrivals scatter.
constexpr double kStepUp = 1.6;
constexpr double kStepDown = 0.5;
constexpr double kGuessShareMin = 0.05;
// In a shorter peak, one snapshot more or less would decide the throughput.
constexpr double kPeakMinS = 1;
constexpr std::size_t kUndecidedMax = 3;

constexpr double kLadderTop = 0.95;  // Of the most that was achieved while it was placed.
constexpr std::ptrdiff_t kRungsEachSide = 2;
// With trials of a second, fewer passes could miss stalls that are 10 s apart.
constexpr std::size_t kPassesEnough = 8;

double offered(double rate, const SearchOptions& options) {
  return analysis::rounded_rate(
      std::min(std::max(rate, lowest_rate(options)), options.highest_per_s));
}

TrialRequest request(Purpose purpose, double rate, const SearchOptions& options) {
  return {.purpose = purpose, .rate_per_s = offered(rate, options), .measure_s = options.short_s};
}

double most_achieved(std::span<const Trial> trials) {
  double most = 0;
  for (const Trial& trial : trials) {
    most = std::max(most, trial.achieved_per_s());
  }
  return most;
}

/// Whether the system kept up with the highest rate that may be offered.
bool is_at_ceiling(const Trial& trial, const SearchOptions& options) {
  return trial.rate_per_s >= options.highest_per_s && !trial.saturated();
}

bool meets_ceiling(std::span<const Trial> trials, const SearchOptions& options) {
  return std::ranges::any_of(
      trials, [&options](const Trial& each) { return is_at_ceiling(each, options); });
}

/// Every rate that a pass may have, with its number of trials so far.
std::map<double, std::size_t> ladder_rates(std::span<const Trial> trials,
                                           const analysis::Capacity& capacity,
                                           const SearchOptions& options) {
  std::map<double, std::size_t> rates{{lowest_rate(options), 0}};
  double top = lowest_rate(options);
  for (const Trial& trial : trials) {
    if (trial.is(Purpose::kLadder)) {
      ++rates[trial.rate_per_s];
    } else if (trial.is(Purpose::kBracket)) {
      top = std::max(top, is_at_ceiling(trial, options) ? trial.rate_per_s
                                                        : kLadderTop * trial.achieved_per_s());
    }
  }
  const double throughput = capacity.throughput ? capacity.throughput->estimate_per_s : 0;
  while (top * kLadderStep < throughput) {
    top *= kLadderStep;
  }
  while (top > lowest_rate(options)) {
    rates.emplace(offered(top, options), 0);
    top /= kLadderStep;
  }
  // Repeating two rates on which all passes agree would not narrow the range between them.
  if (capacity.is_between) {
    const double low = capacity.passing_per_s.value();
    const double failing = capacity.failing_per_s.value();
    const double high = std::min(failing, throughput);
    const auto is_repeated = [&rates](double rate) {
      return !rates.contains(rate) || rates.at(rate) >= analysis::kPassesMin;
    };
    const auto next = rates.upper_bound(low);
    if (high > low * (1 + options.precision) && is_repeated(low) && is_repeated(failing) &&
        (next == rates.end() || next->first >= high)) {
      rates.emplace(offered(std::sqrt(low * high), options), 0);
    }
  }
  return rates;
}

/// Where the ladder has its middle. Without an edge, that is the most promising rate: some systems
/// are slower at low rates, because idle threads sleep or batches wait to fill.
double centre_of(std::span<const Trial> trials, const analysis::Capacity& capacity) {
  if (capacity.within_target) {
    return capacity.within_target->estimate_per_s;
  }
  if (capacity.passes > 0 || trials.empty()) {
    return capacity.failing_per_s.value_or(0) / kLadderStep;
  }
  return std::ranges::min(trials, {},
                          [](const Trial& each) { return std::pair(each.excess, each.rate_per_s); })
      .rate_per_s;
}

/// The machine is in question while no trial meets the target, not even against the no-op server.
bool needs_baseline(std::span<const Trial> trials, const SearchOptions& options) {
  return std::ranges::none_of(trials, [&options](const Trial& each) {
    return (each.passed() && each.pass() > 0) ||
           (each.baseline().p99_ns && each.baseline().beyond(options.target).empty());
  });
}

}  // namespace

double lowest_rate(const SearchOptions& options) {
  return std::min(analysis::rounded_rate(kOperationsMin / options.short_s), options.highest_per_s);
}

bool is_hopeless(std::span<const SweepRow> rows, const SearchOptions& options) {
  return !rows.empty() &&
         (rows.front().achieved_per_s.value_or(0) <= 0 ||
          (rows.size() > kUndecidedMax &&
           std::ranges::count(rows.last(kUndecidedMax), to_string(Purpose::kLimited),
                              &SweepRow::trial) == 0 &&
           analysis::decided_trials(rows.last(kUndecidedMax), options.target).empty() &&
           // Closed loops follow each other and are few, so a short disturbance must not end the
           // search.
           std::ranges::none_of(rows.last(kUndecidedMax),
                                [](const SweepRow& row) { return !row.offered_per_s; })));
}

std::optional<TrialRequest> placing_trial(std::span<const SweepRow> rows,
                                          const SearchOptions& options) {
  if (rows.empty()) {
    return TrialRequest{.purpose = Purpose::kStart, .measure_s = options.short_s};
  }
  const std::vector<Trial> trials = analysis::decided_trials(rows, options.target);
  const bool climbs = options.first_per_s > 0;
  if (trials.empty()) {
    return request(Purpose::kBracket,
                   climbs ? options.first_per_s : rows.front().achieved_per_s.value_or(0), options);
  }
  const double most = most_achieved(trials);
  const auto [lowest, highest] = std::ranges::minmax_element(trials, {}, &Trial::rate_per_s);
  // A stall at the end of a trial looks like saturation, until a higher rate is achieved.
  const bool saturated = std::ranges::any_of(
      trials, [most](const Trial& each) { return each.saturated() && each.rate_per_s >= most; });
  if (!saturated && (!climbs || highest->passed()) && highest->rate_per_s < options.highest_per_s) {
    return request(Purpose::kBracket, highest->rate_per_s * kStepUp, options);
  }
  if (std::ranges::any_of(trials, &Trial::passed) || lowest->rate_per_s <= lowest_rate(options)) {
    return std::nullopt;
  }
  // Without passes the edge is only a guess, which is worth two long steps.
  const double step = options.has_passes ? kStepDown : kStepDown * kStepDown;
  const double rate = std::min(lowest->rate_per_s, most) * step;
  if (!options.has_passes && rate < kGuessShareMin * std::min(trials.front().rate_per_s, most)) {
    return std::nullopt;
  }
  return request(Purpose::kBracket, rate, options);
}

std::optional<TrialRequest> peak_trial(std::uint64_t round, std::span<const SweepRow> rows,
                                       const SearchOptions& options) {
  const std::vector<Trial> trials = analysis::decided_trials(rows, options.target);
  if (trials.empty() || meets_ceiling(trials, options)) {
    return std::nullopt;
  }
  return TrialRequest{.purpose = Purpose::kPeak,
                      .measure_s = std::max(options.short_s, kPeakMinS),
                      .round = round,
                      .clients = choose_clients(rows, options).best};
}

std::optional<TrialRequest> clients_trial(std::span<const SweepRow> rows,
                                          const SearchOptions& options) {
  const auto next =
      peak_trial(1, rows, options) ? choose_clients(rows, options).to_try : std::nullopt;
  if (!next) {
    return std::nullopt;
  }
  const auto earlier = std::ranges::count(rows, to_string(Purpose::kClients), &SweepRow::trial);
  return TrialRequest{.purpose = Purpose::kClients,
                      .measure_s = options.short_s,
                      .round = static_cast<std::uint64_t>(earlier) + 1,
                      .clients = *next};
}

std::vector<TrialRequest> pass_trials(std::uint64_t number, std::span<const SweepRow> rows,
                                      const analysis::Capacity& capacity,
                                      const SearchOptions& options) {
  const std::vector<Trial> trials = analysis::decided_trials(rows, options.target);
  std::vector<double> rates;
  for (const auto& [rate, count] : ladder_rates(trials, capacity, options)) {
    rates.push_back(rate);
  }
  const auto position = [&rates](double rate) {
    return std::ranges::upper_bound(rates, rate) - rates.begin();
  };
  const std::ptrdiff_t end =
      std::min(std::max(position(centre_of(trials, capacity)), kRungsEachSide) + kRungsEachSide,
               std::ssize(rates));
  const std::ptrdiff_t begin = end - 2 * kRungsEachSide;
  if (meets_ceiling(trials, options) && std::ranges::all_of(trials, &Trial::passed)) {
    return {{.purpose = Purpose::kLadder,
             .rate_per_s = options.highest_per_s,
             .measure_s = options.short_s,
             .pass = number}};
  }
  // What a thaw leaves behind meets the highest rung, which matters least.
  std::vector<TrialRequest> pass;
  for (std::ptrdiff_t i = end - 1; i >= std::max<std::ptrdiff_t>(begin, 0); --i) {
    pass.push_back(request(Purpose::kLadder, rates[static_cast<std::size_t>(i)], options));
  }
  pass.back().with_baseline = number > 1 && needs_baseline(trials, options);
  for (TrialRequest& trial : pass) {
    trial.pass = number;
  }
  return pass;
}

bool is_precise(const analysis::Capacity& capacity, const SearchOptions& options) {
  const auto& range = capacity.within_target;
  return capacity.passes >= kPassesEnough &&
         (range ? range->high_per_s <= range->low_per_s * (1 + options.precision)
                : !capacity.lacks_hold && capacity.failing_per_s <= lowest_rate(options));
}

std::vector<TrialRequest> reference_trials(std::span<const SweepRow> rows,
                                           const SearchOptions& options) {
  const analysis::Capacity capacity = analysis::capacity_of(rows, options.target);
  const auto estimate = [](const auto& range) { return range ? range->estimate_per_s : 0; };
  const double sustained =
      capacity.held ? capacity.held->rate_per_s : estimate(capacity.within_target);
  // A system that hardly meets the target still gets a rate to be compared at.
  const double highest = std::min(estimate(capacity.throughput) / 2, std::max(sustained, 1000.0));
  std::vector<TrialRequest> trials;
  for (const double rate : {100'000.0, 10'000.0, 1000.0, 200.0}) {
    if (rate <= highest && rate >= lowest_rate(options)) {
      trials.push_back(request(Purpose::kReference, rate, options));
    }
  }
  return trials;
}

}  // namespace raftperf::experiment
