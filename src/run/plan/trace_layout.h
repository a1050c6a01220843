// SPDX-License-Identifier: Apache-2.0
//
// What the columns of a trace mean: what the user says, or else its only reading.
#pragma once

#include <variant>

#include "plan/rate_series.h"

namespace raftperf::run {

/// The column with the time or the gap of each operation, or those of a series.
using TraceLayout = std::variant<TraceColumn, SeriesLayout>;

/// REQUIRES: the table has a row.
Result<TraceLayout> layout_of(const TraceTable& table, const TraceForm& form, bool is_day_first,
                              Refuser& refuse);

}  // namespace raftperf::run
