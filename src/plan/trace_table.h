// SPDX-License-Identifier: Apache-2.0
//
// The lines of a trace as a table: what stands above its header, its separator, and its comments.
#pragma once

#include <cstddef>
#include <optional>
#include <string_view>

#include "plan/time_column.h"
#include "record/csv_lines.h"

namespace raftperf::run {

inline constexpr char kNoSeparator = '\x1f';  ///< Of a single column.

/// A copy reads on from the same place.
class TraceTable {
 public:
  /// `text` ends with a newline, and must outlive this object.
  explicit TraceTable(std::string_view text);

  /// Empty if there is none.
  [[nodiscard]] const Cells& header() const { return header_; }
  /// The next row, without blanks and comments; none at the end.
  std::optional<Cells> next();

  [[nodiscard]] std::size_t line_number() const { return number_; }
  [[nodiscard]] char separator() const { return lines_.separator(); }
  [[nodiscard]] bool ends_in_quotes() const;

 private:
  analysis::CsvLines lines_{""};
  Cells header_;
  std::size_t number_ = 0;
};

/// Whether a spreadsheet has put the row there. In a column of words, "sum" may be an operation.
bool is_total(const Cells& row, const Cells& first_row);

/// The first rows, without totals.
std::vector<Cells> sample_of(TraceTable table);

}  // namespace raftperf::run
