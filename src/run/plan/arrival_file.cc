// SPDX-License-Identifier: Apache-2.0
#include "plan/arrival_file.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <string>

#include "base/numbers.h"
#include "base/text_input.h"
#include "base/units.h"
#include "plan/trace_filter.h"
#include "plan/trace_layout.h"

namespace raftperf::run {
namespace {

using namespace std::chrono_literals;

constexpr double kRunSecondsMax = 86'400;
constexpr std::string_view kDigits = "0123456789";

using load::seconds;

/// A Unix time that a spreadsheet has cut to fewer digits than its seconds have: "1.76833E+12".
bool is_rounded(const std::string& cell) { return cell.find_first_of("eE") <= 10; }

struct Times {
  std::vector<load::Duration> due{};  ///< As in the file.
  Timestamp first{};
  bool are_rounded = true;
  bool are_gaps = false;  ///< The file holds gaps; `due` has their sums.
};

/// Whether a cell is empty, a number or a word.
int kind_of_cell(const std::string& cell) {
  return cell.empty() ? 0 : cell.find_first_not_of(kDigits) == std::string::npos ? 1 : 2;
}

Result<Times> read_times(TraceTable& table, const TraceColumn& column, const TraceForm& form,
                         Refuser& refuse) {
  const int first_kind = kind_of_cell(TraceTable(table).next().value().front());
  Times times;
  std::size_t odd_rows = 0;  // Rows whose first cell is empty, or a word among numbers.
  std::size_t last_odd_line = 0;
  for (auto row = table.next(); row; row = table.next()) {
    const std::string cell = column.cell_of(*row);
    const auto mistake = [&](const char* problem, const char* edit, TraceOptions options = {}) {
      return refuse({.line = table.line_number(),
                     .problem = in_quotes(cell) + " " + problem,
                     .edit = edit,
                     .options = std::move(options)});
    };
    const auto time = parse_timestamp(cell, column.unit, column.is_day_first);
    if (!time) {
      return refuse(column.not_a_time(*row, table.line_number()));
    }
    if (time->lacks_seconds) {
      return mistake("has no seconds", "save the times with them");
    }
    times.first = times.due.empty() ? *time : times.first;
    if (time->is_absolute != times.first.is_absolute) {
      return mistake("is not of the first line's kind", "use either offsets or absolute times");
    }
    if (!time->is_absolute && !times.due.empty() && time->value < times.due.back()) {
      return mistake(
          "is earlier than the line before", "sort the file",
          form.meaning ? TraceOptions() : one_of("arrival-as", {"gaps", "rates", "counts"}));
    }
    times.are_rounded = times.are_rounded && is_rounded(cell);
    times.due.push_back(time->value);
    const bool is_odd = column.index > 0 && kind_of_cell(row->front()) != first_kind;
    odd_rows += is_odd ? 1 : 0;
    last_odd_line = is_odd ? table.line_number() : 0;
  }
  if (!times.first.is_absolute && last_odd_line != 0 && odd_rows == 1) {
    return refuse({.line = last_odd_line,
                   .problem = "this row may be a total or an arrival",
                   .edit = "delete it, or fill in its first column like the others"});
  }
  return times;
}

/// Each row has the time since the row before, so the first is that long after the start.
Result<Times> read_gaps(TraceTable& table, const TraceColumn& column, Refuser& refuse) {
  Times times{.first = {.unit = column.unit.value_or(1s)}, .are_gaps = true};
  for (auto row = table.next(); row; row = table.next()) {
    const auto gap = parse_timestamp(column.cell_of(*row), times.first.unit);
    const load::Duration last = times.due.empty() ? 0s : times.due.back();
    if (!gap || gap->is_absolute || gap->value > load::Duration::max() - last) {
      return refuse({.line = table.line_number(),
                     .problem = in_quotes(column.cell_of(*row)) + " is not a gap",
                     .edit = "example: 0.25"});
    }
    times.due.push_back(last + gap->value);
  }
  return times;
}

/// Refuses times that can be read, but hardly mean what they say. REQUIRES: they are in order.
Result<void> check_plausible(const Times& times, const TraceColumn& column, const TraceForm& form,
                             Refuser& refuse) {
  const load::Duration first = times.due.front();
  const load::Duration span = times.due.back() - first;
  if (times.due.size() == 1 || times.are_gaps) {
    return {};
  }
  // Clocks with another unit or origin give such numbers too: .NET's ticks of 2026 are ns of 1990.
  constexpr std::chrono::seconds kYear2000{946'684'800};
  if (!column.unit && times.first.unit == 1ns && first < kYear2000) {
    return refuse({.problem = "its times may be ns or ticks of 100 ns",
                   .options = one_of("arrival-unit", {"ns", "ticks"})});
  }
  if (!form.meaning && !times.first.is_absolute && span == 0s && first > 0s) {
    return refuse({.problem = "its equal values may be gaps, rates or one instant",
                   .options = one_of("arrival-as", {"gaps", "rates", "times"})});
  }
  if (times.first.is_absolute && times.are_rounded) {
    return refuse({.problem = "its times have lost their last digits",
                   .edit = "save the column as whole numbers"});
  }
  if (times.first.is_absolute && span == 0s) {
    return refuse({.problem = "all its times are the same",
                   .edit = "save them with more digits, or as 0 for one burst",
                   .needs_all_rows = true});
  }
  if (!times.first.is_absolute && first > 1h && span < first / 10) {
    return refuse(
        {.problem = fmt::format("its offsets start only at {:.0f} s", seconds(first)),
         .edit = "count them from 0, or save a spreadsheet's dates as 2026-01-31 18:17:03.25",
         .needs_all_rows = true});
  }
  return {};
}

/// A clock that logs whole seconds does not say when in its second an operation came. Sending them
/// all at its start would add bursts that never were. Returns whether that moved any of them.
/// REQUIRES: `due` is in order.
bool spread_within_seconds(std::vector<load::Duration>& due) {
  if (std::ranges::any_of(due, [](load::Duration each) { return each % 1s != 0s; })) {
    return false;
  }
  bool has_moved = false;
  for (auto first = due.begin(); first != due.end();) {
    const auto count = std::upper_bound(first, due.end(), *first) - first;
    for (std::ptrdiff_t i = 0; i < count; ++i, ++first) {
      *first += load::Duration(1s) * i / count;
    }
    has_moved = has_moved || count > 1;
  }
  return has_moved;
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
  return fmt::format("{} arrival{} in {} s: {}{}", report::count_text(times.due.size()),
                     times.due.size() == 1 ? "" : "s",
                     report::number_text(seconds(times.due.back())),
                     times.first.unit == 0s ? "dates" : kind + unit_text(times.first.unit),
                     column.name.empty() ? "" : ", from column " + column.label());
}

/// A trace at its own speed, as `load::Recording` takes it.
struct Trace {
  std::vector<load::Duration> edges{};
  std::vector<std::uint64_t> before{};  ///< Empty unless it is a series.
  double highest_per_s = 0;             ///< The highest rate of a series.
  std::string reading{};
};

/// A table in which each row is one operation.
Result<Trace> read_operations(TraceTable& table, const TraceColumn& column, const TraceForm& form,
                              Refuser& refuse) {
  TRY_ASSIGN(Times times, form.meaning == TraceForm::Meaning::kGaps
                              ? read_gaps(table, column, refuse)
                              : read_times(table, column, form, refuse));
  TRY(table.check_end(refuse));
  std::vector<load::Duration>& due = times.due;
  std::ranges::sort(due);  // A server logs a request when it ends.
  TRY(check_plausible(times, column, form, refuse));
  const bool is_spread = times.first.is_absolute && spread_within_seconds(due);
  const load::Duration start = times.first.is_absolute ? due.front() : 0s;
  std::ranges::for_each(due, [start](load::Duration& each) { each -= start; });
  std::string reading = reading_of(times, column) + (is_spread ? ", spread over each second" : "");
  return Trace{.edges = std::move(due), .reading = std::move(reading)};
}

/// "rates per minute, from column 'rpm'"
std::string series_text(const SeriesLayout& layout) {
  std::vector<std::string> columns;
  for (const TraceColumn& column : layout.values) {
    const load::Duration per = column.unit.value_or(1s);
    const std::string kind = layout.form.meaning == TraceForm::Meaning::kCounts    ? "counts"
                             : layout.form.meaning == TraceForm::Meaning::kCounter ? "a counter"
                             : per == 1s   ? "rates per second"
                             : per == 1min ? "rates per minute"
                                           : "rates per " + format_duration(per);
    columns.push_back(fmt::format("{}, from column {}", kind, column.label()));
  }
  std::string text = fmt::to_string(fmt::join(columns, ", plus "));
  for (const TraceColumn& column : layout.series) {
    text += ", summed over column " + column.label();
  }
  return text;
}

std::string per_second_text(double rate) {
  constexpr double kRounding = 1e-6;
  return report::count_text(static_cast<std::uint64_t>(std::ceil(rate - kRounding))) + "/s";
}

Result<Trace> read_series(TraceTable& table, const SeriesLayout& layout, Refuser& refuse) {
  TRY_ASSIGN(RateSeries series, read_rate_series(table, layout, refuse));
  std::string reading =
      fmt::format("{} arrivals in {} s, up to {}: {}", report::count_text(series.before.back()),
                  report::number_text(seconds(series.edges.back())),
                  per_second_text(series.highest_per_s), series_text(layout));
  return Trace{std::move(series.edges), std::move(series.before), series.highest_per_s,
               std::move(reading)};
}

Result<Trace> read_in_order(TraceTable table, const TraceForm& form, bool is_day_first,
                            Refuser& refuse) {
  TRY_ASSIGN(const TraceLayout layout, layout_of(table, form, is_day_first, refuse));
  const auto* series = std::get_if<SeriesLayout>(&layout);
  TRY_ASSIGN(Trace trace, series != nullptr ? read_series(table, *series, refuse)
                                            : read_operations(table, std::get<TraceColumn>(layout),
                                                              form, refuse));
  trace.reading += form.where.empty() ? "" : ", where " + in_quotes(form.where);
  trace.reading += table.has_skipped_totals() ? ", without the totals" : "";
  return trace;
}

/// Whether a cell may be a date that depends on the order of day and month, as 01/02/2026 does.
bool needs_day_order(const Cells& row) {
  return std::ranges::any_of(row, [](const std::string& cell) {
    const std::size_t mark = cell.find_first_not_of(kDigits);
    return mark > 0 && mark <= 2 && (cell[mark] == '/' || cell[mark] == '-');
  });
}

/// `text` ends with a newline.
Result<Trace> read_trace(std::string_view text, const TraceForm& form, Refuser& refuse) {
  const TraceTable all_rows(text);
  if (!TraceTable(all_rows).next()) {
    return refuse({.problem = "empty file",
                   .edit = "expected one timestamp per line, in seconds; example: 0.25",
                   .needs_all_rows = true});
  }
  TRY_ASSIGN(const TraceTable table, selected_rows(all_rows, form, refuse));
  const Cells first_row = TraceTable(table).next().value();
  Result<Trace> month_first = read_in_order(table, form, false, refuse);
  if (!needs_day_order(first_row)) {
    return month_first;
  }
  Refuser refuse_day_first;
  Result<Trace> day_first = read_in_order(table, form, true, refuse_day_first);
  if (month_first && day_first && month_first->edges != day_first->edges) {
    return refuse({.problem = "its dates may begin with the day or the month",
                   .edit = "write them as 2026-01-31",
                   .needs_all_rows = true});
  }
  if (month_first || day_first) {
    return day_first ? std::move(day_first) : std::move(month_first);
  }
  const bool is_day_first = std::ranges::any_of(first_row, [](const std::string& cell) {
    return !parse_timestamp(cell) && is_timestamp(cell);
  });
  return is_day_first ? refuse(refuse_day_first.last()) : month_first.failure();
}

/// A refusal tries many options, so it tries them on the start of a long file.
TraceTrial trial_on(std::string_view text) {
  constexpr std::size_t kBytesMax = std::size_t{64} * 1024;
  const std::string_view start = text.substr(0, text.rfind('\n', kBytesMax) + 1);
  const auto read = [start](const TraceForm& form) -> std::variant<std::uint64_t, TraceRefusal> {
    Refuser refuse;
    const auto trace = read_trace(start, form, refuse);
    if (!trace) {
      return refuse.last();
    }
    return std::uint64_t{trace->before.empty() ? trace->edges.size() : trace->before.back()};
  };
  return {.read = read, .has_all_rows = start.size() == text.size()};
}

bool is_json(std::string_view text) {
  constexpr std::string_view kBlanks = " \t\r\n";
  const std::size_t first = text.find_first_not_of(kBlanks);
  const std::size_t last = text.find_last_not_of(kBlanks);
  return first != std::string_view::npos &&
         ((text[first] == '{' && text[last] == '}') || (text[first] == '[' && text[last] == ']'));
}

Result<Arrivals> at_speed(Trace trace, double speed, const std::string& file) {
  if (speed * trace.highest_per_s > kSeriesRateMax) {
    return Error::invalid(file + ": that is more than any client can send").advise("lower --speed");
  }
  if (const double length_s = seconds(trace.edges.back()); length_s / speed > kRunSecondsMax) {
    return Error::invalid("{}: it lasts {:.0f} s, and a run at most {}", file, length_s / speed,
                          kRunSecondsMax)
        .advise("shorten it, or pass --speed {}", std::floor(length_s / kRunSecondsMax) + 1);
  }
  for (load::Duration& each : trace.edges) {
    each = load::Duration{std::llround(static_cast<double>(each.count()) / speed)};
  }
  if (trace.before.empty()) {
    return Arrivals{load::Recording(std::move(trace.edges)), std::move(trace.reading)};
  }
  if (speed != 1) {
    trace.reading += "; --speed makes that up to " + per_second_text(speed * trace.highest_per_s);
  }
  return Arrivals{load::Recording(std::move(trace.edges), std::move(trace.before)),
                  std::move(trace.reading)};
}

}  // namespace

Result<Arrivals> read_arrivals(const std::filesystem::path& file, double speed,
                               const TraceForm& form) {
  TRY_ASSIGN(std::string text, read_text_file(file, kArrivalLimits));
  text += '\n';
  if (is_json(text)) {
    return Error::invalid(file.string() + ": it is JSON")
        .advise("convert it to CSV, with a time in each row");
  }
  Refuser refuse;
  Result<Trace> trace = read_trace(text, form, refuse);
  if (!trace) {
    return refusal_error(file.string(), refuse.last(), form, trial_on(text));
  }
  return at_speed(*std::move(trace), speed, file.string());
}

}  // namespace raftperf::run
