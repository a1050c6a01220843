// SPDX-License-Identifier: Apache-2.0
//
// The options of a capacity search, and the run that each of its trials becomes.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "experiment/search/capacity_search.h"
#include "experiment/sweep/sweep_run.h"
#include "experiment/systems.h"
#include "measure/room.h"

namespace raftperf::experiment {

/// The default of `--measure` for this much time.
load::Duration default_window(load::Duration within);

/// What a search looks for, and how long it may take.
struct SearchGoal {
  analysis::Target target;
  load::Duration within{0};
  double precision = 0;     ///< See `SearchOptions::precision`.
  bool finds_limit = true;  ///< See `SearchOptions::finds_limit`.
};

enum class ClusterState : std::uint8_t { kCold, kWarm };

struct SearchPlan {
  std::string system;    ///< The system's name in records.
  std::string argument;  ///< The system's name or the path of its definition, as given.
  Options options;
  SearchOptions search;
  load::Duration within{0};  ///< No trial begins that is expected to end later.
  /// `bench` names the closed loop's directory without the number of clients, and gives a JVM's
  /// warm-up time on top of `within`.
  bool is_bench = false;
  /// The system's cluster can stay up while others are measured.
  bool stays = false;
  /// The cluster can also be frozen meanwhile, unless raftperf did not start it, and go on as it
  /// was.
  bool is_interleaved = false;
  bool is_sliced = false;  ///< Whether `run::can_be_sliced` holds for its closed loops.

  /// `earlier` are the system's rows so far. The error is a usage mistake.
  [[nodiscard]] Result<SweepRun> run_of(const TrialRequest& trial, ClusterState state,
                                        std::span<const analysis::SweepRow> earlier,
                                        const Place& place) const;

  /// The `raftperf run` that makes a long run like this one on a cluster of its own, without
  /// `--rate` and without secrets.
  [[nodiscard]] std::string command_of(const run::Plan& session) const;

  /// Whether the in-flight limit held `run` back, and a repeat would get a higher one. `rows` end
  /// with that of `run`.
  [[nodiscard]] bool can_lift_limit(const TrialRequest& trial, const SweepRun& run,
                                    std::vector<analysis::SweepRow> rows, const Place& place) const;
};

/// Where the preload grows with the rate, lowers the highest rate until it fits. Returns what the
/// user should be told, or nothing.
std::string fit_into(run::FreeBytes free, SearchPlan& plan, const Place& place);

/// Prepares a plan for a comparison with others. The error is a usage mistake.
Result<void> plan_slices(SearchPlan& plan, const Place& place);

/// Refuses options that a trial would not take, and a budget that is too small. Starts nothing.
/// REQUIRES: resolved options.
Result<SearchPlan> plan_search(const std::string& system, const Options& options,
                               const SearchGoal& goal, const Place& place);

}  // namespace raftperf::experiment
