// SPDX-License-Identifier: Apache-2.0
//
// A trace whose rows are rates, counts or readings of a counter, as a dashboard exports them.
#pragma once

#include <optional>
#include <vector>

#include "plan/trace_form.h"
#include "plan/trace_table.h"
#include "workload/time.h"

namespace raftperf::run {

inline constexpr double kSeriesRateMax = 1e9;  ///< Per second.

struct SeriesLayout {
  TraceForm form{};                    ///< Its `meaning` is set.
  TraceColumns values{};               ///< The unit of each is the time per which it counts.
  std::optional<TraceColumn> times{};  ///< None: each row lasts `row_length`.
  TraceColumns series{};               ///< They name the series of each row.
  TraceColumns unused{};
  load::Duration row_length = std::chrono::seconds(1);
};

/// As `load::Recording` takes them.
struct RateSeries {
  std::vector<load::Duration> edges;
  std::vector<std::uint64_t> before;
  double highest_per_s = 0;
};

/// The sum of all its series. Each value holds until the next row of its series, and the last for
/// the usual distance of two rows. Reads `table` to its end.
Result<RateSeries> read_rate_series(TraceTable& table, const SeriesLayout& layout, Refuser& refuse);

}  // namespace raftperf::run
