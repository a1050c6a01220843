// SPDX-License-Identifier: Apache-2.0
#include "experiment/sweep/folder.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/file.h>

#include <algorithm>
#include <iterator>
#include <nlohmann/json.hpp>
#include <regex>
#include <sstream>
#include <utility>

#include "base/json_input.h"
#include "base/superseded.h"
#include "base/text_input.h"
#include "record/csv_lines.h"

namespace raftperf::sweep {
namespace {

namespace fs = std::filesystem;
using analysis::SweepRow;
using analysis::SweepTable;

constexpr const char* kTable = "sweep.csv";
constexpr const char* kFinished = ".finished";

std::string header_text(const SweepTable& table) {
  std::string text = analysis::sweep_csv_header();
  return text.insert(text.size() - 1, table.extra_header);
}

std::size_t count_columns(const std::string& header) {
  return analysis::CsvLines(header).next()->cells.size();
}

/// The lines of the rows from `first` on.
std::string rows_text(const SweepTable& table, std::size_t first) {
  static const std::size_t own_columns = count_columns(analysis::sweep_csv_header());
  const std::string empty_cells(count_columns(header_text(table)) - own_columns, ',');
  std::string text;
  for (std::size_t i = first; i < table.rows.size(); ++i) {
    text += analysis::sweep_csv_line(table.rows[i]);
    text.insert(text.size() - 1, i < table.extra_cells.size() ? table.extra_cells[i] : empty_cells);
  }
  return text;
}

std::string table_text(const SweepTable& table) { return header_text(table) + rows_text(table, 0); }

/// Files, and no table that says whose. A table that never got its name is no file.
bool holds_something_else(const fs::path& folder) {
  std::error_code ignored;
  if (fs::exists(folder / kTable, ignored)) {
    return false;
  }
  const fs::directory_iterator entries(folder, ignored);
  return std::any_of(begin(entries), end(entries), [](const fs::directory_entry& entry) {
    const std::string name = entry.path().filename();
    return !(name.starts_with(kTable) && name.ends_with(".part"));
  });
}

/// Replaces the row of the same folder unless it is alarming; otherwise appends.
void put(const SweepRow& row, SweepTable& table) {
  const auto same = std::ranges::find(table.rows, row.folder, &SweepRow::folder);
  if (same == table.rows.end() || same->is_alarming()) {
    table.rows.push_back(row);
  } else {
    *same = row;
  }
}

bool has_alarm(const SweepTable& table, const std::string& name) {
  return std::ranges::any_of(
      table.rows, [&name](const SweepRow& row) { return row.folder == name && row.is_alarming(); });
}

/// The record in a run's folder as a row; an empty row if it is missing or damaged.
Result<SweepRow> recorded_row(const fs::path& run) {
  const fs::path file = run / "run.json";
  const auto json = read_json_file(file);
  if (!json) {
    return SweepRow{};
  }
  const auto record = record::from_json(*json);
  if (record) {
    SweepRow row = analysis::sweep_row(*record);
    row.folder = run.filename();
    return row;
  }
  const auto version = json->find("record_version");
  if (version != json->end() && version->is_number() &&
      version->get<double>() > record::kRecordVersion) {
    return record.failure()
        .prefixed("{}: ", file.string())
        .advise("resume with the release that wrote it");
  }
  return SweepRow{};
}

/// Takes from the name of a point's folder what its record lacks. False for any other run.
bool take_name(SweepRow& row) {
  static const std::regex name(R"(.*-r(\d{1,4})(?:-(up|down))?)");
  std::smatch parts;
  if (!std::regex_match(row.folder, parts, name)) {
    return false;
  }
  row.repeat = std::stoull(parts[1]);
  row.direction = parts[2];
  return true;
}

Result<SweepTable> read_table(const fs::path& folder, std::set<std::string>& rebuilt) {
  const fs::path file = folder / kTable;
  std::error_code ignored;
  if (!fs::exists(file, ignored)) {
    return SweepTable{};
  }
  TRY_ASSIGN(const std::string text, read_text_file(file, kTableLimits));
  const bool is_cut_in_header = analysis::sweep_csv_header().starts_with(text);
  auto table = is_cut_in_header ? SweepTable() : analysis::read_sweep_csv(text);
  if (!table) {
    return table.failure().prefixed("{}: ", file.string());
  }
  std::set<std::string> listed;
  for (const SweepRow& row : table->rows) {
    listed.insert(row.folder);
  }
  // An interruption or a truncated table can leave a record without a row.
  for (const fs::path& run : entries_of(folder)) {
    TRY_ASSIGN(SweepRow row, recorded_row(run));
    const bool is_lost = take_name(row) && row.interrupted.empty() && !listed.contains(row.folder);
    if (is_lost || (row.is_alarming() && !has_alarm(*table, row.folder))) {
      rebuilt.insert(row.folder);
      put(row, *table);
    }
  }
  return table;
}

}  // namespace

Result<std::vector<SweepRow>> read_rows_of(const fs::path& folder) {
  std::set<std::string> rebuilt;
  TRY_ASSIGN(SweepTable table, read_table(folder, rebuilt));
  return std::move(table.rows);
}

bool is_available(const fs::path& folder) {
  const FileDescriptor lock(::open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  return lock.valid() && ::flock(lock.get(), LOCK_SH | LOCK_NB) == 0 &&
         ::flock(lock.get(), LOCK_UN) == 0 && !holds_something_else(folder);
}

std::set<std::string> finished_in(const fs::path& folder) {
  const auto text = read_text_file(folder / kFinished, kTableLimits);
  std::istringstream names(text ? *text : "");
  return {std::istream_iterator<std::string>(names), {}};
}

Result<SweepFolder> SweepFolder::open(const fs::path& path) {
  std::error_code code;
  fs::create_directories(path, code);
  if (code) {
    return Error::io("{}: {}", path.string(), code.message());
  }
  FileDescriptor lock(::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (!lock.valid()) {
    return system_error(path.string());
  }
  if (::flock(lock.get(), LOCK_EX | LOCK_NB) != 0) {
    return Error::conflict("{}: another sweep is writing there", path.string());
  }
  if (holds_something_else(path)) {
    return Error::conflict("{}: holds files, but no {}", path.string(), kTable);
  }
  std::set<std::string> rebuilt;
  TRY_ASSIGN(SweepTable table, read_table(path, rebuilt));
  // Now rather than after the first point: this is where a full or read-only disk shows.
  if (!fs::exists(path / kTable, code)) {
    TRY(write_file(path / kTable, table_text(table)));
  } else if (::access(path.c_str(), W_OK) != 0) {
    return system_error(path);
  }
  return SweepFolder(path, std::move(lock), std::move(table), std::move(rebuilt));
}

Result<fs::path> SweepFolder::make_room(const std::string& name) const {
  fs::path place = path_ / name;
  TRY_ASSIGN(const SweepRow earlier, recorded_row(place));
  if (earlier.is_alarming() || has_alarm(table_, name)) {
    return Error::conflict("{}: holds a safety violation or a failure", place.string())
        .advise("repeat the run with another --out");
  }
  TRY(supersede(place));
  return place;
}

Result<void> SweepFolder::add(const SweepRow& row) {
  SweepTable table = table_;
  SweepRow marked = row;
  marked.baseline = baseline_.empty() ? row.baseline : baseline_;
  put(marked, table);
  return store(std::move(table));
}

Result<std::size_t> SweepFolder::restore(const std::string& drift_check) {
  SweepTable table = table_;
  for (SweepRow& row : table.rows) {
    if (row.folder == drift_check && rebuilt_.contains(row.folder)) {
      row.drift_check = 1;
    }
  }
  TRY(rebuilt_.empty() ? Result<void>() : store(std::move(table)));
  return std::exchange(rebuilt_, {}).size();
}

Result<void> SweepFolder::finish(std::set<std::string> points) const {
  const std::set<std::string> earlier = finished_in(path_);
  points.insert(earlier.begin(), earlier.end());
  return points == earlier
             ? Result<void>()
             : write_file(path_ / kFinished, fmt::format("{}\n", fmt::join(points, "\n")));
}

Result<void> SweepFolder::set_baseline(const std::string& executable) {
  baseline_ = executable;
  SweepTable table = table_;
  for (SweepRow& row : table.rows) {
    row.baseline = executable;
  }
  return table.rows == table_.rows ? Result<void>() : store(std::move(table));
}

Result<void> SweepFolder::store(SweepTable table) {
  const std::size_t rows_before = table_.rows.size();
  const bool appends = !written_.empty() && table.rows.size() > rows_before;
  std::string text = appends ? written_ + rows_text(table, rows_before) : table_text(table);
  const fs::path file = path_ / kTable;
  // Rewriting loses titles, totals, replaced rows and edits made while the sweep runs.
  if (const auto before = read_file(file);
      before && *before != written_ && !text.starts_with(*before)) {
    TRY_ASSIGN(const fs::path copy, superseded_path(file));
    if (std::error_code code; !fs::copy_file(file, copy, code)) {
      return system_error(copy, code.value());
    }
  }
  TRY(write_file(file, text));
  table_ = std::move(table);
  written_ = std::move(text);
  return {};
}

}  // namespace raftperf::sweep
