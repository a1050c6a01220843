// SPDX-License-Identifier: Apache-2.0
#include "plan/rate_series.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <utility>

#include "base/prefixed.h"
#include "base/units.h"

namespace raftperf::run {
namespace {

using namespace std::chrono_literals;

struct SeriesRow {
  load::Duration time{0};
  double value = 0;  ///< A rate is per second.
  std::size_t line = 0;
};
/// By the name of the series and the column.
using SeriesRows = std::map<std::pair<std::string, std::size_t>, std::vector<SeriesRow>>;

double in_seconds(load::Duration time) { return std::chrono::duration<double>(time).count(); }

/// The mark in "1.200" may group thousands, unless another value shows that it is decimal.
class GroupingDoubts {
 public:
  void note(const std::string& cell, char separator, std::size_t line) {
    const std::size_t at = cell.find_first_of(",.");
    if (at == std::string::npos) {
      return;
    }
    const bool is_decimal =
        cell[at] == '.' ? separator == ',' || separator == kNoSeparator : separator == ';';
    std::string& doubt =
        by_mark_.try_emplace(cell[at], fmt::format("{}: {}", line, in_quotes(cell))).first->second;
    if (is_decimal || at == 0 || at > 3 || cell.size() != at + 4 || cell.front() == '0') {
      doubt.clear();
    }
  }

  [[nodiscard]] Result<void> check() const {
    for (const auto& [mark, doubt] : by_mark_) {
      if (!doubt.empty()) {
        return Error{doubt +
                     " may have a decimal mark or group thousands; save it without grouping"};
      }
    }
    return {};
  }

 private:
  std::map<char, std::string> by_mark_;
};

/// An error begins with the line.
Result<SeriesRows> read_series_rows(TraceTable& table, const SeriesLayout& layout) {
  SeriesRows all;
  GroupingDoubts doubts;
  const Cells first_row = TraceTable(table).next().value();
  const std::size_t width = table.header().empty() ? first_row.size() : table.header().size();
  const auto first_time = layout.times ? layout.times->time_of(first_row) : std::nullopt;
  for (auto row = table.next(); row; row = table.next()) {
    if (!all.empty() && is_total(*row, first_row)) {
      continue;
    }
    const auto mistake = [&](const TraceColumn& column, std::string_view what) {
      return Error{
          fmt::format("{}: {} {}", table.line_number(), in_quotes(column.cell_of(*row)), what)};
    };
    if (row->size() > width && !row->back().empty()) {
      return mistake(layout.values.front(),
                     "stands in a row with too many cells; quote or remove commas");
    }
    const auto time = layout.times ? layout.times->time_of(*row) : std::nullopt;
    if (layout.times && (!time || !first_time || time->is_absolute != first_time->is_absolute)) {
      return mistake(*layout.times, "is not a time like the others; example: 2026-01-31 18:17:03");
    }
    for (const TraceColumn& column : layout.values) {
      std::string cell = column.cell_of(*row);
      doubts.note(cell, table.separator(), table.line_number());
      std::ranges::replace(cell, ',', '.');
      const auto value = parse_digits<double>(cell);
      if (!value || !std::isfinite(*value) || *value < 0) {
        return mistake(column, "is not a rate or a count; write a plain number, or 0 for none");
      }
      auto& rows = all[{layout.series ? layout.series->cell_of(*row) : "", column.index}];
      rows.push_back({.time = time ? time->value : layout.row_length * std::ssize(rows),
                      .value = *value / in_seconds(column.unit.value_or(1s)),
                      .line = table.line_number()});
    }
  }
  if (table.ends_in_quotes()) {
    return Error{fmt::format("{}: a quote after this line is not closed", table.line_number())};
  }
  TRY(doubts.check());
  return all;
}

/// Adds by how much one series changes the rate per second, and when. An error begins with the
/// line.
Result<void> add_changes(std::vector<SeriesRow>& rows, const SeriesLayout& layout,
                         std::map<load::Duration, long double>& changes) {
  constexpr int kHoleFrom = 10;  // Times the usual distance.
  std::ranges::stable_sort(rows, {}, &SeriesRow::time);
  std::vector<load::Duration> gaps;
  for (std::size_t i = 1; i < rows.size(); ++i) {
    gaps.push_back(rows[i].time - rows[i - 1].time);
    if (gaps.back() == 0s) {
      return Error{fmt::format(
          "{}: two rows have the same time; to add several series up, name the column that tells "
          "them apart with --arrival-series",
          rows[i].line)};
    }
  }
  std::ranges::sort(gaps);
  const load::Duration usual = gaps.empty() ? layout.row_length : gaps[(gaps.size() - 1) / 2];
  const bool is_counter = layout.meaning == TraceForm::Meaning::kCounter;
  for (std::size_t i = 0; i + (is_counter ? 1 : 0) < rows.size(); ++i) {
    const load::Duration length = i + 1 < rows.size() ? rows[i + 1].time - rows[i].time : usual;
    const double amount = is_counter ? rows[i + 1].value - rows[i].value : rows[i].value;
    const double per_s =
        layout.meaning == TraceForm::Meaning::kRates ? amount : amount / in_seconds(length);
    if (amount < 0) {
      return Error{fmt::format(
          "{}: the counter falls; split the file there, or use --arrival-as rates or counts",
          rows[i + 1].line)};
    }
    if (per_s > kSeriesRateMax) {
      return Error{fmt::format("{}: that is more than any client can send", rows[i].line)};
    }
    if (!layout.allows_holes && length / kHoleFrom > usual) {
      return Error{fmt::format(
          "{}: no row follows for {}, or the clock was changed; add rows, or --arrival-as rates to "
          "hold the rate that long",
          rows[i].line, format_duration(length))};
    }
    changes[rows[i].time] += per_s;
    changes[rows[i].time + length] -= per_s;
  }
  return {};
}

}  // namespace

Result<RateSeries> read_rate_series(TraceTable table, const SeriesLayout& layout,
                                    const std::string& file) {
  TRY_ASSIGN(SeriesRows all, prefixed(file + ":", read_series_rows(table, layout)));
  std::map<load::Duration, long double> changes;
  for (auto& [key, rows] : all) {
    TRY(prefixed(file + ":", add_changes(rows, layout, changes)));
  }
  constexpr std::chrono::hours kOffsetsMax{24 * 365};
  if (const load::Duration first = changes.empty() ? 0s : changes.begin()->first;
      first > 1h && first < kOffsetsMax && changes.rbegin()->first - first < first / 1000) {
    return Error{file +
                 ": its times may be a spreadsheet's serial dates; save them as 2026-01-31 "
                 "18:17:03, or count them from 0"};
  }
  RateSeries series;
  long double per_s = 0;
  long double due = 0;
  for (const auto& [time, change] : changes) {
    const load::Duration edge = time - changes.begin()->first;
    due +=
        series.edges.empty() ? 0 : std::max(0.0L, per_s) * in_seconds(edge - series.edges.back());
    series.edges.push_back(edge);
    series.before.push_back(static_cast<std::uint64_t>(std::min(std::round(due), 1e18L)));
    per_s += change;
    series.highest_per_s = std::max(series.highest_per_s, static_cast<double>(per_s));
  }
  if (series.before.empty() || series.before.back() == 0) {
    return Error{file + ": its values add up to no operation"};
  }
  return series;
}

}  // namespace raftperf::run
