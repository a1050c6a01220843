// SPDX-License-Identifier: Apache-2.0
//
// The columns of a trace, and which of them holds its times.
#pragma once

#include <chrono>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "plan/timestamp.h"

namespace raftperf::run {

using Cells = std::vector<std::string>;

struct TraceColumn {
  std::size_t index = 0;
  std::string name{};                  ///< Empty without a header.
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
  /// An error if it holds offsets, and neither its name nor `option` has given their unit.
  [[nodiscard]] Result<void> check_unit(const Cells& row, std::string_view option) const;
};
using TraceColumns = std::vector<TraceColumn>;

/// Those with a cell in `rows` or a rate's name. A date and a time of day are one column.
TraceColumns columns_in(const Cells& header, const std::vector<Cells>& rows);

/// By its name, or its number from 1. An error names `option`.
Result<TraceColumn> column_named(const std::string& name, const TraceColumns& columns,
                                 std::string_view option);

/// An error names `option` unless exactly one column can be meant. REQUIRES: a column.
Result<TraceColumn> find_time_column(const TraceColumns& columns, const Cells& first_row,
                                     std::string_view option);

}  // namespace raftperf::run
