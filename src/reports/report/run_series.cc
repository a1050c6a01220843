// SPDX-License-Identifier: Apache-2.0
#include "report/run_series.h"

#include <fmt/format.h>
#include <hdr/hdr_histogram.h>
#include <hdr/hdr_histogram_log.h>

#include <algorithm>
#include <fstream>
#include <memory>

#include "base/text_input.h"
#include "base/units.h"
#include "record/csv_lines.h"

namespace raftperf::report {
namespace {

// Points for each halving of what is left beyond: enough for a smooth line.
constexpr int kTicksPerHalfDistance = 4;

struct Close {
  void operator()(hdr_histogram* histogram) const noexcept { hdr_close(histogram); }
};
using Hdr = std::unique_ptr<hdr_histogram, Close>;

/// The last cell of a line of the log; null if it is not one.
Hdr decode(std::string& line) {
  const std::size_t cell = line.rfind(',') + 1;
  hdr_histogram* decoded = nullptr;
  if (cell == 0 || hdr_log_decode(&decoded, line.data() + cell, line.size() - cell) != 0) {
    return nullptr;
  }
  return Hdr(decoded);
}

std::vector<CurvePoint> points_of(const hdr_histogram& histogram) {
  std::vector<CurvePoint> points;
  hdr_iter iter{};
  hdr_iter_percentile_init(&iter, &histogram, kTicksPerHalfDistance);
  while (hdr_iter_next(&iter)) {
    const double beyond = 1 - iter.specifics.percentiles.percentile / 100;
    // The last point is the highest value: one in all of them.
    const double one_in =
        beyond > 0 ? 1 / beyond
                   : static_cast<double>(std::max<std::int64_t>(2, histogram.total_count));
    points.push_back({.one_in = one_in, .ns = iter.highest_equivalent_value});
  }
  return points;
}

}  // namespace

Result<void> read_intervals(const std::filesystem::path& path, std::string_view tag,
                            const std::function<void(double at_s, const hdr_histogram&)>& take) {
  std::ifstream file(path);
  if (!file) {
    return Error::io("{}: cannot be read", path.string());
  }
  const std::string prefix = fmt::format("Tag={},", tag);
  // Streamed, because the log of a long run exceeds any limit on a whole file.
  std::string buffer(kTableLimits.line_bytes + 1, '\0');
  while (file.getline(buffer.data(), std::ssize(buffer))) {
    std::string line(strip_blanks(buffer.c_str()));
    // A line without its newline was cut short.
    if (!line.starts_with(prefix) || file.eof()) {
      continue;
    }
    const auto at_s = parse_digits<double>(
        line.substr(prefix.size(), line.find(',', prefix.size()) - prefix.size()));
    if (const Hdr interval = decode(line); interval != nullptr && at_s) {
      take(*at_s, *interval);
    }
  }
  if (!file.eof()) {
    return Error::invalid("{}: unreadable, or a line is longer than the limit of {} MiB",
                          path.string(), kTableLimits.line_bytes / kMebibyte);
  }
  return {};
}

void for_each_count(const hdr_histogram& histogram,
                    const std::function<void(std::int64_t value, std::int64_t count)>& take) {
  std::int64_t left = histogram.total_count;
  for (std::int32_t i = 0; left > 0 && i < histogram.counts_len; ++i) {
    if (const std::int64_t count = histogram.counts[i]; count > 0) {
      take(hdr_value_at_index(&histogram, i), count);
      left -= count;
    }
  }
}

Result<std::vector<CurvePoint>> percentile_curve(const std::filesystem::path& path,
                                                 std::string_view tag) {
  Hdr joined;
  TRY(read_intervals(path, tag, [&joined](double /*at_s*/, const hdr_histogram& interval) {
    hdr_histogram* empty = nullptr;
    if (joined == nullptr &&
        hdr_init(interval.lowest_trackable_value, interval.highest_trackable_value,
                 interval.significant_figures, &empty) == 0) {
      joined.reset(empty);
    }
    if (joined != nullptr) {
      for_each_count(interval, [&joined](std::int64_t value, std::int64_t count) {
        hdr_record_values(joined.get(), value, count);
      });
    }
  }));
  if (joined == nullptr || joined->total_count == 0) {
    return Error::invalid("{}: no histogram of {} in it", path.string(), tag);
  }
  return points_of(*joined);
}

namespace {

/// One line of a timeline. Nothing if a number in it is none, or missing at the end of the line.
std::optional<SecondRow> row_of(const std::vector<std::string>& columns,
                                const std::vector<std::string>& cells, DueSpan span) {
  bool is_whole = true;
  const auto number = [&](std::string_view column) -> std::optional<std::int64_t> {
    const auto at = std::find(columns.begin(), columns.end(), column) - columns.begin();
    const auto i = static_cast<std::size_t>(at);
    if (i == columns.size()) {
      return std::nullopt;  // older timelines have fewer
    }
    const auto value = i < cells.size() ? parse_digits<std::int64_t>(cells[i]) : std::nullopt;
    is_whole = is_whole && i < cells.size() && (value || cells[i].empty());
    return value;
  };
  const auto count = [&](std::string_view column) {
    return static_cast<double>(number(column).value_or(0));
  };
  const auto second = number("second");
  SecondRow row{.from_s = std::max(count("second"), span.from_s),
                .to_s = std::min(count("second") + 1, span.to_s),
                .due_per_s = count("scheduled"),
                .ok_per_s = count("ok_by_completion"),
                .p50_ns = number("p50_ns"),
                .p99_ns = number("p99_ns"),
                .max_ns = number("max_ns"),
                .lag_p99_ns = number("lag_p99_ns")};
  for (const char* failed : {"dropped_inflight_cap", "dropped_rig_late", "dropped_no_leader",
                             "dropped_not_accepted", "rejected", "unknown"}) {
    row.failed_per_s += count(failed);
  }
  return is_whole && second ? std::optional(row) : std::nullopt;
}

/// Joins neighbours where there are more than `rows_max`. Rates of the seconds are still counts.
SecondRows joined(const std::vector<SecondRow>& seconds, std::size_t rows_max) {
  // A rate of a few operations in a few milliseconds would be noise: such an end of the run goes
  // with the second beside it.
  const auto is_short = [](const SecondRow& second) { return second.to_s - second.from_s < 0.1; };
  const auto whole = seconds.size() - static_cast<std::size_t>(
                                          std::count_if(seconds.begin(), seconds.end(), is_short));
  SecondRows result;
  while (static_cast<std::size_t>(result.step_s) * rows_max < whole) {
    result.step_s *= 2;
  }
  std::int64_t in_row = 0;
  for (const SecondRow& second : seconds) {
    if (result.rows.empty() || (in_row == result.step_s && !is_short(second))) {
      result.rows.push_back(second);
      in_row = 0;
    } else {
      SecondRow& row = result.rows.back();
      row.to_s = second.to_s;
      row.due_per_s += second.due_per_s;
      row.ok_per_s += second.ok_per_s;
      row.failed_per_s += second.failed_per_s;
      for (const auto latency :
           {&SecondRow::p50_ns, &SecondRow::p99_ns, &SecondRow::max_ns, &SecondRow::lag_p99_ns}) {
        row.*latency = std::max(row.*latency, second.*latency);  // an absent one is the least
      }
    }
    in_row += is_short(second) ? 0 : 1;
  }
  for (SecondRow& row : result.rows) {
    const double length = row.to_s - row.from_s;
    row.due_per_s /= length;
    row.ok_per_s /= length;
    row.failed_per_s /= length;
  }
  return result;
}

}  // namespace

Result<SecondRows> read_second_rows(const std::filesystem::path& path, DueSpan span,
                                    std::size_t rows_max) {
  TRY_ASSIGN(const std::string text, read_text_file(path, {.bytes = 256 * kMebibyte}));
  analysis::CsvLines lines(text);
  const auto header = lines.next();
  const auto columns = header ? header->cells : std::vector<std::string>();
  if (std::find(columns.begin(), columns.end(), "second") == columns.end()) {
    return Error::invalid("{}: no column 'second': is it a timeline?", path.string());
  }
  std::vector<SecondRow> seconds;
  while (const auto line = lines.next()) {
    const auto row = row_of(columns, line->cells, span);
    if (!row) {
      return Error::invalid("{}: line {} is not a timeline row", path.string(), line->number);
    }
    if (row->from_s < row->to_s) {
      seconds.push_back(*row);
    }
  }
  return joined(seconds, rows_max);
}

}  // namespace raftperf::report
