// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <map>
#include <string>
#include <vector>

#include "conclude/conclusion.h"
#include "experiment/context.h"
#include "experiment/slices.h"
#include "experiment/sweep_run.h"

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
/// before the next (docs/decisions/README.md has the reason).
class SweepRunner {
 public:
  /// Both are borrowed. A repeat is skipped if it would take its system beyond `time_per_system`.
  SweepRunner(const Context& context, sweep::SweepFolder& folder,
              load::Duration time_per_system = load::Duration::max())
      : context_(context), folder_(folder), time_per_system_(time_per_system) {}

  /// As `SweepSchedule::has_slices`. The first cluster of a repeat then stays up beside the second.
  void use_slices() { has_slices_ = true; }

  /// Those of the runs, by their index, in this order. Blocks.
  SweepOutcome measure(const std::vector<SweepRun>& runs, const std::vector<std::size_t>& to_do);

 private:
  /// With `holds` its nodes stay up, and the run joins `held_`.
  void measure_point(const SweepRun& run, bool holds);
  /// Repeats the held runs in slices if both were measured, and stops their clusters.
  void finish_repeat();
  [[nodiscard]] load::Duration idle_p50(const std::string& system) const;
  void note_failure(const SweepRun& run, const run::SessionError& error);
  std::optional<analysis::SweepRow> keep(const SweepRun& run, const run::SessionResult& result);
  void announce(const std::vector<SweepRun>& runs, const std::vector<std::size_t>& to_do,
                std::size_t position) const;

  const Context& context_;
  sweep::SweepFolder& folder_;
  const load::Duration time_per_system_;
  std::map<std::string, load::Duration> time_used_;  ///< By system.
  sweep::Timetable timetable_;
  std::map<std::string, int> failures_;  ///< By system, in a row.
  SweepOutcome outcome_;
  bool has_slices_ = false;
  std::vector<Unsliced> held_;
};

}  // namespace raftperf::experiment
