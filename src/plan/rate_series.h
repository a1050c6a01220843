// SPDX-License-Identifier: Apache-2.0
//
// A trace whose rows are rates, as a dashboard exports them.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "plan/trace_form.h"
#include "plan/trace_table.h"
#include "workload/time.h"

namespace raftperf::run {

struct RateColumns {
  TimeColumn rates;
  std::optional<TimeColumn> times;  ///< None: each row is one second.
};

/// The columns of a series, or none if each row is an operation. An Error names the option that
/// tells two readings apart. `sample` are the first rows. REQUIRES: there is one.
Result<std::optional<RateColumns>> find_rate_columns(const Cells& header,
                                                     const std::vector<Cells>& sample,
                                                     const TraceForm& form);

/// As `load::Recording` takes them.
struct RateSeries {
  std::vector<load::Duration> edges;
  std::vector<std::uint64_t> before;
  double highest_per_s = 0;
};

/// Each rate holds until the next row's time, and the last for the usual distance of two rows.
/// `per` is the time in which a rate counts. An error names `file`.
Result<RateSeries> read_rate_series(TraceTable table, const RateColumns& columns,
                                    load::Duration per, const std::string& file);

}  // namespace raftperf::run
