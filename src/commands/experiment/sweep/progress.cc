// SPDX-License-Identifier: Apache-2.0
#include "experiment/sweep/progress.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>

#include "analysis/client_limit.h"
#include "analysis/slice_check.h"
#include "record/options.h"
#include "record/sweep_row.h"

namespace raftperf::sweep {
namespace {

/// Those that are no part of a set-up, and must still be the same in all runs of a point.
bool is_method(const std::string& option, const record::RunRecord& record) {
  const record::OptionSpec* spec = record::find_option(option);
  // A stored recovery time holds only for the target that it was measured against.
  return option == "nodes" || (option == "p99" && !record.faults.empty()) ||
         (spec != nullptr && spec->role != record::OptionSpec::Role::kPlace &&
          spec->role != record::OptionSpec::Role::kSeries);
}

std::map<std::string, std::string> values_of(const std::vector<record::OptionRecord>& options,
                                             const record::RunRecord& record) {
  std::map<std::string, std::string> values = analysis::options_in_force(options);
  for (const record::OptionRecord& option : options) {
    if (is_method(option.name, record)) {
      values[option.name] = option.value;
    }
  }
  return values;
}

/// "warmup was '2s' and is '10s' in the plan"; empty if the same would be measured.
std::string difference(const record::RunRecord& record, const PlannedPoint& planned,
                       const std::vector<record::OptionRecord>& options) {
  if (record.measurement_version != record::kMeasurementVersion) {
    return fmt::format("measured by version {} of the measurement, this program has {}",
                       record.measurement_version, record::kMeasurementVersion);
  }
  std::vector<analysis::Difference> found;
  const auto then = values_of(record.options, record);
  for (const auto& [name, now] : values_of(options, record)) {
    if (const auto earlier = then.find(name); earlier != then.end() && earlier->second != now) {
      found.push_back({name, earlier->second, now});
    }
  }
  std::ranges::move(differences(analysis::conditions_of(record), planned.conditions),
                    std::back_inserter(found));
  if (!planned.fleet_nodes.empty() && !record.cluster.nodes.empty() &&
      planned.fleet_nodes != record.cluster.nodes) {
    found.push_back({"the fleet", fmt::format("{}", fmt::join(record.cluster.nodes, " ")),
                     fmt::format("{}", fmt::join(planned.fleet_nodes, " "))});
  }
  return found.empty() ? ""
                       : fmt::format("{} was '{}' and is '{}' in the plan", found.front().what,
                                     found.front().a, found.front().b);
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

bool is_beyond_client(const PlannedPoint& planned,
                      const std::map<analysis::Conditions, double>& limits) {
  return planned.point.stops_at_client_limit &&
         std::ranges::any_of(limits, [&planned](const auto& limit) {
           return planned.rate_per_s >= limit.second &&
                  limit.first.variant == planned.conditions.variant &&
                  differences(limit.first, planned.conditions).empty();
         });
}

Result<Progress> find_progress(const std::vector<PlannedPoint>& points,
                               const OptionsOfPoint& options_of,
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
        row.trial == analysis::kInspectionTrial || is_continuous_run(row)) {
      progress.done.push_back(row);
      continue;
    }
    const auto point = point_of(row, points, by_name);
    if (point == points.end()) {
      return Error::conflict("{} was measured, and the plan has no such point", row.folder);
    }
    const auto record =
        row.rig == RigStatus::kInvalid && !row.is_alarming() ? Error{} : read_record(row.folder);
    if (!record && !row.is_alarming()) {
      continue;
    }
    const auto index = static_cast<std::size_t>(point - points.begin());
    if (const std::string what = record ? difference(*record, *point, options_of(index)) : "";
        !what.empty()) {
      return Error::conflict("{}: {}", row.folder, what);
    }
    // A plan with more repeats has a point with the name of the earlier check of drift.
    if (point->point.name() == row.folder &&
        (point->point.checks_drift || !row.is_only_for_drift())) {
      done[index] = true;
    }
    progress.done.push_back(row);
  }
  const auto limits = analysis::client_limits_of(rows);
  for (std::size_t i = 0; i < points.size(); ++i) {
    if (!done[i] && !is_beyond_client(points[i], limits)) {
      progress.to_do.push_back(i);
    }
  }
  return progress;
}

}  // namespace raftperf::sweep
