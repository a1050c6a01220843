// SPDX-License-Identifier: Apache-2.0
#include "plan/time_column.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

#include "base/nearest.h"
#include "base/text_encoding.h"
#include "base/units.h"
#include "plan/column_names.h"

namespace raftperf::run {
namespace {

template <typename Holds>
TraceColumns columns_where(const TraceColumns& columns, const Holds& holds) {
  TraceColumns found;
  std::ranges::copy_if(columns, std::back_inserter(found), holds);
  return found;
}

}  // namespace

std::string TraceColumn::cell_of(const Cells& row) const {
  const auto at = [&row](std::size_t i) { return i < row.size() ? row[i] : ""; };
  return clock ? at(index) + " " + at(*clock) : at(index);
}

std::string TraceColumn::label() const {
  return name.empty() ? std::to_string(index + 1) : in_quotes(name);
}

Result<void> TraceColumn::check_unit(const Cells& row, std::string_view option) const {
  const auto time = time_of(row);
  return unit || name.empty() || time_name(name) || !time || time->is_absolute
             ? Result<void>()
             : Error{fmt::format("the unit of column {} is not known; add it, as in {}", label(),
                                 option)};
}

TraceColumns columns_in(const Cells& header, const std::vector<Cells>& rows) {
  const Cells& first = rows.front();
  const auto clock = std::ranges::find_if(
      first, [](const std::string& cell) { return is_timestamp("2000-01-01 " + cell); });
  TraceColumns all;
  for (std::size_t i = 0; i < std::max(first.size(), header.size()); ++i) {
    TraceColumn column{.index = i, .name = i < header.size() ? header[i] : ""};
    column.unit = time_name(column.name).value_or(TimeName()).unit;
    if (clock != first.end() && is_timestamp(column.cell_of(first) + " " + *clock)) {
      column.clock = static_cast<std::size_t>(clock - first.begin());
    }
    if (rate_unit_of(column.name) ||
        std::ranges::any_of(rows, [&](const Cells& row) { return !column.cell_of(row).empty(); })) {
      all.push_back(std::move(column));
    }
  }
  return columns_where(all, [&all](const TraceColumn& each) {
    return std::ranges::count(all, std::optional(each.index), &TraceColumn::clock) == 0;
  });
}

Result<TraceColumn> column_named(const std::string& name, const TraceColumns& columns,
                                 std::string_view option) {
  TraceColumns found = columns_where(
      columns, [&name](const auto& each) { return ascii_lower(each.name) == ascii_lower(name); });
  if (found.empty()) {
    found = columns_where(
        columns, [&name](const auto& each) { return std::to_string(each.index + 1) == name; });
  }
  if (found.size() == 1) {
    return found.front();
  }
  Cells names(columns.size());
  std::ranges::transform(columns, names.begin(), &TraceColumn::name);
  return Error{fmt::format("{} {}: give the number or the unique name of a column with values{}",
                           option, in_quotes(name),
                           found.empty() ? did_you_mean(name, names) : "")};
}

Result<TraceColumn> find_time_column(const TraceColumns& columns, const Cells& first_row,
                                     std::string_view option) {
  TraceColumns found = columns_where(
      columns, [](const TraceColumn& each) { return column_words(each.name) == "timestamp"; });
  if (found.empty()) {
    found = columns_where(columns, [&first_row](const TraceColumn& each) {
      const auto time = each.time_of(first_row);
      const bool is_date = time ? time->unit.count() == 0 : is_timestamp(each.cell_of(first_row));
      return is_date || time_name(each.name);
    });
  }
  if (found.empty()) {
    // Beside other numbers, one that is no Unix time may as well be an id.
    const TraceColumns numbers = columns_where(
        columns, [&first_row](const auto& each) { return each.time_of(first_row).has_value(); });
    found = columns_where(numbers, [&](const TraceColumn& each) {
      return each.time_of(first_row).value().is_absolute ||
             (numbers.size() == 1 && each.name.empty());
    });
  }
  if (found.size() > 1) {
    return Error{fmt::format("the times may be in column {} or {}; choose one with {}",
                             found[0].label(), found[1].label(), option)};
  }
  if (found.empty() && columns.size() > 1) {
    return Error{fmt::format(
        "cannot tell which column has the times; give its name or number with {}", option)};
  }
  return found.empty() ? columns.front() : found.front();
}

}  // namespace raftperf::run
