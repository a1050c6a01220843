// SPDX-License-Identifier: Apache-2.0
#include "analysis/metric.h"

#include "base/enum_name.h"

namespace raftperf::analysis {
namespace {

template <typename T>
std::optional<double> positive(const std::optional<T>& value) {
  return value && *value > 0 ? std::optional(static_cast<double>(*value)) : std::nullopt;
}

}  // namespace

std::optional<double> scheduled_operations(const SweepRow& row) {
  return row.scheduled
             ? positive(row.scheduled)
             : positive(std::optional(row.offered_per_s.value_or(0) * row.measure_s.value_or(0)));
}

std::optional<std::uint64_t> failed_operations(const SweepRow& row) {
  if (row.scheduled && row.ok) {
    return *row.scheduled - std::min(*row.ok, *row.scheduled);
  }
  return row.dropped || row.rejected || row.unknown
             ? std::optional(row.dropped.value_or(0) + row.rejected.value_or(0) +
                             row.unknown.value_or(0))
             : std::nullopt;
}

std::optional<double> failed_share(const SweepRow& row, Metric metric) {
  const bool reads = metric == Metric::kReadsP50 || metric == Metric::kReadsP99;
  const bool writes = metric == Metric::kWritesP50 || metric == Metric::kWritesP99;
  const auto& ok = reads ? row.reads_ok : writes ? row.writes_ok : row.ok;
  const auto scheduled = positive(reads    ? row.reads_scheduled
                                  : writes ? row.writes_scheduled
                                           : row.scheduled);
  if (scheduled && ok) {
    return 1 - static_cast<double>(*ok) / *scheduled;
  }
  const auto due = scheduled_operations(row);
  const auto failed = failed_operations(row);
  return due && failed ? std::optional(static_cast<double>(*failed) / *due) : std::nullopt;
}

std::optional<double> metric_of(const SweepRow& row, Metric metric) {
  switch (metric) {
    case Metric::kP50:
      return positive(row.p50_ns);
    case Metric::kP99:
      return positive(row.p99_ns);
    case Metric::kAchieved:
      return positive(row.achieved_per_s);
    case Metric::kFailed:
      return failed_share(row, metric);
    case Metric::kReadsP50:
      return positive(row.reads_p50_ns);
    case Metric::kReadsP99:
      return positive(row.reads_p99_ns);
    case Metric::kWritesP50:
      return positive(row.writes_p50_ns);
    case Metric::kWritesP99:
      return positive(row.writes_p99_ns);
  }
  return std::nullopt;
}

std::string_view to_string(Metric metric) noexcept {
  return enum_name(metric, {"p50", "p99", "achieved", "failed", "reads p50", "reads p99",
                            "writes p50", "writes p99"});
}

}  // namespace raftperf::analysis
