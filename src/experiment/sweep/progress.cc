// SPDX-License-Identifier: Apache-2.0
#include "experiment/sweep/progress.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "analysis/turn_check.h"
#include "config/options.h"
#include "record/sweep_row.h"

namespace raftperf::sweep {
namespace {

/// Where a run's files and nodes are moves no number.
bool may_differ(const std::string& option) {
  const record::OptionSpec* spec = record::find_option(option);
  return spec != nullptr && spec->role == record::OptionSpec::Role::kPlace;
}

/// "warmup was 2s and is 10s in the plan"; empty if the same would be measured.
std::string difference(const record::RunRecord& record, const PlannedPoint& planned) {
  if (record.measurement_version != record::kMeasurementVersion) {
    return fmt::format("measured by version {} of the measurement, this program has {}",
                       record.measurement_version, record::kMeasurementVersion);
  }
  for (const record::OptionRecord& now : planned.options) {
    // A stored recovery time holds only for the target that it was measured against.
    if (may_differ(now.name) && (now.name != "p99" || record.faults.empty())) {
      continue;
    }
    for (const record::OptionRecord& then : record.options) {
      // A run lowers the default to fit a server's connection limit, or a client's cores.
      const bool was_fitted = (now.name == "max_inflight" || now.name == "workers") &&
                              then.source == "system" &&
                              (now.source == "default" || now.source == "system");
      if (then.name == now.name && then.value != now.value && !was_fitted) {
        return fmt::format("{} was '{}' and is '{}' in the plan", now.name, then.value, now.value);
      }
    }
  }
  return {};
}

using Points = std::vector<PlannedPoint>;
using PointsByName = std::map<std::string, Points::const_iterator>;

/// The point of a row. One repeat more of a planned point is none of the plan's, but
/// belongs to it: the check of drift is another one when the plan has grown.
Points::const_iterator point_of(const analysis::SweepRow& row, const Points& points,
                                const PointsByName& by_name) {
  const auto exact = by_name.find(row.folder);
  return exact != by_name.end() ? exact->second
                                : std::ranges::find_if(points, [&](const PlannedPoint& each) {
                                    return row.folder.starts_with(each.point.conditions + "-r");
                                  });
}

bool has_system(const Points& points, const std::string& system) {
  return std::ranges::any_of(points,
                             [&](const PlannedPoint& each) { return each.point.system == system; });
}

}  // namespace

Result<Progress> find_progress(const std::vector<PlannedPoint>& points,
                               const std::vector<analysis::SweepRow>& rows,
                               const RecordReader& read_record) {
  Progress progress;
  std::vector<bool> done(points.size());
  PointsByName by_name;
  for (auto point = points.begin(); point != points.end(); ++point) {
    by_name.emplace(point->point.name(), point);
  }
  for (const analysis::SweepRow& row : rows) {
    if (!has_system(points, row.system) || row.trial == analysis::kSlicesTrial ||
        row.trial == analysis::kInspectionTrial || is_plain(row)) {
      progress.done.push_back(row);
      continue;
    }
    const auto point = point_of(row, points, by_name);
    if (point == points.end()) {
      return Error{fmt::format("{} was measured, and the plan has no such point", row.folder)};
    }
    const auto record =
        row.rig == RigStatus::kInvalid && !row.is_alarming() ? Error{} : read_record(row.folder);
    if (!record && !row.is_alarming()) {
      continue;
    }
    if (const std::string what = record ? difference(*record, *point) : ""; !what.empty()) {
      return Error{fmt::format("{}: {}", row.folder, what)};
    }
    if (point->point.name() == row.folder) {
      done[static_cast<std::size_t>(point - points.begin())] = true;
    }
    progress.done.push_back(row);
  }
  for (std::size_t i = 0; i < points.size(); ++i) {
    if (!done[i]) {
      progress.to_do.push_back(i);
    }
  }
  return progress;
}

}  // namespace raftperf::sweep
