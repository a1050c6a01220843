// SPDX-License-Identifier: Apache-2.0
#include "plan/arrival_file.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <optional>
#include <string>

#include "base/numbers.h"
#include "base/prefixed.h"
#include "base/text_input.h"
#include "base/units.h"
#include "plan/rate_series.h"
#include "plan/timestamp.h"
#include "plan/trace_table.h"

namespace raftperf::run {
namespace {

using namespace std::chrono_literals;

constexpr double kRunSecondsMax = 86'400;
constexpr std::string_view kDigits = "0123456789";

double seconds(load::Duration time) { return std::chrono::duration<double>(time).count(); }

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
  std::vector<load::Duration> due{};  ///< As in the file.
  Timestamp first{};
  bool are_rounded = true;
  std::size_t totals = 0;
  bool are_gaps = false;  ///< In the file; `due` has their sums.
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
      return mistake(
          "is earlier than the line before; sort the file, or add --arrival-as gaps or rates");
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
        fmt::format("{}: the unit of column {} is not known; add it, as in --arrival-unit ms", file,
                    column.name)};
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

/// Each row has the time since the row before, so the first is that long after the start.
Result<Times> read_gaps(TraceTable& table, const TimeColumn& column, const Cells& first_row,
                        const std::string& file) {
  if (column.has_unknown_unit) {
    return Error{
        fmt::format("{}: the unit of column {} is not known; add it, as in --arrival-unit ms", file,
                    column.name)};
  }
  Times times{.first = {.unit = column.unit.value_or(1s)}, .are_gaps = true};
  for (auto row = table.next(); row; row = table.next()) {
    const auto gap = parse_timestamp(column.cell_of(*row), times.first.unit);
    const load::Duration last = times.due.empty() ? 0s : times.due.back();
    if (!times.due.empty() && is_total(*row, first_row)) {
      ++times.totals;
    } else if (!gap || gap->is_absolute || gap->value > load::Duration::max() - last) {
      return Error{fmt::format("{}:{}: {} is not a gap; example: 0.25", file, table.line_number(),
                               in_quotes(column.cell_of(*row)))};
    } else {
      times.due.push_back(last + gap->value);
    }
  }
  return times;
}

/// Whether the time is a date to which a zone could be appended.
bool lacks_its_zone(const TimeColumn& column, const Cells& row) {
  return parse_timestamp(column.cell_of(row) + "+01:00").has_value();
}

/// Whether a column has several offsets from UTC.
bool has_zone_column(TraceTable table) {
  const auto is_zone = [](const std::string& cell) {
    return cell.size() == 6 && (cell[0] == '+' || cell[0] == '-') && cell[3] == ':';
  };
  const auto first = table.next();
  if (!first || std::ranges::none_of(*first, is_zone)) {
    return false;
  }
  const TimeColumn zones{
      .index = static_cast<std::size_t>(std::ranges::find_if(*first, is_zone) - first->begin())};
  for (auto row = table.next(); row; row = table.next()) {
    if (is_zone(zones.cell_of(*row)) && zones.cell_of(*row) != zones.cell_of(*first)) {
      return true;
    }
  }
  return false;
}

/// Refuses times that can be read, but hardly mean what they say. REQUIRES: they are in order.
Result<void> check_plausible(const Times& times, const TimeColumn& column, const TraceForm& form) {
  const load::Duration first = times.due.front();
  const load::Duration span = times.due.back() - first;
  if (times.due.size() == 1 || times.are_gaps) {
    return {};
  }
  // Clocks with another unit or origin give such numbers too: .NET's ticks of 2026 are ns of 1990.
  constexpr std::chrono::seconds kYear2000{946'684'800};
  if (!column.unit && times.first.unit == 1ns && first < kYear2000) {
    return Error{"its times may be ns or ticks of 100 ns; add --arrival-unit ns or ticks"};
  }
  if (!form.meaning && !times.first.is_absolute && span == 0s && first > 0s) {
    return Error{"its equal values may be gaps or one instant; add --arrival-as gaps or times"};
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

std::string unit_text(load::Duration unit) {
  return unit == 1min    ? "minutes"
         : unit == 1h    ? "hours"
         : unit == kTick ? "ticks"
                         : format_duration(unit).substr(1);
}

std::string reading_of(const Times& times, const TimeColumn& column) {
  const char* kind = times.are_gaps            ? "gaps in "
                     : times.first.is_absolute ? "Unix times in "
                                               : "offsets in ";
  return fmt::format("{} arrival{} in {} s: {}{}{}", report::count_text(times.due.size()),
                     times.due.size() == 1 ? "" : "s",
                     report::number_text(seconds(times.due.back())),
                     times.first.unit == 0s ? "dates" : kind + unit_text(times.first.unit),
                     column.name.empty() ? "" : ", from column " + column.name,
                     times.totals == 0 ? "" : ", without the totals");
}

Result<TimeColumn> column_of(const Cells& header, const std::vector<Cells>& sample,
                             const TraceForm& form) {
  const bool has_several = std::max(header.size(), sample.front().size()) > 1;
  if (form.meaning == TraceForm::Meaning::kGaps && form.column.empty() && has_several) {
    return Error{"cannot tell which column has the gaps; name it with --arrival-column"};
  }
  TRY_ASSIGN(TimeColumn column, form.column.empty() ? find_time_column(header, sample)
                                                    : column_named(form.column, header, sample));
  if (form.unit) {
    column.unit = form.unit;
    column.has_unknown_unit = false;
  }
  return column;
}

/// `times` begin at 0.
Result<void> speed_up(std::vector<load::Duration>& times, double speed, const std::string& file) {
  if (const double length_s = seconds(times.back()) / speed; length_s > kRunSecondsMax) {
    return Error{
        fmt::format("{}: it lasts {:.0f} s, and a run at most {}; shorten it or raise --speed",
                    file, length_s, kRunSecondsMax)};
  }
  for (load::Duration& each : times) {
    each = load::Duration{std::llround(static_cast<double>(each.count()) / speed)};
  }
  return {};
}

/// A table in which each row is one operation.
Result<Arrivals> read_operations(TraceTable table, const std::vector<Cells>& sample,
                                 const TraceForm& form, double speed, const std::string& file) {
  TRY_ASSIGN(const TimeColumn column,
             prefixed(file + ": ", column_of(table.header(), sample, form)));
  if (table.separator() == ',' && table.header().size() < sample.front().size() &&
      std::ranges::all_of(sample,
                          [&](const Cells& row) { return may_have_decimal_comma(row, column); })) {
    return Error{fmt::format(
        "{}: the comma after the seconds may be a decimal mark or begin a column; add a header "
        "that names each column, or use a point",
        file)};
  }
  const auto read = form.meaning == TraceForm::Meaning::kGaps ? read_gaps : read_times;
  TRY_ASSIGN(Times times, read(table, column, sample.front(), file));
  if (table.ends_in_quotes()) {
    return Error{fmt::format("{}: a quote after line {} is not closed", file, table.line_number())};
  }
  std::vector<load::Duration>& due = times.due;
  std::ranges::sort(due);  // A server logs a request when it ends.
  TRY(prefixed(file + ": ", check_plausible(times, column, form)));
  const load::Duration start = times.first.is_absolute ? due.front() : 0s;
  std::ranges::for_each(due, [start](load::Duration& each) { each -= start; });
  std::string reading = reading_of(times, column);
  TRY(speed_up(due, speed, file));
  return Arrivals{.due = load::Recording(std::move(due)), .reading = std::move(reading)};
}

Result<Arrivals> read_rates(const TraceTable& table, const RateColumns& columns,
                            const TraceForm& form, double speed, const std::string& file) {
  const load::Duration per = form.unit.value_or(columns.rates.unit.value_or(1s));
  TRY_ASSIGN(RateSeries series, read_rate_series(table, columns, per, file));
  const auto per_s = [](double rate) {
    return report::count_text(static_cast<std::uint64_t>(std::ceil(rate))) + "/s";
  };
  std::string reading = fmt::format(
      "{} arrivals in {} s, up to {}: {} rates per {}, from column {}{}",
      report::count_text(series.before.back()), report::number_text(seconds(series.edges.back())),
      per_s(series.highest_per_s), report::count_text(series.edges.size() - 1),
      per == 1s     ? "second"
      : per == 1min ? "minute"
      : per == 1h   ? "hour"
                    : unit_text(per),
      columns.rates.name,
      speed == 1 ? "" : "; --speed makes that up to " + per_s(speed * series.highest_per_s));
  TRY(speed_up(series.edges, speed, file));
  return Arrivals{.due = load::Recording(std::move(series.edges), std::move(series.before)),
                  .reading = std::move(reading)};
}

}  // namespace

Result<Arrivals> read_arrivals(const std::filesystem::path& file, double speed,
                               const TraceForm& form) {
  TRY_ASSIGN(std::string text, read_text_file(file, kArrivalLimits));
  text += '\n';
  const std::string name = file.string();
  const TraceTable table(text);
  const std::vector<Cells> sample = sample_of(table);
  if (sample.empty()) {
    return Error{fmt::format(
        "{}: empty file; expected one timestamp per line, in seconds; example: 0.25", name)};
  }
  TRY_ASSIGN(const auto rates,
             prefixed(name + ": ", find_rate_columns(table.header(), sample, form)));
  const auto times =
      rates ? Result(rates->times.value_or(TimeColumn())) : column_of(table.header(), sample, form);
  if (times && lacks_its_zone(*times, sample.front()) && has_zone_column(table)) {
    return Error{
        name +
        ": its offsets from UTC change, but have a column of their own; append them to the "
        "times, as in 2026-01-31 18:17:03+01:00"};
  }
  return rates ? read_rates(table, *rates, form, speed, name)
               : read_operations(table, sample, form, speed, name);
}

}  // namespace raftperf::run
