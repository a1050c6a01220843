// SPDX-License-Identifier: Apache-2.0
#include "plan/arrival_file.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <optional>
#include <string>

#include "base/numbers.h"
#include "base/prefixed.h"
#include "base/text_input.h"
#include "base/units.h"
#include "plan/trace_layout.h"

namespace raftperf::run {
namespace {

using namespace std::chrono_literals;

constexpr double kRunSecondsMax = 86'400;
constexpr std::string_view kDigits = "0123456789";

double seconds(load::Duration time) { return std::chrono::duration<double>(time).count(); }

/// "18:17:03,250" has a decimal comma, or a second column.
bool may_have_decimal_comma(const Cells& row, const TraceColumn& column) {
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

/// Whether a cell is empty, a number or a word.
int kind_of_cell(const std::string& cell) {
  return cell.empty() ? 0 : cell.find_first_not_of(kDigits) == std::string::npos ? 1 : 2;
}

Result<Times> read_times(TraceTable& table, const TraceColumn& column, const Cells& first_row,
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
    const auto time = column.time_of(*row);
    if (!time) {
      return mistake("is not a time; examples: 0.25, 1700000000.25, 2026-01-31 18:17:03.25");
    }
    if (time->lacks_seconds) {
      return mistake("has no seconds; save the times with them");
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
  if (!times.first.is_absolute && is_last_odd && odd_rows == 1) {
    return Error{
        fmt::format("{}:{}: this row may be a total or an arrival; delete it, or fill in its first "
                    "column like the others",
                    file, table.line_number())};
  }
  return times;
}

/// Each row has the time since the row before, so the first is that long after the start.
Result<Times> read_gaps(TraceTable& table, const TraceColumn& column, const Cells& first_row,
                        const std::string& file) {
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

/// Refuses times that can be read, but hardly mean what they say. REQUIRES: they are in order.
Result<void> check_plausible(const Times& times, const TraceColumn& column, const TraceForm& form) {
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
  const std::string length = format_duration(unit);
  return unit == 1min    ? "minutes"
         : unit == 1h    ? "hours"
         : unit == kTick ? "ticks"
                         : length.substr(length.starts_with('1') && length[1] > '9' ? 1 : 0);
}

std::string reading_of(const Times& times, const TraceColumn& column) {
  const char* kind = times.are_gaps            ? "gaps in "
                     : times.first.is_absolute ? "Unix times in "
                                               : "offsets in ";
  return fmt::format("{} arrival{} in {} s: {}{}{}", report::count_text(times.due.size()),
                     times.due.size() == 1 ? "" : "s",
                     report::number_text(seconds(times.due.back())),
                     times.first.unit == 0s ? "dates" : kind + unit_text(times.first.unit),
                     column.name.empty() ? "" : ", from column " + column.label(),
                     times.totals == 0 ? "" : ", without the totals");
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
Result<Arrivals> read_operations(TraceTable table, const TraceColumn& column, const TraceForm& form,
                                 double speed, const std::string& file) {
  const std::vector<Cells> sample = sample_of(table);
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

/// "rates per minute, from column 'rpm'"
std::string series_text(const SeriesLayout& layout) {
  std::vector<std::string> columns;
  for (const TraceColumn& column : layout.values) {
    const load::Duration per = column.unit.value_or(1s);
    const std::string kind = layout.meaning == TraceForm::Meaning::kCounts    ? "counts"
                             : layout.meaning == TraceForm::Meaning::kCounter ? "a counter"
                             : per == 1s                                      ? "rates per second"
                             : per == 1min                                    ? "rates per minute"
                                           : "rates per " + format_duration(per);
    columns.push_back(fmt::format("{}, from column {}", kind, column.label()));
  }
  return fmt::format("{}{}", fmt::join(columns, ", plus "),
                     layout.series ? ", summed over column " + layout.series->label() : "");
}

Result<Arrivals> read_series(const TraceTable& table, const SeriesLayout& layout, double speed,
                             const std::string& file) {
  TRY_ASSIGN(RateSeries series, read_rate_series(table, layout, file));
  if (speed * series.highest_per_s > kSeriesRateMax) {
    return Error{file + ": that is more than any client can send; lower --speed"};
  }
  const auto per_s = [](double rate) {
    constexpr double kRounding = 1e-6;
    return report::count_text(static_cast<std::uint64_t>(std::ceil(rate - kRounding))) + "/s";
  };
  std::string reading = fmt::format(
      "{} arrivals in {} s, up to {}: {}{}", report::count_text(series.before.back()),
      report::number_text(seconds(series.edges.back())), per_s(series.highest_per_s),
      series_text(layout),
      speed == 1 ? "" : "; --speed makes that up to " + per_s(speed * series.highest_per_s));
  TRY(speed_up(series.edges, speed, file));
  return Arrivals{.due = load::Recording(std::move(series.edges), std::move(series.before)),
                  .reading = std::move(reading)};
}

/// Whether a cell may be a date that depends on the order of day and month, as 01/02/2026 does.
bool needs_day_order(const Cells& row) {
  return std::ranges::any_of(row, [](const std::string& cell) {
    const std::size_t mark = cell.find_first_not_of(kDigits);
    return mark > 0 && mark <= 2 && (cell[mark] == '/' || cell[mark] == '-');
  });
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
  const auto read = [&](bool is_day_first) -> Result<Arrivals> {
    TRY_ASSIGN(const TraceLayout layout,
               prefixed(name + ": ", layout_of(table, form, is_day_first)));
    const auto* series = std::get_if<SeriesLayout>(&layout);
    return series != nullptr
               ? read_series(table, *series, speed, name)
               : read_operations(table, std::get<TraceColumn>(layout), form, speed, name);
  };
  Result<Arrivals> month_first = read(false);
  if (!needs_day_order(sample.front())) {
    return month_first;
  }
  Result<Arrivals> day_first = read(true);
  if (month_first && day_first && month_first->due.edges() != day_first->due.edges()) {
    return Error{name +
                 ": its dates may begin with the day or the month; write them as 2026-01-31"};
  }
  const bool is_day_first = std::ranges::any_of(sample.front(), [](const std::string& cell) {
    return !parse_timestamp(cell) && is_timestamp(cell);
  });
  return day_first || is_day_first ? std::move(day_first) : std::move(month_first);
}

}  // namespace raftperf::run
