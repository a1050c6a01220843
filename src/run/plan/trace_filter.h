// SPDX-License-Identifier: Apache-2.0
//
// Which rows of a trace are the load: --arrival-where.
#pragma once

#include "plan/trace_refusal.h"
#include "plan/trace_table.h"

namespace raftperf::run {

/// The rows that `form` selects. A table of several metrics is refused unless `form` chooses among
/// them or adds them up. REQUIRES: the table has a row. So has the result.
Result<TraceTable> selected_rows(const TraceTable& table, const TraceForm& form, Refuser& refuse);

/// Options that select one of the first few values of the column; a metric of requests comes first.
TraceOptions filters_on(const TraceColumn& column, const TraceTable& table);

}  // namespace raftperf::run
