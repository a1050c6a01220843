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

inline constexpr char kNoSeparator = '\x1f';  ///< The separator of a table with a single column.

/// A copy reads on from the same place.
class TraceTable {
 public:
  /// `text` ends with a newline, and must outlive this object.
  explicit TraceTable(std::string_view text);

  /// Empty if there is none.
  [[nodiscard]] const Cells& header() const { return header_; }
  /// The next row, without blanks; none at the end. Comments and totals are no rows.
  std::optional<Cells> next();

  /// From now on, skips the rows that have none of `values` in this column, in any letter case.
  void keep_rows_with(std::size_t column, const Cells& values);

  [[nodiscard]] std::size_t line_number() const { return number_; }
  [[nodiscard]] char separator() const { return lines_.separator(); }
  [[nodiscard]] bool has_skipped_totals() const { return has_skipped_totals_; }
  /// REQUIRES: `next` has reached the end.
  [[nodiscard]] Result<void> check_end(Refuser& refuse) const;

 private:
  [[nodiscard]] bool is_total(const Cells& row) const;

  analysis::CsvLines lines_{""};
  Cells header_;
  std::size_t number_ = 0;
  std::optional<std::size_t> filtered_;
  Cells kept_values_;  ///< In lower case.
  bool starts_with_number_ = false;
  bool has_skipped_totals_ = false;
};

/// The first rows.
std::vector<Cells> sample_of(TraceTable table);

}  // namespace raftperf::run
