// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <map>
#include <string>
#include <vector>

#include "conclude/conclusion.h"
#include "experiment/series/context.h"
#include "experiment/sweep/sweep_run.h"

namespace raftperf::experiment {

/// What a session of a sweep came to.
struct SweepOutcome {
  std::size_t measured = 0;  ///< With a row, INVALID ones included.
  std::size_t invalid = 0;
  std::size_t failed = 0;    ///< Their cluster did not come up, or was given up.
  bool interrupted = false;  ///< By a signal.
  std::string cannot_go_on;  ///< Why it ended early; empty if it did not.
  /// By system: why its last run could not be done.
  std::map<std::string, std::string> problems;
};

/// What the session adds to the findings of its rows.
conclude::Statements statements_of(const SweepOutcome& outcome);

/// Measures points one after the other, each with servers of its own, which are stopped
/// before the next (docs/ARCHITECTURE.md has the reason).
class SweepRunner {
 public:
  /// Both are borrowed. A repeat is skipped if it would take its system beyond `time_per_system`.
  SweepRunner(const Context& context, sweep::SweepFolder& folder,
              load::Duration time_per_system = load::Duration::max())
      : context_(context), folder_(folder), time_per_system_(time_per_system) {}

  /// The runs are those of two builds, whose clusters then stay up where they can.
  void compare(const BuildPairs& pairs) { pairs_ = pairs; }

  /// Those of the runs, by their index, in this order. Blocks.
  SweepOutcome measure(const std::vector<SweepRun>& runs, const std::vector<std::size_t>& wanted);

 private:
  /// The plan of a run on a cluster that serves `runs` of them. None if it cannot be stored.
  std::optional<run::Plan> session_of(const SweepRun& run, std::size_t runs);
  void measure_point(const SweepRun& run);
  /// Measures whole repeats on clusters that stay up. Returns the runs that need a cluster each.
  std::vector<std::size_t> measure_pairs(const std::vector<SweepRun>& runs,
                                         const std::vector<std::size_t>& to_do);
  /// Returns those of `repeat` whose cluster did not start.
  std::vector<std::size_t> measure_repeat(const std::vector<SweepRun>& runs,
                                          std::span<const std::size_t> repeat, std::size_t repeats);
  void take(const SweepRun& run, const run::SessionResult& result, load::Duration took);
  [[nodiscard]] bool can_go_on() const;
  [[nodiscard]] load::Duration idle_p50(const std::string& system) const;
  void note_failure(const SweepRun& run, const run::SessionError& error);
  void keep(const SweepRun& run, const run::SessionResult& result);
  void announce(const std::vector<SweepRun>& runs, const std::vector<std::size_t>& to_do,
                std::size_t position) const;

  const Context& context_;
  sweep::SweepFolder& folder_;
  const load::Duration time_per_system_;
  std::map<std::string, load::Duration> time_used_;  ///< By system.
  sweep::Timetable timetable_;
  std::map<std::string, int> failures_;  ///< By system, in a row.
  SweepOutcome outcome_;
  std::optional<BuildPairs> pairs_;
  std::map<std::size_t, SweepRun> held_;  ///< By cluster that is up, its last run.
  int failed_clusters_ = 0;
};

}  // namespace raftperf::experiment
