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
  std::size_t measured = 0;  ///< Runs with a row, INVALID ones included.
  std::size_t added = 0;  ///< Runs beyond the schedule that it began; they count like the others.
  std::size_t invalid = 0;
  std::size_t beyond_end = 0;  ///< Points at which their curve had ended. Not among the above.
  std::size_t failed = 0;      ///< Runs whose cluster did not come up, or was given up.
  bool interrupted = false;    ///< A signal ended the session.
  std::string cannot_go_on;    ///< Why it ended early; empty if it did not.
  /// Why a system's last run could not be done, by its name.
  std::map<std::string, std::string> problems;
  conclude::Statements statements;  ///< What the session adds to the findings of its rows.
};

class SweepStrategy {
 public:
  /// Both are borrowed.
  SweepStrategy(const Series& series, const SweepSchedule& schedule)
      : series_(series), schedule_(schedule) {}

  /// Measures the schedule's runs with these indices, in this order.
  Strategy measure(std::vector<std::size_t> to_do, Need need);

  /// REQUIRES: the series has ended.
  [[nodiscard]] SweepOutcome outcome() const;

  // The following methods serve a strategy that arranges the runs in another way.
  [[nodiscard]] bool can_go_on() const;
  /// Tells the listener of the run at this position.
  void announce(std::span<const std::size_t> to_do, std::size_t position) const;
  /// The request for `run`, on a cluster that serves so many `runs`.
  [[nodiscard]] RunRequest request_of(const SweepRun& run, std::size_t runs) const;
  void take(const SweepRun& run, const RunReport& report);

 private:
  [[nodiscard]] load::Duration idle_p50(const std::string& system) const;
  [[nodiscard]] bool is_beyond_end(const SweepRun& run) const;
  void take_row(const SweepRun& run, const RunReport& report);
  void end_curves(SweepOutcome& outcome) const;

  const Series& series_;
  const SweepSchedule& schedule_;
  std::map<std::string, load::Duration> time_used_;  ///< The time that each system has used.
  sweep::Timetable timetable_;
  SweepOutcome outcome_;
  std::vector<sweep::PlannedPoint> invalid_;
  std::map<std::string, std::uint32_t> unfit_;  ///< The number of groups that did not fit a system.
  bool keeps_failing_ = false;
};

/// Blocks. A repeat is skipped if it would take its system beyond the schedule's time.
SweepOutcome run_sweep(const SweepSchedule& schedule, const std::vector<std::size_t>& to_do,
                       const Context& context, sweep::SweepFolder& folder);

}  // namespace raftperf::experiment
