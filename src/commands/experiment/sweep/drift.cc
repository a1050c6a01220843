// SPDX-License-Identifier: Apache-2.0
#include "experiment/sweep/drift.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/numbers.h"

namespace raftperf::sweep {
namespace {

std::optional<std::int64_t> p50_of(const Point& point,
                                   const std::vector<analysis::SweepRow>& rows) {
  const auto row = std::ranges::find_if(
      rows, [&](const analysis::SweepRow& each) { return each.folder == point.name(); });
  return row == rows.end() || row->p50_ns == 0 ? std::nullopt : row->p50_ns;
}

}  // namespace

double Drift::change() const noexcept {
  return static_cast<double>(p50_last_ns - p50_first_ns) / static_cast<double>(p50_first_ns);
}

std::optional<Drift> find_drift(const std::vector<Point>& points,
                                const std::vector<analysis::SweepRow>& rows) {
  if (points.size() < 2 || points.front().conditions != points.back().conditions) {
    return std::nullopt;
  }
  const auto first = p50_of(points.front(), rows);
  const auto last = p50_of(points.back(), rows);
  if (!first || !last) {
    return std::nullopt;
  }
  return Drift{
      .conditions = points.front().conditions, .p50_first_ns = *first, .p50_last_ns = *last};
}

std::string to_text(const Drift& drift) {
  return fmt::format(
      "drift: {} had a p50 of {} us in its first run and {} us in its last ({:+.1f} %)",
      drift.conditions, report::micros_text(drift.p50_first_ns),
      report::micros_text(drift.p50_last_ns), drift.change() * 100);
}

}  // namespace raftperf::sweep
