// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <vector>

#include "experiment/series/order.h"
#include "experiment/sweep/progress.h"
#include "experiment/sweep/timetable.h"

namespace raftperf::experiment {

/// One point of a sweep, resolved: nothing about it is left to be refused later.
struct SweepRun {
  sweep::PlannedPoint planned;
  run::Plan session;

  /// Warm-up and window.
  [[nodiscard]] load::Duration length() const {
    return session.load.schedule.warmup + session.load.schedule.measure;
  }
  [[nodiscard]] RunRequest request() const {
    const sweep::Point& point = planned.point;
    return {.plan = session,
            .name = point.name(),
            .repeat = point.repeat,
            .direction = point.direction,
            .checks_drift = point.checks_drift};
  }
};

/// A fault or a check that a system or this machine does not support.
struct Omission {
  std::string system;
  std::string what;  ///< A fault schedule, or "linearizability check".
  std::string reason;
};

/// Each repeat is two consecutive runs, one of each build. Where their clusters can coexist, these
/// stay up for all repeats.
struct BuildPairs {
  std::string baseline;            ///< The baseline's name, as `analysis::ab_side` gives it.
  std::string candidate;           ///< The candidate's name, as `analysis::ab_side` gives it.
  load::Duration load_min{0};      ///< Each cluster is measured for at least this long.
  std::optional<double> margin{};  ///< The margin of a gate.

  /// Lengthens the window of `plan`, so that the `runs` on its cluster add up to `load_min`.
  void lengthen(run::Plan& plan, std::size_t runs) const {
    load::Duration& measure = plan.load.schedule.measure;
    measure = std::max<load::Duration>(measure, std::chrono::ceil<std::chrono::seconds>(
                                                    load_min / static_cast<std::int64_t>(runs)));
  }
};

/// All that a sweep measures, in order.
struct SweepSchedule {
  std::vector<SweepRun> runs;
  std::vector<Omission> left_out{};
  load::Duration time_per_system = load::Duration::max();
  bool checks_drift = true;  ///< False where a first point that comes last is a mere repeat.
  std::optional<BuildPairs> pairs{};
  /// If set, `runs` are only those without a fault, and this plans all from their rows.
  std::function<Result<SweepSchedule>(const std::vector<analysis::SweepRow>&)> sequel{};
};

SweepRun at_point(const sweep::Point& point, run::Plan session);

/// How long these points will take.
sweep::Timetable::Duration expected_time(const std::vector<SweepRun>& runs,
                                         const std::vector<std::size_t>& to_do,
                                         const sweep::Timetable& timetable);

}  // namespace raftperf::experiment
