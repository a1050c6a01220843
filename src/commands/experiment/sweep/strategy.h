// SPDX-License-Identifier: Apache-2.0
//
// The strategy of `sweep` and `chaos`: each point on a cluster of its own, which is stopped before
// the next (docs/ARCHITECTURE.md has the reason).
#pragma once

#include <map>
#include <span>
#include <string>
#include <vector>

#include "experiment/series/series.h"
#include "experiment/sweep/sweep_run.h"

namespace raftperf::experiment {

/// What a session of a sweep came to.
struct SweepOutcome {
  std::size_t measured = 0;  ///< With a row, INVALID ones included.
  std::size_t added = 0;  ///< Runs beyond the schedule that it began; they count like the others.
  std::size_t invalid = 0;
  std::size_t beyond_client = 0;  ///< Points at which their curve had ended. Not among the above.
  std::size_t failed = 0;         ///< Their cluster did not come up, or was given up.
  bool interrupted = false;       ///< By a signal.
  std::string cannot_go_on;       ///< Why it ended early; empty if it did not.
  /// By system: why its last run could not be done.
  std::map<std::string, std::string> problems;
  conclude::Statements statements;  ///< What the session adds to the findings of its rows.
};

class SweepStrategy {
 public:
  /// Both are borrowed.
  SweepStrategy(const Series& series, const SweepSchedule& schedule)
      : series_(series), schedule_(schedule) {}

  /// Those of the schedule's runs, by their index, in this order.
  Strategy measure(std::vector<std::size_t> to_do, Need need);

  /// REQUIRES: the series has ended.
  [[nodiscard]] SweepOutcome outcome() const;

  // For a strategy that arranges the runs in another way.
  [[nodiscard]] bool can_go_on() const;
  /// Tells the listener of the run at this position.
  void announce(std::span<const std::size_t> to_do, std::size_t position) const;
  /// For a cluster that serves so many `runs`.
  [[nodiscard]] RunRequest request_of(const SweepRun& run, std::size_t runs) const;
  void take(const SweepRun& run, const RunReport& report);

 private:
  [[nodiscard]] load::Duration idle_p50(const std::string& system) const;
  void take_row(const SweepRun& run, const RunReport& report);
  void end_curves(SweepOutcome& outcome) const;

  const Series& series_;
  const SweepSchedule& schedule_;
  std::map<std::string, load::Duration> time_used_;  ///< By system.
  sweep::Timetable timetable_;
  SweepOutcome outcome_;
  std::vector<sweep::PlannedPoint> invalid_;
  bool keeps_failing_ = false;
};

/// Blocks. A repeat is skipped if it would take its system beyond the schedule's time.
SweepOutcome run_sweep(const SweepSchedule& schedule, const std::vector<std::size_t>& to_do,
                       const Context& context, sweep::SweepFolder& folder);

}  // namespace raftperf::experiment
