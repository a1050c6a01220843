// SPDX-License-Identifier: Apache-2.0
//
// Which column of a trace holds its times, and in which unit.
#pragma once

#include <chrono>
#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "base/result.h"

namespace raftperf::run {

using Cells = std::vector<std::string>;

struct TimeColumn {
  std::size_t index = 0;
  std::optional<std::size_t> clock{};  ///< Holds the time of day, where `index` has only the date.
  std::optional<std::chrono::nanoseconds> unit{};  ///< That its name gives.
  std::string name{};  ///< Quoted, or its number; empty for a plain list.
  bool has_unknown_unit = false;

  /// Empty if the row lacks it.
  [[nodiscard]] std::string cell_of(const Cells& row) const;
};

/// Whether a column of this name is likely to hold times.
bool names_time(const std::string& name);

/// Whether this name says, and says only, that a column holds operations per second.
bool names_rate(const std::string& name);

/// "'time_ms'", or the column's number if it has no name.
std::string column_name(const Cells& header, std::size_t index);

/// The column with this name, or this number from 1.
Result<TimeColumn> column_named(const std::string& name, const Cells& header,
                                const std::vector<Cells>& rows);

/// By the header, which may be empty, and the first rows. Where no column holds times, it is the
/// one that should, so that reading it names the mistake. An Error if there is more than one
/// reading. REQUIRES: a row.
Result<TimeColumn> find_time_column(const Cells& header, const std::vector<Cells>& rows);

}  // namespace raftperf::run
