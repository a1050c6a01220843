// SPDX-License-Identifier: Apache-2.0
#include "plan/rate_series.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <utility>

#include "base/units.h"
#include "plan/timestamp.h"

namespace raftperf::run {
namespace {

using namespace std::chrono_literals;

constexpr double kSeriesRateMax = 1e9;  // Per second. A day of it still fits a double exactly.

struct RateRow {
  load::Duration time{0};
  double per_s = 0;
};

double in_seconds(load::Duration time) { return std::chrono::duration<double>(time).count(); }

/// The distances between neighbours, in rising order.
std::vector<load::Duration> sorted_gaps(std::vector<load::Duration> times) {
  std::ranges::sort(times);
  std::vector<load::Duration> gaps;
  for (std::size_t i = 1; i < times.size(); ++i) {
    gaps.push_back(times[i] - times[i - 1]);
  }
  std::ranges::sort(gaps);
  return gaps;
}

struct RowSpacing {
  bool is_even = false;    ///< Four of five distances are within 5 % of the usual one.
  bool is_sparse = false;  ///< That is about a second or more.
};

/// With `merges_equal`, rows of one time count once, as in an export of several series.
RowSpacing spacing_of(const std::vector<Cells>& sample, const TimeColumn& column,
                      bool merges_equal) {
  std::vector<load::Duration> times;
  for (const Cells& row : sample) {
    if (const auto time = parse_timestamp(column.cell_of(row), column.unit)) {
      times.push_back(time->value);
    }
  }
  std::vector<load::Duration> gaps = sorted_gaps(times);
  std::erase_if(gaps, [merges_equal](load::Duration gap) { return merges_equal && gap == 0s; });
  if (gaps.empty() || gaps[gaps.size() / 2] == 0s) {
    return {};
  }
  const load::Duration usual = gaps[gaps.size() / 2];
  const auto near = std::ranges::count_if(
      gaps, [usual](load::Duration gap) { return std::chrono::abs(gap - usual) <= usual / 20; });
  return {.is_even = 5 * near >= 4 * std::ssize(gaps), .is_sparse = usual >= 950ms};
}

/// Whether the column could hold rates: it has numbers, which do not merely count the rows.
bool holds_quantities(const std::vector<Cells>& sample, std::size_t index) {
  const TimeColumn column{.index = index};
  std::vector<double> numbers;
  for (const Cells& row : sample) {
    std::string cell = column.cell_of(row);
    std::erase(cell, ',');
    if (const auto number = parse_digits<double>(cell.substr(0, cell.find(' ')))) {
      numbers.push_back(*number);
    }
  }
  const bool counts_rows = std::ranges::adjacent_find(numbers, [](double a, double b) {
                             return b != a + 1;
                           }) == numbers.end();
  return 2 * numbers.size() > sample.size() && !counts_rows;
}

/// With the rates' cells emptied, so that they are not taken for the times.
Result<std::optional<TimeColumn>> times_beside(std::size_t rates, Cells header,
                                               std::vector<Cells> sample) {
  bool has_other_cells = false;
  for (Cells& row : sample) {
    row.resize(std::max(row.size(), rates + 1));
    row[rates].clear();
    has_other_cells = has_other_cells || std::ranges::count(row, "") < std::ssize(row);
  }
  if (!has_other_cells) {
    return std::optional<TimeColumn>();
  }
  if (rates < header.size()) {
    header[rates].clear();
  }
  const auto times = find_time_column(header, sample);
  if (!times || times->index == rates || times->has_unknown_unit) {
    return Error{
        "cannot tell when each rate begins; call that column `timestamp`, or `time_ms` and the "
        "like for offsets"};
  }
  return std::optional(*times);
}

Result<std::optional<RateColumns>> with_rates_in(const std::string& name, const Cells& header,
                                                 const std::vector<Cells>& sample) {
  TRY_ASSIGN(TimeColumn rates, column_named(name, header, sample));
  rates.clock.reset();
  // "requests/min" states a unit, and "rate over 5 min" does not.
  if (rates.name.find('/') == std::string::npos && rates.name.find("per") == std::string::npos) {
    rates.unit.reset();
  }
  TRY_ASSIGN(auto times, times_beside(rates.index, header, sample));
  return std::optional(RateColumns{.rates = std::move(rates), .times = std::move(times)});
}

/// A number whose comma or point may group thousands has two readings.
Result<double> read_rate(std::string cell, char separator) {
  const std::size_t mark = cell.find_first_of(separator == ';' ? ",." : ",");
  if (mark >= 1 && mark <= 3 && cell.size() == mark + 4 && cell.front() != '0' &&
      (separator != ';' || cell[mark] == '.')) {
    return Error{"may have a decimal mark or group thousands; save the rates without grouping"};
  }
  std::ranges::replace(cell, ',', '.');
  const auto rate = parse_digits<double>(cell);
  if (!rate || !std::isfinite(*rate) || *rate < 0) {
    return Error{"is not a rate; write a plain number, or 0 for none"};
  }
  return *rate;
}

Result<std::vector<RateRow>> read_rate_rows(TraceTable& table, const RateColumns& columns,
                                            load::Duration per, const std::string& file) {
  std::vector<RateRow> rows;
  std::optional<Cells> first_row;
  std::optional<bool> is_absolute;
  for (auto row = table.next(); row; row = table.next()) {
    if (first_row && is_total(*row, *first_row)) {
      continue;
    }
    first_row = first_row ? first_row : row;
    const auto mistake = [&](const TimeColumn& column, std::string_view what) {
      return Error{fmt::format("{}:{}: {} {}", file, table.line_number(),
                               in_quotes(column.cell_of(*row)), what)};
    };
    const std::size_t width = table.header().empty() ? first_row->size() : table.header().size();
    if (row->size() > width && !row->back().empty()) {
      return mistake(columns.rates, "stands in a row with too many cells; quote or remove commas");
    }
    const auto rate = read_rate(columns.rates.cell_of(*row), table.separator());
    if (!rate || *rate / in_seconds(per) > kSeriesRateMax) {
      return mistake(columns.rates, rate ? "is more than any client can send" : rate.error());
    }
    RateRow& read = rows.emplace_back(RateRow{1s * std::ssize(rows), *rate / in_seconds(per)});
    if (const auto& times = columns.times) {
      const auto time = parse_timestamp(times->cell_of(*row), times->unit);
      if (!time || time->is_absolute != is_absolute.value_or(time->is_absolute)) {
        return mistake(*times, "is not a time like the others; example: 2026-01-31 18:17:03");
      }
      is_absolute = time->is_absolute;
      read.time = time->value;
    }
  }
  if (table.ends_in_quotes()) {
    return Error{fmt::format("{}: a quote after line {} is not closed", file, table.line_number())};
  }
  return rows;
}

}  // namespace

Result<std::optional<RateColumns>> find_rate_columns(const Cells& header,
                                                     const std::vector<Cells>& sample,
                                                     const TraceForm& form) {
  const bool are_rates = form.meaning == TraceForm::Meaning::kRates;
  if (!form.column.empty() && (are_rates || (!form.meaning && names_rate(form.column)))) {
    return with_rates_in(form.column, header, sample);
  }
  if (form.meaning && !are_rates) {
    return std::optional<RateColumns>();
  }
  const auto times = form.column.empty() ? find_time_column(header, sample)
                                         : column_named(form.column, header, sample);
  const std::size_t width = std::max(header.size(), sample.front().size());
  std::vector<std::size_t> named;
  std::vector<std::size_t> numeric;
  for (std::size_t i = 0; i < width; ++i) {
    if (i < header.size() && names_rate(header[i])) {
      named.push_back(i);
    } else if (times && i != times->index && holds_quantities(sample, i)) {
      numeric.push_back(i);
    }
  }
  const std::vector<std::size_t>& likely = named.empty() ? numeric : named;
  const RowSpacing spacing = times ? spacing_of(sample, *times, !named.empty()) : RowSpacing();
  const bool is_series = spacing.is_even && spacing.is_sparse;
  if (are_rates && (width == 1 || likely.size() == 1)) {
    return with_rates_in(std::to_string(width == 1 ? 1 : likely.front() + 1), header, sample);
  }
  if (are_rates) {
    return Error{"cannot tell which column has the rates; name it with --arrival-column"};
  }
  if (named.size() == 1 && is_series && times->index != named.front() && form.column.empty()) {
    return with_rates_in(std::to_string(named.front() + 1), header, sample);
  }
  const bool may_be_series = spacing.is_even || spacing.is_sparse || width == 1;
  if (named.empty() ? is_series && !numeric.empty() : may_be_series) {
    return Error{fmt::format(
        "each row may be a rate or one operation; add --arrival-as rates --arrival-column {}, or "
        "--arrival-as times",
        column_name(header, likely.front()))};
  }
  return std::optional<RateColumns>();
}

Result<RateSeries> read_rate_series(TraceTable table, const RateColumns& columns,
                                    load::Duration per, const std::string& file) {
  TRY_ASSIGN(std::vector<RateRow> rows, read_rate_rows(table, columns, per, file));
  std::ranges::sort(rows, {}, &RateRow::time);
  RateSeries series{.edges = {}, .before = {0}};
  for (const RateRow& row : rows) {
    series.edges.push_back(row.time - rows.front().time);
  }
  const std::vector<load::Duration> gaps = sorted_gaps(series.edges);
  if (!gaps.empty() && gaps.front() == 0s) {
    return Error{
        file +
        ": two rows have the same time; keep one series of rates, or add --arrival-as times"};
  }
  series.edges.push_back(series.edges.back() + (gaps.empty() ? 1s : gaps[(gaps.size() - 1) / 2]));
  double due = 0;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    due += rows[i].per_s * in_seconds(series.edges[i + 1] - series.edges[i]);
    series.before.push_back(static_cast<std::uint64_t>(std::round(due)));
    series.highest_per_s = std::max(series.highest_per_s, rows[i].per_s);
  }
  if (series.before.back() == 0) {
    return Error{file + ": its rates add up to no operation"};
  }
  return series;
}

}  // namespace raftperf::run
