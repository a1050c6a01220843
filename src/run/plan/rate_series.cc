// SPDX-License-Identifier: Apache-2.0
#include "plan/rate_series.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <utility>

#include "base/collections.h"
#include "base/text_encoding.h"
#include "base/units.h"
#include "plan/trace_filter.h"
#include "plan/trace_labels.h"
#include "plan/trace_value.h"

namespace raftperf::run {
namespace {

using namespace std::chrono_literals;

struct SeriesRow {
  load::Duration time{0};
  double value = 0;  ///< A rate is per second. NaN for an empty cell that has no value.
  std::uint32_t line = 0;
  std::uint32_t number = 0;  ///< Among the rows that were read, from 0.
};
/// The rows of each series, by its name and column.
using SeriesRows = std::map<std::pair<std::string, std::size_t>, std::vector<SeriesRow>>;

/// The mark in "1.200" may group thousands, unless another value shows that it is decimal.
class GroupingAmbiguity {
 public:
  void note(const std::string& cell, char separator, std::size_t line) {
    const std::size_t at = cell.find_first_of(",.");
    if (at == std::string::npos) {
      return;
    }
    const bool is_decimal =
        cell[at] == '.' ? separator == ',' || separator == kNoSeparator : separator == ';';
    auto& caveat = by_mark_.try_emplace(cell[at], line, cell).first->second;
    if (is_decimal || at == 0 || at > 3 || cell.size() != at + 4 || cell.front() == '0') {
      caveat.first = 0;
    }
  }

  [[nodiscard]] Result<void> check(Refuser& refuse) const {
    for (const auto& [mark, caveat] : by_mark_) {
      if (caveat.first != 0) {
        return refuse(
            {.line = caveat.first,
             .problem = in_quotes(caveat.second) + " may have a decimal mark or group thousands",
             .edit = "save it without grouping",
             .needs_all_rows = true});
      }
    }
    return {};
  }

 private:
  /// The first line and cell with the mark; the line is 0 once the mark is known to be decimal.
  std::map<char, std::pair<std::size_t, std::string>> by_mark_;
};

/// By how much the rate per second changes, and when.
using RateChanges = std::map<load::Duration, long double>;

class SeriesReader {
 public:
  SeriesReader(const SeriesLayout& layout, Refuser& refuse)
      : layout_(layout),
        form_(layout.form),
        refuse_(refuse),
        labels_(form_.series == kNoColumn ? TraceColumns() : layout.unused) {}

  Result<RateChanges> read(TraceTable& table) {
    const TraceTable start = table;
    TRY(read_rows(table));
    std::vector<load::Duration> gaps;
    for (auto& [key, rows] : all_) {
      if (!std::ranges::is_sorted(rows, {}, &SeriesRow::time)) {
        std::ranges::stable_sort(rows, {}, &SeriesRow::time);
      }
      TRY(check_labels(rows, start));
      TRY(merge_equal_times(rows));
      for (std::size_t i = 1; i < rows.size(); ++i) {
        gaps.push_back(rows[i].time - rows[i - 1].time);
      }
      std::erase_if(rows, [](const SeriesRow& row) { return std::isnan(row.value); });
    }
    const auto median = gaps.begin() + (std::ssize(gaps) - 1) / 2;
    std::ranges::nth_element(gaps, median);
    const load::Duration usual = gaps.empty() ? layout_.row_length : *median;
    RateChanges changes;
    for (const auto& [key, rows] : all_) {
      TRY(add_changes(rows, usual, changes));
    }
    return changes;
  }

 private:
  using Meaning = TraceForm::Meaning;
  using Missing = TraceForm::Missing;

  [[nodiscard]] bool is(Meaning meaning) const { return form_.meaning == meaning; }

  Result<double> value_of(const TraceColumn& column, const Cells& row, const TraceTable& table) {
    const std::string cell = column.cell_of(row);
    const std::size_t line = table.line_number();
    if (cell.empty() && !form_.missing && !is(Meaning::kCounter)) {
      return refuse_({.line = line,
                      .problem = fmt::format("column {} has no value", column.label()),
                      .options = one_of("arrival-missing", {"zero", "hold"})});
    }
    if (cell.empty()) {
      return form_.missing == Missing::kZero && !is(Meaning::kCounter) ? 0 : std::nan("");
    }
    const auto value = parse_trace_value(cell);
    if (!value) {
      return refuse_({.line = line,
                      .problem = in_quotes(cell) + " is not a rate or a count",
                      .edit = "export plain numbers, and leave a missing one empty"});
    }
    if (value->per && (!is(Meaning::kRates) || value->per != column.unit)) {
      return refuse_({.line = line,
                      .problem = in_quotes(cell) + " is a rate in another unit than its column",
                      .edit = "export plain numbers",
                      .options = one_of("arrival-as", {"rates"})});
    }
    ambiguity_.note(value->digits, table.separator(), line);
    return value->number / load::seconds(column.unit.value_or(1s));
  }

  Result<void> read_rows(TraceTable& table) {
    const Cells first_row = TraceTable(table).next().value();
    const std::size_t width = table.header().empty() ? first_row.size() : table.header().size();
    const auto first_time = layout_.times ? layout_.times->time_of(first_row) : std::nullopt;
    std::uint32_t number = 0;
    for (auto row = table.next(); row; row = table.next(), ++number) {
      const auto line = static_cast<std::uint32_t>(table.line_number());
      if (row->size() > width && !row->back().empty()) {
        return refuse_({.line = line,
                        .problem = "the row has too many cells",
                        .edit = "quote or remove the commas in its values"});
      }
      const auto time = layout_.times ? layout_.times->time_of(*row) : std::nullopt;
      if (layout_.times && (!time || time->is_absolute != first_time->is_absolute)) {
        return refuse_(layout_.times->not_a_time(*row, line));
      }
      std::string series;
      for (const TraceColumn& column : layout_.series) {
        series += ascii_lower(column.cell_of(*row)) + kNoSeparator;
      }
      for (const TraceColumn& column : layout_.values) {
        TRY_ASSIGN(const double value, value_of(column, *row, table));
        auto& rows = all_[{series, column.index}];
        rows.push_back({.time = time ? time->value : layout_.row_length * std::ssize(rows),
                        .value = value,
                        .line = line,
                        .number = number});
      }
      labels_.note(*row);
    }
    TRY(table.check_end(refuse_));
    return ambiguity_.check(refuse_);
  }

  /// Rows of several series that are read as one would cut each other short.
  Result<void> check_labels(const std::vector<SeriesRow>& rows, const TraceTable& table) {
    using Evidence = SeriesLabels::Evidence;
    auto numbers = to_vector<std::uint32_t>(rows, &SeriesRow::number);
    std::size_t equal_times = 0;
    for (std::size_t i = 1; i < rows.size(); ++i) {
      equal_times += rows[i].time == rows[i - 1].time ? 1U : 0U;
    }
    if (is(Meaning::kCounts) && 2 * equal_times >= rows.size()) {
      return {};  // The series share their times, so their counts simply add up.
    }
    const Evidence evidence = is(Meaning::kCounts)   ? Evidence::kAlternating
                              : equal_times > 0      ? Evidence::kAny
                              : form_.series.empty() ? Evidence::kWords
                                                     : Evidence::kAlternating;
    const TraceColumns found = labels_.dividing(numbers, evidence);
    if (found.empty()) {
      return {};
    }
    const TraceColumn& column = found.front();
    TraceOptions options;
    std::string series;
    for (const TraceColumn& each : layout_.series) {
      series += each.argument + ",";
    }
    options.push_back({"arrival-series", series + column.argument});
    if (series.empty()) {
      options.push_back({"arrival-series", kNoColumn});
    }
    if (form_.where.empty()) {
      append(options, filters_on(column, table));
    }
    return refuse_({.problem = fmt::format("column {} may name several series, and the load may "
                                           "be their sum or one of them",
                                           column.label()),
                    .options = options});
  }

  Result<void> merge_equal_times(std::vector<SeriesRow>& rows) {
    std::size_t last = 0;
    for (std::size_t i = 1; i < rows.size(); ++i) {
      if (rows[i].time != rows[last].time) {
        rows[++last] = rows[i];
      } else if (!is(Meaning::kCounts)) {
        return refuse_({.line = rows[i].line,
                        .problem = fmt::format("its time repeats that of line {}", rows[last].line),
                        .edit = "delete one of them, or add a column that names their series"});
      } else if (!std::isnan(rows[i].value)) {
        rows[last].value = rows[i].value + (std::isnan(rows[last].value) ? 0 : rows[last].value);
      }
    }
    rows.resize(last + 1);
    return {};
  }

  Result<void> add_changes(const std::vector<SeriesRow>& rows, load::Duration usual,
                           RateChanges& changes) {
    constexpr double kHoleFrom = 1.8;  // One missing row doubles the distance, give or take jitter.
    const bool is_counter = is(Meaning::kCounter);
    auto estimated_limit = changes.begin();  // A hint, which saves a search for each row.
    for (std::size_t i = 0; i + (is_counter ? 1 : 0) < rows.size(); ++i) {
      load::Duration length = i + 1 < rows.size() ? rows[i + 1].time - rows[i].time : usual;
      if (!is_counter && load::seconds(length) > kHoleFrom * load::seconds(usual)) {
        if (!form_.missing) {
          return refuse_({.line = rows[i].line,
                          .problem = fmt::format("no row of its series follows for {}, or the "
                                                 "clock was changed",
                                                 format_duration(length)),
                          .options = one_of("arrival-missing", {"zero", "hold"})});
        }
        length = form_.missing == Missing::kZero ? usual : length;
      }
      const double amount = is_counter ? rows[i + 1].value - rows[i].value : rows[i].value;
      const double per_s = is(Meaning::kRates) ? amount : amount / load::seconds(length);
      if (amount < 0) {
        return refuse_({.line = rows[i + 1].line,
                        .problem = "the counter falls",
                        .edit = "if it was reset, export its rate instead"});
      }
      if (per_s > kSeriesRateMax) {
        return refuse_({.line = rows[i].line, .problem = "that is more than any client can send"});
      }
      estimated_limit = changes.try_emplace(estimated_limit, rows[i].time);
      estimated_limit->second += per_s;
      estimated_limit = changes.try_emplace(std::next(estimated_limit), rows[i].time + length);
      estimated_limit->second -= per_s;
    }
    return {};
  }

  const SeriesLayout& layout_;
  const TraceForm& form_;
  Refuser& refuse_;
  SeriesLabels labels_;
  GroupingAmbiguity ambiguity_;
  SeriesRows all_;
};

}  // namespace

Result<RateSeries> read_rate_series(TraceTable& table, const SeriesLayout& layout,
                                    Refuser& refuse) {
  TRY_ASSIGN(const RateChanges changes, SeriesReader(layout, refuse).read(table));
  constexpr std::chrono::hours kOffsetsMax{24 * 365};
  if (const load::Duration first = changes.empty() ? 0s : changes.begin()->first;
      first > 1h && first < kOffsetsMax && changes.rbegin()->first - first < first / 1000) {
    return refuse({.problem = "its times may be a spreadsheet's serial dates",
                   .edit = "save them as 2026-01-31 18:17:03, or count them from 0",
                   .needs_all_rows = true});
  }
  RateSeries series;
  long double per_s = 0;
  long double due = 0;
  for (const auto& [time, change] : changes) {
    const load::Duration estimated_limit = time - changes.begin()->first;
    due += series.edges.empty()
               ? 0
               : std::max(0.0L, per_s) * load::seconds(estimated_limit - series.edges.back());
    series.edges.push_back(estimated_limit);
    series.before.push_back(static_cast<std::uint64_t>(std::min(std::round(due), 1e18L)));
    per_s += change;
    series.highest_per_s = std::max(series.highest_per_s, static_cast<double>(per_s));
  }
  if (series.before.empty() || series.before.back() == 0) {
    return refuse({.problem = "its values add up to no operation", .needs_all_rows = true});
  }
  return series;
}

}  // namespace raftperf::run
