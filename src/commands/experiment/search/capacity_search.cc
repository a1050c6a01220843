// SPDX-License-Identifier: Apache-2.0
#include "experiment/search/capacity_search.h"

#include <algorithm>

#include "base/collections.h"
#include "experiment/search/client_choice.h"

namespace raftperf::experiment {
namespace {

using analysis::Purpose;
using analysis::SweepRow;
using analysis::Trial;

constexpr double kOperationsMin = 150;  // A run needs 100; Poisson arrivals vary.
constexpr double kStepUp = 1.6;
// One snapshot more or less would decide the throughput of a shorter peak.
constexpr double kPeakMinS = 1;
constexpr std::size_t kUndecidedMax = 3;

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

}  // namespace

double lowest_rate(const SearchOptions& options) {
  return std::min(analysis::rounded_rate(kOperationsMin / options.short_s), options.highest_per_s);
}

double peak_s(const SearchOptions& options) { return std::max(options.short_s, kPeakMinS); }

bool is_hopeless(std::span<const SweepRow> rows, const SearchOptions& options) {
  return !rows.empty() &&
         (rows.front().achieved_per_s.value_or(0) <= 0 ||
          (rows.size() > kUndecidedMax &&
           !contains(rows.last(kUndecidedMax), to_string(Purpose::kLimited), &SweepRow::trial) &&
           analysis::decided_trials(rows.last(kUndecidedMax), options.target).empty() &&
           // Closed loops follow each other and are few, so a short disturbance must not end the
           // search.
           std::ranges::none_of(rows.last(kUndecidedMax),
                                [](const SweepRow& row) { return !row.offered_per_s; })));
}

std::optional<TrialRequest> saturating_trial(std::span<const SweepRow> rows,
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
  const auto highest = std::ranges::max_element(trials, {}, &Trial::rate_per_s);
  // A stall at the end of a trial looks like saturation, until a higher rate is achieved.
  const bool saturated = std::ranges::any_of(
      trials, [most](const Trial& each) { return each.saturated() && each.rate_per_s >= most; });
  if (!saturated && (!climbs || highest->passed()) && highest->rate_per_s < options.highest_per_s) {
    return request(Purpose::kBracket, highest->rate_per_s * kStepUp, options);
  }
  return std::nullopt;
}

std::optional<TrialRequest> peak_trial(std::uint64_t round, std::span<const SweepRow> rows,
                                       const SearchOptions& options) {
  const std::vector<Trial> trials = analysis::decided_trials(rows, options.target);
  if (trials.empty() || meets_ceiling(trials, options)) {
    return std::nullopt;
  }
  return TrialRequest{.purpose = Purpose::kPeak,
                      .measure_s = peak_s(options),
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
