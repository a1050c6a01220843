// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/result.h"
#include "experiment/sweep/folder.h"
#include "experiment/sweep/plan.h"
#include "record/run_record.h"
#include "record/sweep_row.h"

namespace raftperf::sweep {

/// A point with everything that its run will be told.
struct PlannedPoint {
  Point point;
  std::vector<record::OptionRecord> options;
};

/// What an interrupted sweep has, held against its plan.
struct Progress {
  std::vector<analysis::SweepRow> done;  ///< Rows that stand.
  std::vector<std::size_t> to_do;        ///< Points without a valid row, in the plan's order.
};

/// Reads the record of the point of that name.
using RecordReader = std::function<Result<record::RunRecord>(const std::string& name)>;

/// A point is done if its row is there, its measurement was not INVALID, and its record is whole.
/// A point with a safety violation is always done: a repeat could hide the violation.
/// An error if a system's rows are of another sweep: loads that the plan has not, options
/// that had other values, another version of the measurement. Unlike runs in one table
/// would pass for a comparison. Rows of systems that the plan leaves out stand.
Result<Progress> find_progress(const std::vector<PlannedPoint>& points,
                               const std::vector<analysis::SweepRow>& rows,
                               const RecordReader& read_record);

/// How long points take. Warm-up and window are known; what comes on top (servers, floor,
/// drain, verification) is learnt for each system from the points that are over.
class Timetable {
 public:
  using Duration = std::chrono::nanoseconds;

  /// On top of warm-up and window, until a point has been measured.
  static constexpr Duration kOnTop = std::chrono::seconds{4};

  /// `planned` is warm-up and window of a point that took `took`.
  void finished(const std::string& system, Duration planned, Duration took);

  [[nodiscard]] Duration expected(const std::string& system, Duration planned) const;

 private:
  struct OnTop {
    Duration sum{0};
    int points = 0;
  };
  std::map<std::string, OnTop, std::less<>> on_top_;
};

/// "40 s", "12 min", "3 h 05 min": as exact as a forecast can be.
std::string rough_text(Timetable::Duration duration);

/// The first point of a sweep, measured again at its end.
struct Drift {
  std::string conditions;
  std::int64_t p50_first_ns = 0;
  std::int64_t p50_last_ns = 0;

  /// (last - first) / first.
  [[nodiscard]] double change() const noexcept;
};

/// None if the order does not end where it began, or one of the two has no p50.
std::optional<Drift> find_drift(const std::vector<Point>& points,
                                const std::vector<analysis::SweepRow>& rows);

/// One line for a person: differences between systems smaller than this mean nothing.
std::string to_text(const Drift& drift);

}  // namespace raftperf::sweep
