// SPDX-License-Identifier: Apache-2.0
//
// The search behind `bench` and `search`: which trial to run next, given those so far. It does no
// I/O and reads no clock. docs/COMPARING.md has the method.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "analysis/capacity.h"

namespace raftperf::experiment {

struct SearchOptions {
  analysis::Target target;
  double short_s = 1;             ///< The window of a closed loop, and the unit of the longer runs.
  double precision = 0.1;         ///< The relative width of an interval that needs no further run.
  double highest_per_s = 1e7;     ///< No trial offers more.
  bool finds_limit = true;        ///< False: the throughput is the result.
  bool has_fixed_length = false;  ///< The load has events at set times, so every run is `short_s`.
  /// Where a trial costs more the higher its rate, the search climbs from this rate only until one
  /// fails. 0: it begins with an overload.
  double first_per_s = 0;
  std::uint64_t clients_min = 1;  ///< No peak has fewer clients.
  /// A peak may have this many clients, or as many as a trial's in-flight limit if that is more.
  std::uint64_t clients_allowed = 0;
  std::optional<std::uint64_t> clients_admitted{};  ///< The servers would reply busy to any more.
};

struct TrialRequest {
  analysis::Purpose purpose = analysis::Purpose::kStart;
  double rate_per_s = 0;  ///< 0 for the closed loop.
  double measure_s = 0;
  bool with_baseline = false;  ///< Offer the same load to the no-op server first.
  std::uint64_t pass = 0;
  std::uint64_t round = 0;    ///< Counts the trials of a purpose that has no passes, from 1.
  std::uint64_t clients = 0;  ///< The clients of a closed loop; 0: as the options say.
  double lead_in_s = 0;       ///< The trial's least warm-up, where the usual one is too short.
};

/// The lowest rate at which a short trial has enough operations to be judged.
double lowest_rate(const SearchOptions& options);

/// The window of a closed loop that measures the throughput.
double peak_s(const SearchOptions& options);

// `rows` are the results of all earlier requests, in order, each with its purpose in `trial`.

/// Whether further trials cannot give a result.
bool is_hopeless(std::span<const analysis::SweepRow> rows, const SearchOptions& options);

/// The next trial on the way up to saturation; none once that is reached.
std::optional<TrialRequest> saturating_trial(std::span<const analysis::SweepRow> rows,
                                             const SearchOptions& options);

/// The next trial that chooses the clients of the peaks; none once they are chosen.
/// REQUIRES: `saturating_trial` has no more.
std::optional<TrialRequest> clients_trial(std::span<const analysis::SweepRow> rows,
                                          const SearchOptions& options);

/// The closed loop of one round, for the maximum throughput. None if the system keeps up with the
/// highest rate. REQUIRES: `saturating_trial` has no more.
std::optional<TrialRequest> peak_trial(std::uint64_t round,
                                       std::span<const analysis::SweepRow> rows,
                                       const SearchOptions& options);

/// Trials at the round rates that the searched system sustains with ease, highest first.
std::vector<TrialRequest> reference_trials(std::span<const analysis::SweepRow> rows,
                                           const SearchOptions& options);

}  // namespace raftperf::experiment
