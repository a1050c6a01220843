// SPDX-License-Identifier: Apache-2.0
//
// The metrics of a run that are compared.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string_view>

#include "record/sweep_row.h"

namespace raftperf::analysis {

enum class Metric : std::uint8_t {
  kP50,
  kP99,
  kAchieved,
  kFailed,
  // Only loads that also read have these.
  kReadsP50,
  kReadsP99,
  kWritesP50,
  kWritesP99
};
inline constexpr std::array kMetrics{Metric::kP50,       Metric::kP99,      Metric::kAchieved,
                                     Metric::kFailed,    Metric::kReadsP50, Metric::kReadsP99,
                                     Metric::kWritesP50, Metric::kWritesP99};

/// The operations that were due in the window, by their count or else by the rate. None if the row
/// does not say, or there were none.
std::optional<double> scheduled_operations(const SweepRow& row);
/// The operations that were dropped, rejected or of unknown outcome, by whichever columns the row
/// has.
std::optional<std::uint64_t> failed_operations(const SweepRow& row);

/// The share of the metric's scheduled operations that was not answered ok. None if the row does
/// not say.
std::optional<double> failed_share(const SweepRow& row, Metric metric = Metric::kFailed);

/// Latencies are in ns. None: the row has none, or for a ratio none above 0.
std::optional<double> metric_of(const SweepRow& row, Metric metric);

/// "p50", "p99", "achieved", "failed", "reads p50", ...
std::string_view to_string(Metric metric) noexcept;
[[nodiscard]] constexpr bool is_latency(Metric metric) noexcept {
  return metric != Metric::kAchieved && metric != Metric::kFailed;
}

}  // namespace raftperf::analysis
