// SPDX-License-Identifier: Apache-2.0
#include "experiment/search/client_choice.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <vector>

#include "analysis/in_flight_demand.h"

namespace raftperf::experiment {
namespace {

using analysis::SweepRow;

constexpr double kUsualClients = 1000;
constexpr double kClientStep = 4;
// Another number of clients must be ahead by this factor in each of the pairs, so that one
// disturbed trial cannot change the number.
constexpr double kClientGainMin = 1.15;
constexpr std::size_t kClientPairs = 3;
// A longer queue would come close to the timeout.
constexpr double kClientQueueMaxS = 1;

/// The throughputs of the trials so far, by their clients.
using TriedClients = std::map<std::uint64_t, std::vector<double>>;

double highest_throughput(std::span<const SweepRow> rows) {
  return std::ranges::max_element(rows, {}, &SweepRow::achieved_per_s)->achieved_per_s.value_or(0);
}

ClientChoice challenge(std::uint64_t holder, std::uint64_t challenger, TriedClients& tried) {
  for (std::size_t pair = 0; pair < kClientPairs; ++pair) {
    // The order alternates, because a cluster that is still warming up favours the later trial.
    const bool is_reversed = pair % 2 == 1;
    for (const auto clients :
         {is_reversed ? challenger : holder, is_reversed ? holder : challenger}) {
      if (tried[clients].size() <= pair) {
        return {.best = holder, .to_try = clients};
      }
    }
    if (tried[challenger][pair] <= kClientGainMin * tried[holder][pair]) {
      return {.best = holder};
    }
  }
  return {.best = challenger};
}

}  // namespace

ClientChoice choose_clients(std::span<const SweepRow> rows, const SearchOptions& options) {
  const auto is_tried = [](const SweepRow& row) {
    return row.trial == to_string(analysis::Purpose::kClients);
  };
  const std::span placing(rows.begin(), std::ranges::find_if(rows, [&](const SweepRow& row) {
                            return is_tried(row) || is_closed_peak(row);
                          }));
  const double most = highest_throughput(placing);
  const double needed = analysis::InFlightDemand(placing, options.target).least_clients(most);
  const auto in_flight =
      std::ranges::max_element(placing, {}, &SweepRow::max_inflight)->max_inflight;
  const double limit = static_cast<double>(
      std::min(std::max(in_flight.value_or(UINT64_MAX), options.clients_allowed),
               options.clients_admitted.value_or(UINT64_MAX)));
  const double highest = std::min(limit, std::max(kClientQueueMaxS * most, 2 * needed));
  const auto allowed = [&](double clients) {
    return std::max(options.clients_min,
                    static_cast<std::uint64_t>(std::ceil(std::min(clients, highest))));
  };
  TriedClients tried;
  for (const SweepRow& row : rows) {
    if (is_tried(row)) {
      tried[row.outstanding.value_or(0)].push_back(row.achieved_per_s.value_or(0));
    }
  }
  double first = kUsualClients;
  while (first < needed) {  // A distant system needs more merely to fill its round trip.
    first *= kClientStep;
  }
  ClientChoice choice{.best = allowed(first)};
  for (const double step : {kClientStep, 1 / kClientStep}) {
    for (std::uint64_t holder = 0; !choice.to_try && holder != choice.best;) {
      holder = choice.best;
      if (const std::uint64_t challenger = allowed(static_cast<double>(holder) * step);
          challenger != holder) {
        choice = challenge(holder, challenger, tried);
      }
    }
  }
  // A cold or disturbed start must not keep a system below the number that all others get.
  if (const double usual = std::min(first, limit);
      choice.best == allowed(first) && usual <= kClientQueueMaxS * highest_throughput(rows)) {
    choice.best = std::max(choice.best, static_cast<std::uint64_t>(usual));
  }
  return choice;
}

}  // namespace raftperf::experiment
