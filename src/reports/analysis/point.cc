// SPDX-License-Identifier: Apache-2.0
#include "analysis/point.h"

#include <algorithm>
#include <cmath>
#include <map>

#include "analysis/comparison.h"
#include "analysis/metric.h"
#include "metrics/achieved_limit.h"
#include "metrics/judgement.h"

namespace raftperf::analysis {
namespace {

std::optional<double> own_share(const std::optional<std::int64_t>& service,
                                const std::optional<std::int64_t>& response) {
  return service && response.value_or(0) > 0
             ? std::optional(std::max(
                   0.0, 1 - static_cast<double>(*service) / static_cast<double>(*response)))
             : std::nullopt;
}

/// Of one run. Shares are divisions of two exact numbers, so that a share exactly at its
/// limit compares equal to it.
Point point_of(const SweepRow& row) {
  Point point{.offered_per_s = *row.offered_per_s,
              .achieved_per_s = *row.achieved_per_s,
              .scheduled = scheduled_operations(row).value_or(0),
              .p50_ns = row.p50_ns,
              .p99_ns = row.p99_ns,
              .p95_ns = row.p95_ns,
              .p99_9_ns = row.p99_9_ns,
              .p99_of_ns = row.p99_of,
              .floor = {row.floor_p95_ns, row.floor_p99_ns, row.floor_p99_9_ns},
              .leader_cpu_us = row.leader_cpu_us,
              .follower_cpu_us = row.follower_cpu_us,
              .client_cpu_us = row.client_cpu_us,
              .lag_p99_ns = row.lag_p99_ns,
              .own_share_p50 = own_share(row.service_p50_ns, row.p50_ns),
              .own_share_p99 = own_share(row.service_p99_ns, row.p99_ns),
              .runs = 1,
              .reads_p50_ns = row.reads_p50_ns,
              .writes_p50_ns = row.writes_p50_ns,
              .judged = row.rig != RigStatus::kNone};
  std::ranges::transform(kCostMetrics, point.costs.begin(),
                         [&](const CostMetric& figure) { return figure.of(row); });
  if (row.rig == RigStatus::kSuspect) {
    point.suspect = 1;
    point.doubts = reasons_of(row);
  }
  // A Poisson schedule's window does not hold exactly rate x time.
  const double due_per_s = row.scheduled ? point.scheduled / *row.measure_s : *row.offered_per_s;
  point.achieved_share = point.achieved_per_s / due_per_s;
  point.dropped_per_s = static_cast<double>(*row.dropped) / *row.measure_s;
  point.dropped_share = static_cast<double>(*row.dropped) / point.scheduled;
  const std::uint64_t failed = std::max(*failed_operations(row), *row.dropped) - *row.dropped;
  point.failed_share = static_cast<double>(failed) / point.scheduled;
  return point;
}

double median_of(const std::vector<Point>& runs, double Point::*member) {
  std::vector<double> values;
  values.reserve(runs.size());
  for (const Point& run : runs) {
    values.push_back(run.*member);
  }
  return median(std::move(values));
}

/// Of the runs that have a value.
template <typename T, typename ValueOf>
std::optional<T> median_where_known(const std::vector<Point>& runs, const ValueOf& value_of) {
  std::vector<double> values;
  for (const Point& run : runs) {
    if (const std::optional<T>& value = value_of(run)) {
      values.push_back(static_cast<double>(*value));
    }
  }
  return values.empty() ? std::nullopt : std::optional(static_cast<T>(median(std::move(values))));
}

template <typename T>
std::optional<T> median_of(const std::vector<Point>& runs, std::optional<T> Point::*member) {
  return median_where_known<T>(runs, [member](const Point& run) { return run.*member; });
}

std::optional<std::int64_t> median_of(const std::vector<Point>& runs,
                                      std::optional<std::int64_t> Tail::*member) {
  return median_where_known<std::int64_t>(runs,
                                          [member](const Point& run) { return run.floor.*member; });
}

Point join(const std::vector<Point>& runs) {
  Point point{.offered_per_s = runs.front().offered_per_s,
              .achieved_per_s = median_of(runs, &Point::achieved_per_s),
              .achieved_share = median_of(runs, &Point::achieved_share),
              .dropped_per_s = median_of(runs, &Point::dropped_per_s),
              .dropped_share = median_of(runs, &Point::dropped_share),
              .failed_share = median_of(runs, &Point::failed_share),
              .scheduled = median_of(runs, &Point::scheduled),
              .p50_ns = median_of(runs, &Point::p50_ns),
              .p99_ns = median_of(runs, &Point::p99_ns),
              .p95_ns = median_of(runs, &Point::p95_ns),
              .p99_9_ns = median_of(runs, &Point::p99_9_ns),
              .floor = {.p95_ns = median_of(runs, &Tail::p95_ns),
                        .p99_ns = median_of(runs, &Tail::p99_ns),
                        .p99_9_ns = median_of(runs, &Tail::p99_9_ns)},
              .leader_cpu_us = median_of(runs, &Point::leader_cpu_us),
              .follower_cpu_us = median_of(runs, &Point::follower_cpu_us),
              .client_cpu_us = median_of(runs, &Point::client_cpu_us),
              .lag_p99_ns = median_of(runs, &Point::lag_p99_ns),
              .own_share_p50 = median_of(runs, &Point::own_share_p50),
              .own_share_p99 = median_of(runs, &Point::own_share_p99),
              .runs = runs.size(),
              .reads_p50_ns = median_of(runs, &Point::reads_p50_ns),
              .writes_p50_ns = median_of(runs, &Point::writes_p50_ns)};
  for (std::size_t i = 0; i < point.costs.size(); ++i) {
    point.costs[i] =
        median_where_known<double>(runs, [i](const Point& run) { return run.costs[i]; });
  }
  for (std::size_t i = 0; i < point.p99_of_ns.size(); ++i) {
    point.p99_of_ns.at(i) = median_where_known<std::int64_t>(
        runs, [i](const Point& run) { return run.p99_of_ns.at(i); });
  }
  for (const Point& run : runs) {
    point.suspect += run.suspect;
    point.doubts.insert(run.doubts.begin(), run.doubts.end());
    point.judged = point.judged || run.judged;
    if (run.p50_ns) {
      point.p50_min_ns = std::min(point.p50_min_ns.value_or(*run.p50_ns), *run.p50_ns);
      point.p50_max_ns = std::max(point.p50_max_ns.value_or(*run.p50_ns), *run.p50_ns);
    }
  }
  return point;
}

}  // namespace

std::optional<double> Point::p99_over_p50() const noexcept {
  if (!p50_ns || !p99_ns || *p50_ns <= 0) {
    return std::nullopt;
  }
  return static_cast<double>(*p99_ns) / static_cast<double>(*p50_ns);
}

std::vector<Failure> Point::overload() const {
  std::vector<Failure> found;
  if (const double least = load::achieved_share_min(scheduled); achieved_share < least) {
    found.push_back({Criterion::kAchieved, achieved_share, least});
  }
  if (dropped_share >= load::kFailedShareMax) {
    found.push_back({Criterion::kDropped, dropped_share, load::kFailedShareMax});
  }
  if (failed_share >= load::kFailedShareMax) {
    found.push_back({Criterion::kFailed, failed_share, load::kFailedShareMax});
  }
  return found;
}

std::vector<Failure> Point::failures(const Target& target) const {
  std::vector<Failure> found = overload();
  if (const auto ratio = p99_over_p50();
      ratio && target.p99_over_p50_max && *ratio > *target.p99_over_p50_max) {
    found.push_back({Criterion::kP99OverP50, *ratio, *target.p99_over_p50_max});
  }
  const std::vector<Failure> slow = tail().beyond(target);
  found.insert(found.end(), slow.begin(), slow.end());
  return found;
}

std::vector<Point> points_of(const std::vector<const SweepRow*>& rows) {
  std::map<double, std::vector<Point>> runs;
  for (const SweepRow* row : rows) {
    runs[*row->offered_per_s].push_back(point_of(*row));
  }
  std::vector<Point> points;
  points.reserve(runs.size());
  for (const auto& [offered, at_rate] : runs) {
    points.push_back(join(at_rate));
  }
  return points;
}

std::string unfit(const SweepRow& row) {
  if (row.offered_per_s.value_or(0) <= 0) {
    return "no offered_per_s";
  }
  if (!row.achieved_per_s) {
    return "no achieved_per_s";
  }
  if (!row.dropped) {
    return "no dropped";
  }
  if (row.measure_s.value_or(0) <= 0) {
    return "no measure_s";
  }
  if (!row.trial.empty() && !row.fault.empty() &&
      (row.catch_up.empty() || row.catch_up == "unknown")) {
    return "no catch-up was observed";
  }
  const std::int64_t p50 = row.p50_ns.value_or(0);
  const std::int64_t p99 = row.p99_ns.value_or(0);
  if (p50 > 0 && p99 > 0) {
    return p99 < p50 ? "p99_us below p50_us" : "";
  }
  if (!point_of(row).overload().empty()) {
    return "";
  }
  return p50 > 0 ? "no p99_us" : "no p50_us";
}

std::vector<Failure> failures(const SweepRow& row, const Target& target) {
  std::vector<Failure> found = point_of(row).failures(target);
  if (!row.trial.empty() && (row.catch_up == "not_reached" || row.catch_up == "after_load")) {
    found.push_back({Criterion::kCatchUp, 0, 1});
  }
  return found;
}

}  // namespace raftperf::analysis
