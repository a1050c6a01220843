// SPDX-License-Identifier: Apache-2.0
#include "plan/arrival_file.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <cmath>
#include <optional>
#include <string>

#include "base/numbers.h"
#include "base/prefixed.h"
#include "base/text_input.h"
#include "base/units.h"
#include "plan/timestamp.h"
#include "plan/trace_table.h"

namespace raftperf::run {
namespace {

using namespace std::chrono_literals;

constexpr double kRunSecondsMax = 86'400;
constexpr std::size_t kSampleRows = 200;
constexpr std::string_view kDigits = "0123456789";

double seconds(load::Duration time) { return std::chrono::duration<double>(time).count(); }

/// Whether a spreadsheet has put the row there. In a column of words, "sum" may be an operation.
bool is_total(const Cells& row, const Cells& first_row) {
  constexpr std::array<std::string_view, 4> kTotals{"total", "totals", "subtotal", "grand total"};
  constexpr std::array<std::string_view, 4> kOthers{"sum", "average", "mean", "count"};
  if (row.front().empty() || std::isalpha(static_cast<unsigned char>(row.front()[0])) == 0) {
    return false;
  }
  std::string label = row.front().substr(0, row.front().find(':'));
  std::ranges::transform(label, label.begin(), [](unsigned char c) { return std::tolower(c); });
  return std::ranges::count(kTotals, label) > 0 ||
         (std::ranges::count(kOthers, label) > 0 && first_row.front().find_first_of(kDigits) == 0);
}

std::vector<Cells> sample_of(TraceTable table) {
  std::vector<Cells> rows;
  for (auto row = table.next(); row && rows.size() < kSampleRows; row = table.next()) {
    if (rows.empty() || !is_total(*row, rows.front())) {
      rows.push_back(*std::move(row));
    }
  }
  return rows;
}

/// "18:17:03,250" has a decimal comma, or a second column.
bool may_have_decimal_comma(const Cells& row, const TimeColumn& column) {
  const std::size_t last = column.clock.value_or(column.index);
  if (last + 1 >= row.size() || row[last].size() < 3 || row[last][row[last].size() - 3] != ':') {
    return false;
  }
  const std::string digits = row[last + 1].substr(0, row[last + 1].find(' '));
  return !digits.empty() && digits.size() % 3 == 0 &&
         digits.find_first_not_of(kDigits) == std::string::npos;
}

/// A Unix time that a spreadsheet has cut to fewer digits than its seconds have: "1.76833E+12".
bool is_rounded(const std::string& cell) { return cell.find_first_of("eE") <= 10; }

struct Times {
  std::vector<load::Duration> due;  ///< As in the file.
  Timestamp first{};
  bool are_rounded = true;
  std::size_t totals = 0;
};

/// Whether the last offset is the sum of the others, which identifies a total whatever its label.
bool ends_with_sum(const std::vector<load::Duration>& due) {
  constexpr double kRounding = 1e-3;
  double sum = 0;
  std::for_each(due.begin(), due.end() - 1, [&sum](auto each) { sum += seconds(each); });
  // In "0, 1, 2, 3" the last is a sum too.
  return due.size() > 3 && due.back() / 3 > due[due.size() - 2] &&
         std::abs(seconds(due.back()) - sum) < kRounding * sum;
}

/// Whether a cell is empty, a number or a word.
int kind_of_cell(const std::string& cell) {
  return cell.empty() ? 0 : cell.find_first_not_of(kDigits) == std::string::npos ? 1 : 2;
}

Result<Times> read_times(TraceTable& table, const TimeColumn& column, const Cells& first_row,
                         const std::string& file) {
  Times times;
  std::size_t odd_rows = 0;  // Whose first cell is empty, or a word among numbers.
  bool is_last_odd = false;
  for (auto row = table.next(); row; row = table.next()) {
    if (!times.due.empty() && is_total(*row, first_row)) {
      ++times.totals;
      continue;
    }
    const std::string cell = column.cell_of(*row);
    const auto mistake = [&](std::string_view what) {
      return Error{fmt::format("{}:{}: {} {}", file, table.line_number(), in_quotes(cell), what)};
    };
    const auto time = parse_timestamp(cell, column.unit);
    if (!time) {
      return mistake("is not a time; examples: 0.25, 1700000000.25, 2026-01-31 18:17:03.25");
    }
    times.first = times.due.empty() ? *time : times.first;
    if (time->is_absolute != times.first.is_absolute) {
      return mistake("is not of the first line's kind; use either offsets or absolute times");
    }
    if (!time->is_absolute && !times.due.empty() && time->value < times.due.back()) {
      return mistake("is earlier than the line before; `sort -g` puts them in order");
    }
    times.are_rounded = times.are_rounded && is_rounded(cell);
    times.due.push_back(time->value);
    is_last_odd = column.index > 0 && kind_of_cell(row->front()) != kind_of_cell(first_row.front());
    odd_rows += is_last_odd ? 1 : 0;
  }
  if (times.due.empty() || times.first.is_absolute) {
    return times;
  }
  if (column.has_unknown_unit) {
    return Error{
        fmt::format("{}: the unit of column {} is not known; name it with h, min, s, ms, us or ns "
                    "(example: time_ms)",
                    file, column.name)};
  }
  if (ends_with_sum(times.due)) {
    times.due.pop_back();
    ++times.totals;
  } else if (is_last_odd && odd_rows == 1) {
    return Error{
        fmt::format("{}:{}: this row may be a total or an arrival; delete it, or fill in its first "
                    "column like the others",
                    file, table.line_number())};
  }
  return times;
}

/// Refuses times that can be read, but hardly mean what they say. REQUIRES: they are in order.
Result<void> check_plausible(const Times& times) {
  const load::Duration first = times.due.front();
  const load::Duration span = times.due.back() - first;
  if (times.due.size() == 1) {
    return {};
  }
  if (times.first.is_absolute && times.are_rounded) {
    return Error{"its times have lost their last digits; save the column as whole numbers"};
  }
  if (times.first.is_absolute && span == 0s) {
    return Error{"all its times are the same; save them with more digits, or as 0 for one burst"};
  }
  if (!times.first.is_absolute && first > 1h && span < first / 10) {
    return Error{fmt::format(
        "its offsets start only at {:.0f} s; count them from 0, or save a spreadsheet's dates as "
        "2026-01-31 18:17:03.25",
        seconds(first))};
  }
  return {};
}

std::string reading_of(const Times& times, const TimeColumn& column) {
  const std::string unit = times.first.unit == 1min ? "minutes"
                           : times.first.unit == 1h ? "hours"
                                                    : format_duration(times.first.unit).substr(1);
  return fmt::format(
      "{} arrival{} in {} s: {}{}{}", report::count_text(times.due.size()),
      times.due.size() == 1 ? "" : "s", report::number_text(seconds(times.due.back())),
      times.first.unit == 0s ? "dates"
                             : (times.first.is_absolute ? "Unix times in " : "offsets in ") + unit,
      column.name.empty() ? "" : ", from column " + column.name,
      times.totals == 0 ? "" : ", without the totals");
}

Result<Times> read_table(TraceTable table, TimeColumn& column, const std::string& file) {
  const std::vector<Cells> sample = sample_of(table);
  if (sample.empty()) {
    return Error{fmt::format(
        "{}: empty file; expected one timestamp per line, in seconds; example: 0.25", file)};
  }
  TRY_ASSIGN(column, prefixed(file + ": ", find_time_column(table.header(), sample)));
  if (table.separator() == ',' && table.header().size() < sample.front().size() &&
      std::ranges::all_of(sample,
                          [&](const Cells& row) { return may_have_decimal_comma(row, column); })) {
    return Error{fmt::format(
        "{}: the comma after the seconds may be a decimal mark or begin a column; add a header "
        "that names each column, or use a point",
        file)};
  }
  TRY_ASSIGN(Times times, read_times(table, column, sample.front(), file));
  if (table.ends_in_quotes()) {
    return Error{fmt::format("{}: a quote after line {} is not closed", file, table.line_number())};
  }
  return times;
}

}  // namespace

Result<Arrivals> read_arrivals(const std::filesystem::path& file, double speed) {
  TRY_ASSIGN(std::string text, read_text_file(file, kArrivalLimits));
  text += '\n';
  TimeColumn column;
  TRY_ASSIGN(Times times, read_table(TraceTable(text), column, file.string()));
  std::vector<load::Duration>& due = times.due;
  std::ranges::sort(due);  // A server logs a request when it ends.
  TRY(prefixed(file.string() + ": ", check_plausible(times)));
  const load::Duration start = times.first.is_absolute ? due.front() : 0s;
  std::ranges::for_each(due, [start](load::Duration& each) { each -= start; });
  if (const double length_s = seconds(due.back()) / speed; length_s > kRunSecondsMax) {
    return Error{
        fmt::format("{}: it lasts {:.0f} s, and a run at most {}; shorten it or raise --speed",
                    file.string(), length_s, kRunSecondsMax)};
  }
  std::string reading = reading_of(times, column);
  for (load::Duration& each : due) {
    each = load::Duration{std::llround(static_cast<double>(each.count()) / speed)};
  }
  return Arrivals{.due = std::move(due), .reading = std::move(reading)};
}

}  // namespace raftperf::run
