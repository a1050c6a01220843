// SPDX-License-Identifier: Apache-2.0
//
// What a report reads: records and tables wherever they lie, and the histograms and seconds of
// runs.
#include <fmt/format.h>
#include <hdr/hdr_histogram.h>
#include <hdr/hdr_histogram_log.h>
#include <strings.h>

#include <algorithm>
#include <cmath>
#include <cstdio>
#include <ctime>
#include <fstream>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>

#include "base/json_input.h"
#include "base/json_text.h"
#include "base/superseded.h"
#include "base/text_input.h"
#include "base/units.h"
#include "record/csv_lines.h"
#include "record/results_folder.h"
#include "report/report.h"

namespace raftperf::report {
namespace {

namespace fs = std::filesystem;
using analysis::SweepRow;

/// Since 1970, of "2026-12-01T14:36:57.123Z".
std::optional<double> seconds_of(const std::string& utc) {
  std::tm time{};
  double seconds = 0;
  if (std::sscanf(utc.c_str(), "%d-%d-%dT%d:%d:%lfZ", &time.tm_year, &time.tm_mon, &time.tm_mday,
                  &time.tm_hour, &time.tm_min, &seconds) != 6) {
    return std::nullopt;
  }
  time.tm_year -= 1900;
  time.tm_mon -= 1;
  return static_cast<double>(::timegm(&time)) + seconds;
}

bool has_extension(const fs::path& path, const char* extension) {
  return ::strcasecmp(path.extension().c_str(), extension) == 0;
}

/// Collects files and folders, each once however often it was named or is linked to.
class Reader {
 public:
  void read(const fs::path& path) {
    std::error_code ignored;
    if (!fs::is_directory(path, ignored)) {
      read_one(path);
      return;
    }
    if (!is_new(path)) {
      return;
    }
    std::vector<fs::path> files;
    bool has_record = false;
    std::error_code code;
    for (fs::directory_iterator entry(path, code), end; !code && entry != end;
         entry.increment(code)) {
      files.push_back(entry->path());
      has_record = has_record || entry->path().filename() == "run.json";
    }
    if (code) {
      inputs_.left_out.push_back(fmt::format("{}: {}", path.string(), code.message()));
    }
    std::sort(files.begin(), files.end());
    for (const fs::path& file : files) {
      if (file.filename() == kSupersededFolder && fs::exists(path / "sweep.csv", ignored)) {
        continue;
      }
      const bool timeline = file.filename() == "timeline.csv";
      if (timeline && !has_record) {
        inputs_.left_out.push_back(
            fmt::format("{}: no run.json: the run was killed before its end, or its disk was full",
                        path.string()));
      }
      if (file.filename() == kUnmeasuredFile && !fs::is_other(file, ignored)) {
        read_unmeasured(file);
      }
      if (fs::is_directory(file, ignored) || file.filename() == "run.json" ||
          (has_extension(file, ".csv") && !timeline && file.filename() != "nodes.csv" &&
           !fs::is_other(file, ignored))) {
        read(file);
      }
    }
  }

  Inputs take() {
    std::sort(inputs_.runs.begin(), inputs_.runs.end(), [](const auto& a, const auto& b) {
      return a.record.window.start_utc < b.record.window.start_utc;
    });
    std::erase_if(inputs_.runs, [this](const RunInput& run) { return !take(run); });
    leave_out_simultaneous();
    return std::move(inputs_);
  }

 private:
  /// A row, and the files that it stands in.
  struct Source {
    fs::path path;  ///< Of the table, or the run's folder.
    bool is_record = false;
  };

  /// What no two runs share, however alike they are: start, system, and the numbers of a window.
  using RunKey =
      std::tuple<std::string, std::string, std::optional<double>, std::optional<std::int64_t>,
                 std::optional<std::int64_t>, std::optional<std::uint64_t>>;
  static RunKey key_of(const SweepRow& row) {
    return {row.start_utc, row.system, row.achieved_per_s, row.p50_ns, row.p99_ns, row.dropped};
  }

  /// The first row with the same key that `matches` accepts.
  template <typename Matches>
  std::vector<SweepRow>::iterator find_run(const SweepRow& row, const Matches& matches) {
    for (auto [entry, end] = index_.equal_range(key_of(row)); entry != end; ++entry) {
      if (matches(inputs_.rows[entry->second])) {
        return inputs_.rows.begin() + static_cast<std::ptrdiff_t>(entry->second);
      }
    }
    return inputs_.rows.end();
  }

  /// Adds a record as a row. False if another folder holds a copy of it.
  bool take(const RunInput& run) {
    SweepRow row = run.row;
    const auto known = find_run(row, [&row](const SweepRow& each) {
      return !row.max_ns || !each.max_ns || row.max_ns == each.max_ns;  // not every table has it
    });
    if (known == inputs_.rows.end()) {
      add(std::move(row), {.path = run.folder, .is_record = true});
      return true;
    }
    Source& source = sources_[static_cast<std::size_t>(known - inputs_.rows.begin())];
    if (source.is_record) {
      inputs_.left_out.push_back(
          fmt::format("{}: a copy of the run in {}", run.folder.string(), source.path.string()));
      return false;
    }
    // A sweep leaves its table and the records behind it. These know more than an older table does.
    row.repeat = known->repeat;
    row.direction = known->direction;
    row.trial = known->trial;
    row.folder = known->folder;
    if (known->is_violation() && !row.is_violation()) {
      row.safety = known->safety;
      row.safety_detail = known->safety_detail;
    }
    *known = std::move(row);
    source = {.path = run.folder, .is_record = true};
    return true;
  }

  void add(SweepRow row, Source source) {
    if (!row.start_utc.empty()) {
      index_.emplace(key_of(row), inputs_.rows.size());
    }
    inputs_.rows.push_back(std::move(row));
    sources_.push_back(std::move(source));
  }

  /// Runs that loaded one cluster at the same time have each seen a part of the load, and the
  /// latencies under all of it: as repeats of one point they would say that it carries half.
  void leave_out_simultaneous() {
    struct Span {
      double from;
      double to;
      std::size_t row;
    };
    std::vector<Span> spans;
    for (std::size_t i = 0; i < inputs_.rows.size(); ++i) {
      const SweepRow& row = inputs_.rows[i];
      if (const auto from = seconds_of(row.start_utc);
          from && std::isfinite(*from) && !row.cluster.empty()) {
        spans.push_back({*from, *from + row.measure_s.value_or(0), i});
      }
    }
    std::sort(spans.begin(), spans.end(),
              [](const Span& a, const Span& b) { return a.from < b.from; });
    std::vector<bool> out(inputs_.rows.size());
    std::set<fs::path> folders;
    std::map<std::string, Span> latest;  // by cluster: the run that ends last so far
    for (const Span& span : spans) {
      const std::string& cluster = inputs_.rows[span.row].cluster;
      Span& earlier = latest.try_emplace(cluster, span).first->second;
      if (earlier.row != span.row && span.from < earlier.to) {
        for (const std::size_t row : {earlier.row, span.row}) {
          if (!inputs_.rows[row].is_violation()) {  // lost writes count under any load
            out[row] = true;
            folders.insert(sources_[row].path);
          }
        }
        inputs_.left_out.push_back(fmt::format(
            "{} and {}: both loaded {} at the same time, so neither knows the whole "
            "load; let one load generator send all of it",
            sources_[earlier.row].path.string(), sources_[span.row].path.string(), cluster));
      }
      earlier = span.to > earlier.to ? span : earlier;
    }
    std::size_t i = 0;
    std::erase_if(inputs_.rows, [&](const SweepRow&) { return out[i++]; });
    std::erase_if(inputs_.runs, [&](const RunInput& run) { return folders.contains(run.folder); });
  }

  bool is_new(const fs::path& path) {
    std::error_code code;
    const fs::path real = fs::weakly_canonical(path, code);
    return seen_.insert(code ? path : real).second;
  }

  void read_unmeasured(const fs::path& path) {
    const auto json = read_json_file(path);
    if (!json || !json->is_object()) {
      inputs_.left_out.push_back(json ? fmt::format("{}: no JSON object", path.string())
                                      : json.error());
      return;
    }
    for (const auto& [system, why] : json->items()) {
      inputs_.unmeasured[system] = why.is_string() ? why.get<std::string>() : json_text(why, -1);
    }
  }

  void read_one(const fs::path& path) {
    if (!is_new(path)) {
      return;
    }
    if (has_extension(path, ".json")) {
      auto record = record::read_record(path);
      if (record) {
        SweepRow row = analysis::sweep_row(*record);
        row.folder = path.parent_path().filename();
        inputs_.runs.push_back(
            {.folder = path.parent_path(), .record = std::move(*record), .row = std::move(row)});
      } else {
        inputs_.left_out.push_back(record.error());
      }
      return;
    }
    const auto text = read_text_file(path, kTableLimits);
    if (!text) {
      inputs_.left_out.push_back(text.error());
      return;
    }
    auto table = analysis::read_sweep_csv(*text);
    if (!table) {
      inputs_.left_out.push_back(fmt::format("{}: {}", path.string(), table.error()));
      return;
    }
    if (table->rows.empty() && !table->torn && table->skipped.empty()) {
      inputs_.left_out.push_back(fmt::format("{}: a header but no rows", path.string()));
    }
    if (table->torn) {
      inputs_.left_out.push_back(
          fmt::format("{}: its last line, which does not end: was it cut short?", path.string()));
    }
    for (const std::string& line : table->skipped) {
      inputs_.left_out.push_back(fmt::format("{}: {}", path.string(), line));
    }
    for (SweepRow& row : table->rows) {
      // In a copy of the table; rows that do not say when they were measured may be repeats.
      const bool is_copy =
          find_run(row, [&row](const SweepRow& each) { return each == row; }) != inputs_.rows.end();
      if (!is_copy) {
        add(std::move(row), {.path = path});
      }
    }
  }

  Inputs inputs_;
  std::set<fs::path> seen_;
  std::vector<Source> sources_;               ///< Of each of the rows.
  std::multimap<RunKey, std::size_t> index_;  ///< Rows that have a start time.
};

}  // namespace

Result<Inputs> read_inputs(const std::vector<fs::path>& paths) {
  Reader reader;
  for (const fs::path& path : paths) {
    std::error_code ignored;
    if (!fs::exists(path, ignored)) {
      return Error{fmt::format("{}: no such file or folder", path.string())};
    }
    reader.read(path);
  }
  Inputs inputs = reader.take();
  if (inputs.rows.empty()) {
    return Error{inputs.left_out.empty() ? fmt::format("{}: no run.json and no sweep table in it",
                                                       paths.front().string())
                                         : inputs.left_out.front()};
  }
  return inputs;
}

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

Result<std::vector<CurvePoint>> percentile_curve(const std::filesystem::path& path,
                                                 std::string_view tag) {
  std::ifstream file(path);
  if (!file) {
    return Error{fmt::format("{}: cannot be read", path.string())};
  }
  const std::string prefix = fmt::format("Tag={},", tag);
  Hdr joined;
  // Streamed, because the log of a long run exceeds any limit on a whole file.
  std::string buffer(kTableLimits.line_bytes + 1, '\0');
  while (file.getline(buffer.data(), std::ssize(buffer))) {
    std::string line(strip_blanks(buffer.c_str()));
    // A line without its newline was cut short.
    if (!line.starts_with(prefix) || file.eof()) {
      continue;
    }
    Hdr interval = decode(line);
    if (joined == nullptr) {
      joined = std::move(interval);
    } else if (interval != nullptr) {
      hdr_add(joined.get(), interval.get());
    }
  }
  if (!file.eof()) {
    return Error{fmt::format("{}: unreadable, or a line is longer than the limit of {} MiB",
                             path.string(), kTableLimits.line_bytes / kMebibyte)};
  }
  if (joined == nullptr || joined->total_count == 0) {
    return Error{fmt::format("{}: no histogram of {} in it", path.string(), tag)};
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
    return Error{fmt::format("{}: no column 'second': is it a timeline?", path.string())};
  }
  std::vector<SecondRow> seconds;
  while (const auto line = lines.next()) {
    const auto row = row_of(columns, line->cells, span);
    if (!row) {
      return Error{fmt::format("{}: line {} is no row of a timeline", path.string(), line->number)};
    }
    if (row->from_s < row->to_s) {
      seconds.push_back(*row);
    }
  }
  return joined(seconds, rows_max);
}

}  // namespace raftperf::report
