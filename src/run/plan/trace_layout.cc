// SPDX-License-Identifier: Apache-2.0
#include "plan/trace_layout.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/units.h"
#include "plan/column_names.h"
#include "plan/trace_value.h"

namespace raftperf::run {
namespace {

using namespace std::chrono_literals;

TraceColumns without(TraceColumns columns, const TraceColumns& taken) {
  std::erase_if(columns, [&taken](const TraceColumn& each) {
    return std::ranges::count(taken, each.index, &TraceColumn::index) > 0;
  });
  return columns;
}

/// Also "1.2K", so that its column is not passed over; but no date, address or version.
bool is_meant_as_value(const std::string& cell) {
  return parse_trace_value(cell) ||
         (cell.find_first_of("0123456789") == 0 && cell.find_first_of(":-") == std::string::npos &&
          std::ranges::count(cell, '.') <= 1);
}

Result<void> check_zones(TraceTable table, const TraceColumns& columns, const TraceColumn& times,
                         Refuser& refuse) {
  const Cells first = table.next().value();
  const auto zones = std::ranges::find_if(columns, [&](const TraceColumn& each) {
    const std::string words = column_words(each.name);
    const std::string cell = each.cell_of(first);
    return words == "tz" || words == "timezone" || words == "time zone" ||
           (cell.find_first_of("+-") == 0 && cell.size() > 4 &&
            is_timestamp("2000-01-01 00:00:00" + cell));
  });
  if (zones == columns.end() || !is_timestamp(times.cell_of(first) + "+01:00")) {
    return {};
  }
  for (auto row = table.next(); row; row = table.next()) {
    if (times.time_of(*row) && zones->cell_of(*row) != zones->cell_of(first)) {
      return refuse({.problem = "its offsets from UTC change, but have a column of their own",
                     .edit = "append them to the times, as in 2026-01-31 18:17:03+01:00"});
    }
  }
  return {};
}

class LayoutFinder {
 public:
  LayoutFinder(const TraceTable& table, const TraceForm& form, bool is_day_first, Refuser& refuse)
      : table_(table),
        form_(form),
        refuse_(refuse),
        sample_(sample_of(table)),
        columns_(columns_in(table.header(), sample_)) {
    for (TraceColumn& column : columns_) {
      column.is_day_first = is_day_first;
    }
  }

  [[nodiscard]] Result<TraceLayout> find() const {
    TRY(check_separator());
    TRY_ASSIGN(TraceColumns named,
               columns_named(form_.column, columns_, "arrival-column", refuse_));
    TRY(series_columns());
    if (form_.meaning) {
      return form_.meaning >= Meaning::kRates ? series(named) : operations(named);
    }
    const auto names_rate = [](const auto& each) { return rate_unit_of(each.name).has_value(); };
    if (named.empty() && columns_.size() <= 2) {
      std::ranges::copy_if(columns_, std::back_inserter(named), names_rate);
      named.resize(named.size() == 1 ? 1 : 0);
    }
    if (!named.empty() && std::ranges::all_of(named, names_rate)) {
      return series(named);
    }
    if (const TraceColumn& only = columns_.front();
        columns_.size() == 1 && (only.name.empty() || time_name(only.name) || is_absolute(only))) {
      return operations(named);
    }
    TraceOptions meanings = one_of("arrival-as", {"times", "rates", "counts", "counter"});
    const TraceColumns times = time_columns(columns_, sample_);
    if (!times.empty() && !is_absolute(times.front())) {
      meanings.push_back({"arrival-as", "gaps"});
    }
    return refuse_(
        {.problem = "a row may be one operation or a sample of the load", .options = meanings});
  }

 private:
  using Meaning = TraceForm::Meaning;

  [[nodiscard]] const Cells& first_row() const { return sample_.front(); }

  [[nodiscard]] bool is_absolute(const TraceColumn& column) const {
    return column.time_of(first_row()).value_or(Timestamp()).is_absolute;
  }

  [[nodiscard]] Result<void> check_separator() const {
    const std::string& cell = first_row().front();
    const std::size_t space = cell.rfind(' ');
    if (columns_.empty()) {
      return refuse_({.problem = "its rows are empty"});
    }
    if (table_.separator() == kNoSeparator && space != std::string::npos &&
        cell.find_first_of("0123456789") == 0 && parse_trace_value(cell.substr(space + 1)) &&
        !is_timestamp(cell) && (!parse_trace_value(cell) || table_.header().empty())) {
      TraceTable table = table_;
      table.next();
      return refuse_({.line = table.line_number(),
                      .problem = in_quotes(cell) + " has spaces between its columns or digits",
                      .edit = "separate columns with commas or tabs"});
    }
    return {};
  }

  /// The column of --arrival-time, or else the only one of `candidates` that can be meant.
  [[nodiscard]] Result<TraceColumn> times_among(const TraceColumns& candidates,
                                                bool is_series) const {
    if (!form_.time.empty()) {
      const std::size_t colon = form_.time.rfind(':');
      const auto unit =
          colon == std::string::npos ? std::nullopt : parse_time_unit(form_.time.substr(colon + 1));
      TRY_ASSIGN(TraceColumn times, column_named(unit ? form_.time.substr(0, colon) : form_.time,
                                                 candidates, "arrival-time", refuse_));
      times.unit = unit ? unit : times.unit;
      return times;
    }
    const TraceColumns found = time_columns(candidates, sample_);
    if (found.size() == 1 || columns_.size() == 1) {
      return found.empty() ? columns_.front() : found.front();
    }
    TraceOptions options =
        one_of(is_series ? "arrival-time" : "arrival-column", found.empty() ? candidates : found);
    if (is_series) {
      options.push_back({"arrival-time", kNoColumn});
    }
    return refuse_({.problem = "cannot tell which column has the times", .options = options});
  }

  /// Whether "0,25" or "18:17:03,250" may be one time, although it was split into two cells.
  [[nodiscard]] bool may_have_decimal_comma(const TraceColumn& times) const {
    const std::size_t last = times.clock.value_or(times.index);
    const auto may = [&](const Cells& row) {
      return row.size() > std::max(last + 1, table_.header().size()) &&
             is_timestamp(times.cell_of(row) + "," + row[last + 1]) && !row[last + 1].empty();
    };
    return table_.separator() == ',' && times.time_of(first_row()) &&
           std::ranges::any_of(sample_, may);
  }

  [[nodiscard]] Result<TraceLayout> operations(const TraceColumns& named) const {
    if (named.size() > 1) {
      return refuse_({.problem = "only one column can have the times",
                      .options = one_of("arrival-column", named)});
    }
    TRY_ASSIGN(TraceColumn times,
               named.empty() ? times_among(columns_, false) : Result<TraceColumn>(named.front()));
    times.unit = form_.unit ? form_.unit : times.unit;
    if (named.empty() && may_have_decimal_comma(times)) {
      return refuse_({.problem = "the comma after the time may be a decimal mark or begin a column",
                      .edit = "write a decimal mark as a point",
                      .options = one_of("arrival-column", {times.argument})});
    }
    if (form_.meaning != Meaning::kGaps && time_name(times.name).value_or(TimeName()).is_gap) {
      return refuse_({.problem = fmt::format("column {} has no times", times.label()),
                      .options = one_of("arrival-as", {"gaps"})});
    }
    if (times.lacks_unit(first_row())) {
      return refuse_({.problem = fmt::format("the unit of column {} is not known", times.label()),
                      .options = one_of("arrival-unit", {"s", "ms", "us", "ns"})});
    }
    TRY(check_zones(table_, columns_, times, refuse_));
    return TraceLayout(times);
  }

  /// `others` are the columns that have no meaning yet.
  [[nodiscard]] Result<std::optional<TraceColumn>> times_of_series(
      const TraceColumns& others) const {
    if (form_.time == kNoColumn ||
        (form_.time.empty() && (others.empty() || columns_.size() == 1))) {
      return std::optional<TraceColumn>();
    }
    TRY_ASSIGN(const TraceColumn times, times_among(others, true));
    if (times.lacks_unit(first_row())) {
      return refuse_({.problem = fmt::format("the unit of column {} is not known", times.label()),
                      .options = one_of("arrival-time", {times.argument + ":s",
                                                         times.argument + ":ms", kNoColumn})});
    }
    TRY(check_zones(table_, columns_, times, refuse_));
    return std::optional(times);
  }

  /// The sample, and the rows in which the columns that it lacks begin.
  [[nodiscard]] std::vector<Cells> sample_with(TraceColumns columns) const {
    std::vector<Cells> rows = sample_;
    TraceTable table = table_;
    for (auto row = table.next(); row && !columns.empty(); row = table.next()) {
      if (std::erase_if(columns, [&](const auto& each) { return !each.cell_of(*row).empty(); }) >
          0) {
        rows.push_back(*row);
      }
    }
    return rows;
  }

  /// The only one of `others` that has numbers.
  [[nodiscard]] Result<TraceColumns> values_among(const TraceColumns& others) const {
    const std::vector<Cells> rows = sample_with(others);
    TraceColumns found = others;
    std::erase_if(found, [&rows](const TraceColumn& each) {
      return std::ranges::none_of(
          rows, [&each](const Cells& row) { return is_meant_as_value(each.cell_of(row)); });
    });
    if (found.empty()) {
      return refuse_({.problem = "no column beside the times has numbers",
                      .edit = "export the rates or counts too"});
    }
    if (found.size() == 1) {
      return found;
    }
    TraceOptions options = one_of("arrival-column", found);
    if (options.size() == found.size()) {
      std::string sum;
      for (const TraceColumn& each : found) {
        sum += (sum.empty() ? "" : ",") + each.argument;
      }
      options.push_back({"arrival-column", sum});
    }
    return refuse_({.problem = "several columns have numbers", .options = options});
  }

  [[nodiscard]] Result<TraceColumns> series_columns() const {
    TRY_ASSIGN(TraceColumns named, columns_named(form_.series == kNoColumn ? "" : form_.series,
                                                 columns_, "arrival-series", refuse_));
    for (const TraceColumn& column : named) {
      const auto is_empty = [&column](const Cells& row) { return column.cell_of(row).empty(); };
      if (std::ranges::all_of(sample_with({column}), is_empty)) {
        return refuse_({.problem = fmt::format("column {} has no labels", column.label()),
                        .edit = "export the name of each row's series",
                        .needs_all_rows = true});
      }
    }
    return named;
  }

  [[nodiscard]] Result<TraceLayout> series(const TraceColumns& values) const {
    SeriesLayout layout{.form = form_, .values = values};
    layout.form.meaning = form_.meaning.value_or(Meaning::kRates);
    TRY_ASSIGN(layout.series, series_columns());
    layout.unused = without(without(columns_, values), layout.series);
    TRY_ASSIGN(layout.times, times_of_series(layout.unused));
    if (layout.times) {
      layout.unused = without(layout.unused, {*layout.times});
    }
    if (values.empty()) {
      TRY_ASSIGN(layout.values, values_among(layout.unused));
      layout.unused = without(layout.unused, layout.values);
    }
    TRY(set_units(layout));
    return TraceLayout(layout);
  }

  /// The time per which the column's first value says that it counts.
  [[nodiscard]] std::optional<load::Duration> unit_in_cells(const TraceColumn& column) const {
    for (const Cells& row : sample_) {
      if (const auto value = parse_trace_value(column.cell_of(row))) {
        return value->per;
      }
    }
    return std::nullopt;
  }

  [[nodiscard]] Result<void> set_units(SeriesLayout& layout) const {
    const bool are_rates = layout.form.meaning == Meaning::kRates;
    if (!are_rates && form_.unit && layout.times) {
      return refuse_(
          {.problem = "its times say how long each row lasts", .edit = "leave out --arrival-unit"});
    }
    layout.row_length = are_rates ? 1s : form_.unit.value_or(1s);
    for (TraceColumn& column : layout.values) {
      const auto stated = unit_in_cells(column) ? unit_in_cells(column) : rate_unit_of(column.name);
      column.unit = !are_rates ? 1s : form_.unit ? form_.unit : stated;
      if (!column.unit && !is_plain_name(column.name)) {
        return refuse_({.problem = fmt::format("the time per which column {} counts is not known",
                                               column.label()),
                        .options = one_of("arrival-unit", {"s", "min", "5min", "h", "d"})});
      }
    }
    return {};
  }

  const TraceTable& table_;
  const TraceForm& form_;
  Refuser& refuse_;
  std::vector<Cells> sample_;
  TraceColumns columns_;
};

}  // namespace

Result<TraceLayout> layout_of(const TraceTable& table, const TraceForm& form, bool is_day_first,
                              Refuser& refuse) {
  return LayoutFinder(table, form, is_day_first, refuse).find();
}

}  // namespace raftperf::run
