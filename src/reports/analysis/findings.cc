// SPDX-License-Identifier: Apache-2.0
#include "analysis/findings.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <iterator>
#include <map>
#include <numeric>
#include <set>
#include <span>

#include "analysis/client_limit.h"
#include "analysis/similar_names.h"
#include "base/check.h"
#include "metrics/judgement.h"

namespace raftperf::analysis {
namespace {

/// The rows of one series.
struct SeriesRows {
  Series series;  ///< So far without what its rows say.
  std::vector<const SweepRow*> rows;
};

struct Selection {
  std::vector<SeriesRows> series;  ///< In the order of their first rows.
  std::vector<std::string> notes;
};

struct LeftOut {
  std::size_t rows = 0;
  std::set<std::string> reasons;  ///< Against the measurement, where that is why.
};

/// Why a row is left out; empty: it is not.
std::string reason_against(const SweepRow& row) {
  if (row.mode == "closed") {
    return "closed loop, which offers no rate";
  }
  if (!row.rates.empty()) {
    return "a load that changes, which has no single rate";
  }
  const std::string why = disturbance(row);
  if (why.empty() && row.scheduled == 0U) {
    return "no operation was scheduled";
  }
  return why.empty() ? unfit(row) : why;
}

std::set<std::uint64_t> versions_of(const std::vector<SweepRow>& rows) {
  std::set<std::uint64_t> versions;
  for (const SweepRow& row : rows) {
    if (row.measurement_version) {
      versions.insert(*row.measurement_version);
    }
  }
  return versions;
}

void note_versions(const std::set<std::uint64_t>& versions, std::vector<std::string>& notes) {
  if (versions.size() > 1) {
    notes.push_back(fmt::format(
        "runs of measurement versions {}: compare only within one (CHANGELOG.md, Measurement)",
        fmt::join(versions, ", ")));
  }
}

void label_all(std::vector<SeriesRows>& all, const std::set<std::uint64_t>& versions) {
  std::map<std::string, std::vector<Series*>> by_system;
  for (SeriesRows& each : all) {
    by_system[each.series.conditions.system].push_back(&each.series);
  }
  for (const auto& [system, series] : by_system) {
    std::vector<Conditions> set_ups(series.size());
    std::ranges::transform(series, set_ups.begin(), &Series::conditions);
    const std::vector<std::string> labels = all_apart(set_ups);
    for (std::size_t i = 0; i < series.size(); ++i) {
      series[i]->label = system + (labels[i].empty() ? "" : ", " + labels[i]);
    }
  }
  // Also where each system has one version, since systems are ranked against each other.
  for (SeriesRows& each : all) {
    const auto& number = each.series.conditions.measurement_version;
    const std::string version = number ? fmt::format("measurement version {}", *number) : "";
    if (versions.size() > 1 && each.series.label.find(version) == std::string::npos) {
      each.series.label += ", " + version;
    }
  }
}

/// Parts rows into series, and leaves out, with a note, those that say nothing about a
/// comfort zone. The result points into `rows`.
Selection select(const std::vector<SweepRow>& rows) {
  Selection selection;
  std::map<std::pair<std::string, std::string>, std::int64_t> idle;  // by system and cluster
  for (const SweepRow& row : rows) {
    if (row.idle_p50_ns) {
      const auto [lowest, is_new] = idle.try_emplace({row.system, row.cluster}, *row.idle_p50_ns);
      lowest->second = std::min(lowest->second, *row.idle_p50_ns);
    }
  }
  const bool has_faults =
      std::ranges::any_of(rows, [](const SweepRow& row) { return !row.fault.empty(); });
  const bool are_all_closed =
      std::ranges::all_of(rows, [](const SweepRow& row) { return row.mode == "closed"; });
  std::map<std::string, LeftOut> left_out;  // by system and reason
  std::map<Conditions, std::size_t> positions;
  for (const SweepRow& row : rows) {
    if (row.is_only_for_drift()) {
      continue;
    }
    if (const std::string reason = reason_against(row); !reason.empty()) {
      if (!row.trial.empty()) {
        continue;  // a capacity search uses these trials itself
      }
      if (!row.fault.empty() && row.load == LoadStatus::kFaulted &&
          row.rig != RigStatus::kInvalid && !row.is_violation()) {
        continue;  // the scorecard counts it
      }
      if (row.mode == "closed" && row.fault.empty() && (has_faults || are_all_closed) &&
          disturbance(row).empty()) {
        continue;  // it sets the load of the faults, or is in the table of closed loops
      }
      LeftOut& same = left_out[row.system + ": " + reason];
      ++same.rows;
      if (reason == kInvalidRig) {
        same.reasons.merge(reasons_of(row));
      }
      continue;
    }
    const Conditions& conditions = row.conditions();
    const auto [position, is_new] = positions.try_emplace(conditions, positions.size());
    if (is_new) {
      selection.series.push_back({.series = {.conditions = conditions}});
    }
    SeriesRows* found = &selection.series[position->second];
    found->rows.push_back(&row);
    if (row.idle_p50_ns && !record::is_idle(*row.idle_p50_ns, idle.at({row.system, row.cluster}))) {
      found->series.began_busy_per_s.insert(*row.offered_per_s);
    }
    if (row.load == LoadStatus::kOverloaded) {
      found->series.overloaded_per_s.insert(*row.offered_per_s);
    }
    if (row.rig == RigStatus::kSuspect) {
      found->series.suspect_per_s.insert(*row.offered_per_s);
    }
  }
  for (const auto& [conditions, rate] : client_limits_of(rows)) {
    if (const auto position = positions.find(conditions); position != positions.end()) {
      selection.series[position->second].series.client_limit_per_s = rate;
    }
  }
  const std::set<std::uint64_t> versions = versions_of(rows);
  label_all(selection.series, versions);
  for (const auto& [why, same] : left_out) {
    selection.notes.push_back(fmt::format(
        "{} {} left out: {}{}", same.rows, same.rows == 1 ? "row" : "rows", why,
        same.reasons.empty() ? "" : fmt::format(" ({})", fmt::join(same.reasons, ", "))));
  }
  std::ranges::copy(similar_name_notes(rows), std::back_inserter(selection.notes));
  note_versions(versions, selection.notes);
  return selection;
}

std::vector<ComfortZone> sensitivity(const std::vector<Point>& points, double asked) {
  const std::set<double> bounds{asked, 2, 2.5, 3, 3.5, 4, 4.5, 5, 5.5, 6};
  std::vector<ComfortZone> zones;
  zones.reserve(bounds.size());
  for (const double bound : bounds) {
    zones.push_back(comfort_zone(points, bound));
  }
  return zones;
}

std::vector<Point> points_of(const std::vector<const SweepRow*>& rows,
                             const std::string& direction) {
  std::vector<const SweepRow*> chosen;
  std::copy_if(rows.begin(), rows.end(), std::back_inserter(chosen),
               [&](const SweepRow* row) { return row->direction == direction; });
  return points_of(chosen);
}

std::optional<RepeatedZones> repeated_zones(const std::vector<const SweepRow*>& rows,
                                            const Series& series) {
  std::map<std::uint64_t, std::vector<const SweepRow*>> repeats;
  for (const SweepRow* row : rows) {
    repeats[row->repeat.value_or(0)].push_back(row);
  }
  RepeatedZones found;
  std::vector<double> rates;
  for (const auto& [repeat, of_repeat] : repeats) {
    const std::vector<Point> points = points_of(of_repeat);
    const ComfortZone zone = comfort_zone(points, series.zone.p99_over_p50_max);
    // A repeat that was interrupted below its edge says nothing about it.
    if (zone.first_failing_per_s ||
        points.back().offered_per_s == series.points.back().offered_per_s) {
      rates.push_back(zone.rate_per_s.value_or(0));
    }
  }
  if (rates.size() < 2) {
    return std::nullopt;
  }
  const auto [lowest, highest] = std::minmax_element(rates.begin(), rates.end());
  found.repeats = rates.size();
  found.lowest_per_s = *lowest > 0 ? std::optional(*lowest) : std::nullopt;
  found.highest_per_s = *highest > 0 ? std::optional(*highest) : std::nullopt;
  return found;
}

std::optional<Hump> hump(const Series& series) {
  constexpr double kSameLevel = 1.2;
  const ComfortZone& zone = series.zone;
  const auto level = zone.rate_per_s ? series.at(*zone.rate_per_s).p50_ns : std::nullopt;
  if (!level || !zone.first_failing_per_s) {
    return std::nullopt;
  }
  // Beyond a knee the ratio can look comfortable again, but p50 is then high.
  const auto last =
      std::find_if(series.points.rbegin(), series.points.rend(), [&](const Point& point) {
        return !point.failures(zone.p99_over_p50_max).empty() ||
               static_cast<double>(point.p50_ns.value_or(0)) >
                   kSameLevel * static_cast<double>(*level);
      });
  const auto above = static_cast<std::size_t>(last - series.points.rbegin());
  return above == 0 ? std::nullopt
                    : std::optional(Hump{*zone.first_failing_per_s, last->offered_per_s, above});
}

/// Whether no later rate takes back half of the rise of p50 from point `i - 1` to point `i`. The
/// few replies of an overloaded cluster can be fast, so those do not count.
bool rise_lasts(const std::vector<Point>& points, std::size_t i) {
  const std::int64_t halfway = std::midpoint(*points[i - 1].p50_ns, *points[i].p50_ns);
  return std::ranges::none_of(std::span(points).subspan(i), [halfway](const Point& later) {
    return later.p50_ns && *later.p50_ns < halfway && later.overload().empty();
  });
}

Knee knee(const Series& series) {
  Knee knee;
  double steepest = 0;
  for (std::size_t i = 0; i < series.points.size(); ++i) {
    const Point& point = series.points[i];
    if (!knee.achieved_short_per_s && point.achieved_share < load::kAchievedShareMin) {
      knee.achieved_short_per_s = point.offered_per_s;
    }
    // Without a rate that fails the steepest climb is that of noise.
    if (i == 0 || !series.zone.first_failing_per_s || !point.p50_ns ||
        !series.points[i - 1].p50_ns) {
      continue;
    }
    const Point& before = series.points[i - 1];
    // Per cent of latency for a per cent of load: steps of a thousand at the low end of a
    // sweep would otherwise turn a few us of scatter into the steepest climb.
    const double climb =
        std::log(static_cast<double>(*point.p50_ns) / static_cast<double>(*before.p50_ns)) /
        std::log(point.offered_per_s / before.offered_per_s);
    if (climb > steepest && rise_lasts(series.points, i)) {
      steepest = climb;
      knee.p50_steepest_per_s = before.offered_per_s;
    }
  }
  return knee;
}

/// The rate of the lowest p50 among those whose load was carried: what is answered of an
/// overload can be fast.
std::optional<double> p50_floor(const std::vector<Point>& points) {
  const Point* lowest = nullptr;
  for (const Point& point : points) {
    if (point.p50_ns && point.overload().empty() &&
        (lowest == nullptr || *point.p50_ns < *lowest->p50_ns)) {
      lowest = &point;
    }
  }
  return lowest == nullptr ? std::nullopt : std::optional(lowest->offered_per_s);
}

/// The zone's points without those that were set aside as noise.
std::vector<const Point*> zone_points(const Series& series) {
  std::vector<const Point*> points;
  for (const Point& point : series.points) {
    if (series.zone.holds(point.offered_per_s) && point.p50_ns && point.p99_ns) {
      points.push_back(&point);
    }
  }
  return points;
}

struct Slope {
  double per_1k = 0;
  double residual_max = 0;
};

Slope slope(const std::vector<const Point*>& points, std::optional<std::int64_t> Point::*latency) {
  const auto value = [latency](const Point* point) {
    return static_cast<double>(*(point->*latency));
  };
  const Point* first = points.front();
  const Point* last = points.back();
  const double per_operation =
      (value(last) - value(first)) / (last->offered_per_s - first->offered_per_s);
  Slope found{.per_1k = 1000 * per_operation};
  for (const Point* point : points) {
    const double on_line =
        value(first) + per_operation * (point->offered_per_s - first->offered_per_s);
    found.residual_max = std::max(found.residual_max, std::abs(value(point) - on_line));
  }
  return found;
}

/// What holds inside the comfort zone.
void describe_zone(Series& series) {
  const std::vector<const Point*> points = zone_points(series);
  if (points.size() < 2) {
    return;
  }
  const Slope p50 = slope(points, &Point::p50_ns);
  const Slope p99 = slope(points, &Point::p99_ns);
  series.line = Line{.from_per_s = points.front()->offered_per_s,
                     .to_per_s = points.back()->offered_per_s,
                     .p50_ns_per_1k = p50.per_1k,
                     .p99_ns_per_1k = p99.per_1k,
                     .p50_residual_max_ns = p50.residual_max,
                     .p99_residual_max_ns = p99.residual_max};
  series.idling_gain_ns = *points.back()->p50_ns - *points.front()->p50_ns;
  const auto [lowest, highest] =
      std::minmax_element(points.begin(), points.end(),
                          [](const Point* a, const Point* b) { return *a->p50_ns < *b->p50_ns; });
  series.p50_spread_ns = *(*highest)->p50_ns - *(*lowest)->p50_ns;
}

/// Single counts scatter over orders of magnitude; they are a signal once they climb and
/// stay climbing, up to a rate that does drop.
std::optional<double> drops_climb_from(const std::vector<Point>& points) {
  if (points.empty() || points.back().dropped_share < load::kFailedShareMax) {
    return std::nullopt;
  }
  std::size_t first = points.size() - 1;
  while (first > 0 && points[first].dropped_per_s > points[first - 1].dropped_per_s) {
    --first;
  }
  return first + 1 < points.size() ? std::optional(points[first + 1].offered_per_s) : std::nullopt;
}

/// REQUIRES: points by rising rate.
std::vector<Point>::const_iterator find_point(const std::vector<Point>& points, double rate) {
  const auto found = std::ranges::lower_bound(points, rate, {}, &Point::offered_per_s);
  return found != points.end() && found->offered_per_s == rate ? found : points.end();
}

std::optional<Hysteresis> hysteresis(const std::vector<const SweepRow*>& rows, double bound) {
  const std::vector<Point> up = points_of(rows, "up");
  const std::vector<Point> down = points_of(rows, "down");
  std::optional<Hysteresis> found;
  double widest = 0;
  for (const Point& there : up) {
    const auto back = find_point(down, there.offered_per_s);
    if (back == down.end() || !there.p50_ns || !back->p50_ns) {
      continue;
    }
    const double apart =
        std::abs(std::log(static_cast<double>(*back->p50_ns) / static_cast<double>(*there.p50_ns)));
    if (!found || apart > widest) {
      widest = apart;
      found = Hysteresis{.widest_per_s = there.offered_per_s,
                         .p50_up_ns = *there.p50_ns,
                         .p50_down_ns = *back->p50_ns};
    }
  }
  if (found) {
    found->zone_up_per_s = comfort_zone(up, bound).rate_per_s;
    found->zone_down_per_s = comfort_zone(down, bound).rate_per_s;
  }
  return found;
}

void describe(Series& series, const std::vector<const SweepRow*>& rows, double bound) {
  series.points = points_of(rows);
  series.zone = comfort_zone(series.points, bound);
  series.sensitivity = sensitivity(series.points, bound);
  series.repeated_zones = repeated_zones(rows, series);
  series.hump = hump(series);
  series.knee = series.hump ? Knee() : knee(series);
  series.p50_floor_per_s = p50_floor(series.points);
  series.achieved_max_per_s = std::max_element(series.points.begin(), series.points.end(),
                                               [](const Point& a, const Point& b) {
                                                 return a.achieved_per_s < b.achieved_per_s;
                                               })
                                  ->achieved_per_s;
  describe_zone(series);
  series.drops_climb_from_per_s = drops_climb_from(series.points);
  series.hysteresis = hysteresis(rows, bound);
}

}  // namespace

const Point& Series::at(double offered_per_s) const {
  const auto found = find_point(points, offered_per_s);
  CHECK(found != points.end());
  return *found;
}

Findings analyze(const std::vector<SweepRow>& rows, double p99_over_p50_max) {
  Selection selection = select(rows);
  Findings findings{.notes = std::move(selection.notes)};
  for (auto& [series, series_rows] : selection.series) {
    describe(series, series_rows, p99_over_p50_max);
    if (!series.began_busy_per_s.empty()) {
      findings.notes.push_back(
          fmt::format("{}: at {}/s the cluster was still busy with earlier load when the run began",
                      series.label, fmt::join(series.began_busy_per_s, "/s, ")));
    }
    findings.series.push_back(std::move(series));
  }
  return findings;
}

}  // namespace raftperf::analysis
