// SPDX-License-Identifier: Apache-2.0
//
// The runs of a sweep, a search or a comparison: planned, and measured one after the other.
#pragma once

#include <chrono>
#include <map>
#include <string>
#include <vector>

#include "cli/live_numbers.h"
#include "cli/measure.h"
#include "engine/worker_thread.h"

namespace raftperf::cli {

/// One point of a sweep, resolved: nothing about it is left to be refused later.
struct SweepRun {
  sweep::PlannedPoint planned;
  Plan session;

  /// Warm-up and window.
  [[nodiscard]] load::Duration length() const {
    return session.plan.schedule.warmup + session.plan.schedule.measure;
  }
};

/// The first durability class that all of these systems offer; empty: they have none in common.
std::string common_durability(const std::vector<std::string>& systems, const Place& place);

/// One run that `raftperf run SYSTEM WORDS...` would do, as a point of a sweep. `conditions` follow
/// the system in its name.
Result<SweepRun> plan_point(const std::string& system, const std::string& conditions,
                            std::uint64_t repeat, const std::vector<std::string>& words,
                            const Place& place);

/// Reads a plan and resolves every point of it, in order. A flag wins over the plan, the
/// plan over the environment: a variable may be meant for other runs. `systems` are those
/// of the plan to measure now; none: all. The error is one line with the place in the
/// file; nothing has been started.
Result<std::vector<SweepRun>> plan_sweep(const std::string& file,
                                         const std::vector<std::string>& systems,
                                         const Options& flags, const Place& place);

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

/// A folder without runs, where `out_of` says. An error names --out.
Result<sweep::SweepFolder> new_folder(const Options& options, const std::string& what);

/// Adds a run's row to the table, with its `trial` column. An error means that no result can be
/// stored there.
Result<analysis::SweepRow> store_row(const sweep::Point& point, const run::SessionResult& result,
                                     sweep::SweepFolder& folder, std::string_view trial = "");

/// Measures points one after the other, each with servers of its own, which are stopped
/// before the next (docs/decisions/0012-anew-for-each-point.md).
class SweepRunner {
 public:
  /// Everything is borrowed.
  SweepRunner(const Place& place, sweep::SweepFolder& folder, run::Signals& signals,
              ProgressLine& progress, Output output);

  /// Those of the runs, by their index, in this order. Blocks.
  SweepOutcome measure(const std::vector<SweepRun>& runs, const std::vector<std::size_t>& to_do);

 private:
  void measure_point(const SweepRun& run);
  [[nodiscard]] load::Duration idle_p50(const std::string& system) const;
  void note_failure(const SweepRun& run, const run::SessionError& error);
  void keep(const SweepRun& run, const run::SessionResult& result);
  void announce(const std::vector<SweepRun>& runs, const std::vector<std::size_t>& to_do,
                std::size_t position) const;

  sweep::SweepFolder& folder_;
  run::Signals& signals_;
  ProgressLine& progress_;
  Measurer measurer_;
  std::FILE* stream_;
  sweep::Timetable timetable_;
  std::map<std::string, int> failures_;  ///< By system, in a row.
  SweepOutcome outcome_;
};

/// How long these points will take.
sweep::Timetable::Duration expected_time(const std::vector<SweepRun>& runs,
                                         const std::vector<std::size_t>& to_do,
                                         const sweep::Timetable& timetable);

}  // namespace raftperf::cli
