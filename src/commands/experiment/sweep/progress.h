// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "base/result.h"
#include "experiment/sweep/folder.h"
#include "experiment/sweep/plan.h"
#include "record/run_record.h"
#include "record/sweep_row.h"

namespace raftperf::sweep {

/// A point with the conditions of its run.
struct PlannedPoint {
  Point point;
  analysis::Conditions conditions{};  ///< As far as they are known before the run.
  double rate_per_s = 0;              ///< 0 in a closed loop.
  /// What a fleet's machines are shows only in a run, so their addresses stand for them.
  std::vector<std::string> fleet_nodes{};
};

/// Whether the point's curve ends at or below it, at one of `analysis::client_limits_of`.
bool is_beyond_client(const PlannedPoint& planned,
                      const std::map<analysis::Conditions, double>& limits);

/// What an interrupted sweep has, held against its plan.
struct Progress {
  std::vector<analysis::SweepRow> done;  ///< Rows that stand.
  std::vector<std::size_t> to_do;        ///< Points without a valid row, in the plan's order.
};

/// Reads the record of the point of that name.
using RecordReader = std::function<Result<record::RunRecord>(const std::string& name)>;

/// The options of the point with that index.
using OptionsOfPoint = std::function<std::vector<record::OptionRecord>(std::size_t point)>;

/// A point is done if its row is there, its measurement was not INVALID, and its record is whole.
/// A point with a safety violation is always done: a repeat could hide the violation.
/// An error if a system's rows are of another sweep: loads that the plan has not, another set-up or
/// another method. Unlike runs in one table would pass for a comparison. Rows of systems that the
/// plan leaves out stand.
Result<Progress> find_progress(const std::vector<PlannedPoint>& points,
                               const OptionsOfPoint& options_of,
                               const std::vector<analysis::SweepRow>& rows,
                               const RecordReader& read_record);

}  // namespace raftperf::sweep
