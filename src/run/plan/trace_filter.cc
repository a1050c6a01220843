// SPDX-License-Identifier: Apache-2.0
#include "plan/trace_filter.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "base/escape.h"
#include "base/text_encoding.h"
#include "base/text_input.h"
#include "base/units.h"
#include "plan/column_names.h"

namespace raftperf::run {
namespace {

/// The first different values, in the order of the file.
Cells values_in(const TraceColumn& column, TraceTable table) {
  constexpr std::size_t kValuesMax = 100;
  std::set<std::string> seen;
  Cells values;
  for (auto row = table.next(); row && values.size() < kValuesMax; row = table.next()) {
    if (std::string cell = column.cell_of(*row); seen.insert(ascii_lower(cell)).second) {
      values.push_back(std::move(cell));
    }
  }
  return values;
}

TraceOptions filters_for(const TraceColumn& column, Cells values) {
  constexpr std::size_t kOffered = 3;
  std::erase_if(values, [](const std::string& value) {
    return value.find('\'') != std::string::npos || printable_text(value) != value;
  });
  std::stable_partition(values.begin(), values.end(), is_metric_of_requests);
  TraceOptions options;
  for (std::size_t i = 0; i < std::min(kOffered, values.size()); ++i) {
    options.push_back({"arrival-where", column.argument + "=" + values[i]});
  }
  return options;
}

}  // namespace

TraceOptions filters_on(const TraceColumn& column, const TraceTable& table) {
  return filters_for(column, values_in(column, table));
}

Result<TraceTable> selected_rows(const TraceTable& table, const TraceForm& form, Refuser& refuse) {
  const TraceColumns columns = columns_in(table.header(), sample_of(table));
  TraceTable selected = table;
  std::optional<std::size_t> filtered;
  if (!form.where.empty()) {
    const std::size_t equals = form.where.find('=');
    const std::string value(strip_blanks(std::string_view(form.where).substr(equals + 1)));
    TRY_ASSIGN(const TraceColumn column,
               column_named(form.where.substr(0, equals), columns, "arrival-where", refuse));
    Cells values = items_of(value);
    values.push_back(value);
    selected.keep_rows_with(column.index, values);
    filtered = column.index;
    if (!TraceTable(selected).next()) {
      return refuse(
          {.problem = fmt::format("no row has {} in column {}", in_quotes(value), column.label()),
           .options = filters_on(column, table),
           .needs_all_rows = true});
    }
  }
  for (const TraceColumn& column : columns) {
    if (!form.series.empty() || column.index == filtered || !names_metrics(column.name)) {
      continue;
    }
    if (const Cells metrics = values_in(column, selected); metrics.size() > 1) {
      TraceOptions options = filtered ? TraceOptions() : filters_for(column, metrics);
      options.push_back({"arrival-series", column.argument});
      return refuse({.problem = fmt::format("column {} names several metrics, and the load may be "
                                            "one of them or their sum",
                                            column.label()),
                     .options = options});
    }
  }
  return selected;
}

}  // namespace raftperf::run
