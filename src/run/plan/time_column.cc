// SPDX-License-Identifier: Apache-2.0
#include "plan/time_column.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <sstream>

#include "base/nearest.h"
#include "base/text_encoding.h"
#include "base/text_input.h"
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

/// Whether an option can take the name as it is.
bool is_usable(const std::string& name, const Cells& header) {
  const auto is_same = [&](const auto& other) { return ascii_lower(other) == ascii_lower(name); };
  return !name.empty() && in_quotes(name) == "'" + name + "'" &&
         name.find_first_of("',=:") == std::string::npos && name.front() != '-' &&
         !is_same(kNoColumn) && std::ranges::count_if(header, is_same) == 1;
}

TraceColumns columns_called(const std::string& name, const TraceColumns& columns) {
  const TraceColumns found = columns_where(
      columns, [&name](const auto& each) { return ascii_lower(each.name) == ascii_lower(name); });
  return !found.empty() ? found : columns_where(columns, [&name](const auto& each) {
    return std::to_string(each.index + 1) == name;
  });
}

}  // namespace

std::string TraceColumn::cell_of(const Cells& row) const {
  const auto at = [&row](std::size_t i) { return i < row.size() ? row[i] : ""; };
  return clock ? at(index) + " " + at(*clock) : at(index);
}

std::string TraceColumn::label() const {
  return name.empty() ? std::to_string(index + 1) : in_quotes(name);
}

bool TraceColumn::lacks_unit(const Cells& row) const {
  const auto time = time_of(row);
  return !unit && !name.empty() && !time_name(name) && time && !time->is_absolute;
}

TraceRefusal TraceColumn::not_a_time(const Cells& row, std::size_t line) const {
  const std::string cell = cell_of(row);
  const bool lacks_date = is_timestamp("2000-01-01 " + cell);
  return {.line = line,
          .problem = in_quotes(cell) + (lacks_date ? " has no date" : " is not a time"),
          .edit = "examples: 0.25, 1700000000.25, 2026-01-31 18:17:03.25"};
}

TraceColumns columns_in(const Cells& header, const std::vector<Cells>& rows) {
  const Cells& first = rows.front();
  const auto clock = std::ranges::find_if(
      first, [](const std::string& cell) { return is_timestamp("2000-01-01 " + cell); });
  TraceColumns all;
  for (std::size_t i = 0; i < std::max(first.size(), header.size()); ++i) {
    TraceColumn column{.index = i, .name = i < header.size() ? header[i] : ""};
    column.argument = is_usable(column.name, header) ? column.name : std::to_string(i + 1);
    column.unit = time_name(column.name).value_or(TimeName()).unit;
    if (clock != first.end() && is_timestamp(column.cell_of(first) + " " + *clock)) {
      column.clock = static_cast<std::size_t>(clock - first.begin());
    }
    if (!column.name.empty() ||
        std::ranges::any_of(rows, [&](const Cells& row) { return !column.cell_of(row).empty(); })) {
      all.push_back(std::move(column));
    }
  }
  return columns_where(all, [&all](const TraceColumn& each) {
    return std::ranges::count(all, std::optional(each.index), &TraceColumn::clock) == 0;
  });
}

Cells items_of(const std::string& list) {
  Cells items;
  std::istringstream stream(list);
  for (std::string item; std::getline(stream, item, ',');) {
    items.emplace_back(strip_blanks(item));
  }
  return items;
}

Result<TraceColumn> column_named(const std::string& name, const TraceColumns& columns,
                                 const char* option, Refuser& refuse) {
  const TraceColumns found = columns_called(std::string(strip_blanks(name)), columns);
  if (found.size() == 1) {
    return found.front();
  }
  Cells names(columns.size());
  std::ranges::transform(columns, names.begin(), &TraceColumn::name);
  const std::string suggestion = found.empty() ? did_you_mean(name, names) : "";
  const std::string usage = fmt::format("--{} takes a column's name, or its number from 1", option);
  return refuse(
      {.problem = fmt::format("{} column is called {}{}", found.empty() ? "no" : "more than one",
                              in_quotes(name), suggestion),
       .edit = suggestion.empty() ? usage : ""});
}

Result<TraceColumns> columns_named(const std::string& list, const TraceColumns& columns,
                                   const char* option, Refuser& refuse) {
  TraceColumns named;
  for (const std::string& name :
       list.empty() || columns_called(list, columns).empty() ? items_of(list) : Cells{list}) {
    TRY_ASSIGN(named.emplace_back(), column_named(name, columns, option, refuse));
    if (std::ranges::count(named, named.back().index, &TraceColumn::index) > 1) {
      return refuse({.problem = fmt::format("--{} names {} twice", option, named.back().label()),
                     .edit = "name each column once"});
    }
  }
  return named;
}

TraceOptions one_of(const char* option, const TraceColumns& columns) {
  constexpr std::size_t kOffered = 6;
  TraceOptions options;
  for (std::size_t i = 0; i < std::min(kOffered, columns.size()); ++i) {
    options.push_back({option, columns[i].argument});
  }
  return options;
}

TraceColumns time_columns(const TraceColumns& columns, const std::vector<Cells>& rows) {
  const Cells& first_row = rows.front();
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
    found = columns_where(columns, [&rows](const TraceColumn& each) {
      // Two rows, so that a mistake in one does not turn another column into the times.
      return each.time_of(rows.front()).value_or(Timestamp()).is_absolute ||
             each.time_of(rows.back()).value_or(Timestamp()).is_absolute;
    });
  }
  if (found.empty()) {
    found = columns_where(
        columns, [&first_row](const auto& each) { return each.time_of(first_row).has_value(); });
  }
  return found;
}

}  // namespace raftperf::run
