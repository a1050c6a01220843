// SPDX-License-Identifier: Apache-2.0
//
// The columns of a trace, and which of them holds its times.
#pragma once

#include <chrono>
#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "base/result.h"
#include "plan/timestamp.h"
#include "plan/trace_refusal.h"

namespace raftperf::run {

using Cells = std::vector<std::string>;

struct TraceColumn {
  std::size_t index = 0;
  std::string name{};                  ///< Empty without a header.
  std::string argument{};              ///< Its name or number, as an option can take it.
  std::optional<std::size_t> clock{};  ///< Holds the time of day, where `index` has only the date.
  std::optional<std::chrono::nanoseconds> unit{};
  bool is_day_first = false;

  /// Empty if the row lacks it.
  [[nodiscard]] std::string cell_of(const Cells& row) const;
  [[nodiscard]] std::optional<Timestamp> time_of(const Cells& row) const {
    return parse_timestamp(cell_of(row), unit, is_day_first);
  }
  /// "'time_ms'", or its number if it has no name.
  [[nodiscard]] std::string label() const;
  /// Whether it holds offsets, and neither its name nor an option has stated their unit.
  [[nodiscard]] bool lacks_unit(const Cells& row) const;
  /// The refusal of a cell for which `time_of` has no result.
  [[nodiscard]] TraceRefusal not_a_time(const Cells& row, std::size_t line) const;
};
using TraceColumns = std::vector<TraceColumn>;

/// The columns that have a cell in `rows` or a name. A date and a time of day are one column.
TraceColumns columns_in(const Cells& header, const std::vector<Cells>& rows);

/// The items of an option's list, without the blanks around them.
Cells items_of(const std::string& list);

/// Finds a column by its name, or by its number from 1. A refusal names `option`.
Result<TraceColumn> column_named(const std::string& name, const TraceColumns& columns,
                                 const char* option, Refuser& refuse);

/// As `column_named`, for a name or a list of them.
Result<TraceColumns> columns_named(const std::string& list, const TraceColumns& columns,
                                   const char* option, Refuser& refuse);

/// An option for each of the first few columns.
TraceOptions one_of(const char* option, const TraceColumns& columns);

/// The columns that can be meant as the times: by their name, or else by their cells.
TraceColumns time_columns(const TraceColumns& columns, const std::vector<Cells>& rows);

}  // namespace raftperf::run
