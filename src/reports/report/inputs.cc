// SPDX-License-Identifier: Apache-2.0
//
// What a report reads: records and tables wherever they lie.
#include "report/inputs.h"

#include <fmt/format.h>
#include <strings.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>

#include "analysis/target.h"
#include "base/date_time.h"
#include "base/json_input.h"
#include "base/json_text.h"
#include "base/superseded.h"
#include "base/text_input.h"
#include "record/csv_lines.h"
#include "record/results_folder.h"
#include "record/roles.h"
#include "record/secrets.h"
#include "report/equal_configurations.h"
#include "report/stored_search.h"

namespace raftperf::report {
namespace {

namespace fs = std::filesystem;
using analysis::SweepRow;

/// Since 1970, of "2026-12-01T14:36:57.123Z".
std::optional<double> seconds_of(const std::string& utc) {
  const auto time = date_time_at(utc);
  return time ? std::optional(std::chrono::duration<double>(time->since_1970).count())
              : std::nullopt;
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
          (file.filename() == kSearchFile && !fs::is_other(file, ignored)) ||
          (has_extension(file, ".csv") && !timeline && file.filename() != "nodes.csv" &&
           file.filename() != "watch.csv" && file.filename() != record::kRolesFile &&
           !fs::is_other(file, ignored))) {
        read(file);
      }
    }
  }

  Inputs take() {
    std::sort(inputs_.runs.begin(), inputs_.runs.end(), [](const auto& a, const auto& b) {
      return a.record.window.start_utc < b.record.window.start_utc;
    });
    std::erase_if(inputs_.runs, [this](RunInput& run) { return !take(run); });
    keep_partial_tables_whole();
    unify_variants(inputs_);
    leave_out_simultaneous();
    return std::move(inputs_);
  }

 private:
  /// A row, and the files that it stands in.
  struct Source {
    fs::path path;  ///< Of the table, or the run's folder.
    bool is_record = false;
    fs::path table{};               ///< Empty if no table lists the run.
    analysis::Conditions listed{};  ///< As that table states them.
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
  bool take(RunInput& run) {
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
    row.tail_excess = known->tail_excess;
    row.pass = known->pass;
    row.excess = known->excess;
    row.slower_than = known->slower_than;
    row.baseline = known->baseline;
    row.resting_cores = known->resting_cores;
    row.runtime = known->runtime;
    row.command = known->command;
    run.row.drift_check = row.drift_check = known->drift_check;
    row.busy_cores = known->busy_cores;
    row.sliced_per_s = known->sliced_per_s;
    row.sliced_busy_cores = known->sliced_busy_cores;
    if (const auto target = analysis::stored_target({&*known, 1})) {
      store_target(*target, row);
    }
    row.folder = known->folder;
    if (record::has_numbered_secret(known->variant)) {
      row.variant = known->variant;  // An old record alone cannot tell its credential from others.
    }
    if (known->is_violation() && !row.is_violation()) {
      row.safety = known->safety;
      row.safety_detail = known->safety_detail;
    }
    *known = std::move(row);
    source.path = run.folder;
    source.is_record = true;
    return true;
  }

  /// Records state more conditions than an older table, so a row that has lost its record would
  /// leave its series. If one has, the table's conditions apply to all rows of that system.
  void keep_partial_tables_whole() {
    std::set<std::pair<fs::path, std::string>> partial;
    for (const Source& source : sources_) {
      if (!source.is_record) {
        partial.emplace(source.table, source.listed.system);
      }
    }
    std::map<fs::path, analysis::Conditions> by_folder;
    for (std::size_t i = 0; i < sources_.size(); ++i) {
      const Source& source = sources_[i];
      if (source.is_record && partial.contains({source.table, source.listed.system})) {
        static_cast<analysis::Conditions&>(inputs_.rows[i]) = source.listed;
        by_folder[source.path] = source.listed;
      }
    }
    for (RunInput& run : inputs_.runs) {
      if (const auto listed = by_folder.find(run.folder); listed != by_folder.end()) {
        static_cast<analysis::Conditions&>(run.row) = listed->second;
      }
    }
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
          if (!inputs_.rows[row].is_alarming()) {  // A failure counts under any load.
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
      inputs_.left_out.push_back(json ? fmt::format("{}: not a JSON object", path.string())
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
    if (path.filename() == kSearchFile) {
      if (auto search = read_search(path)) {
        inputs_.searches.push_back(*std::move(search));
      } else {
        inputs_.left_out.push_back(search.error());
      }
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
      inputs_.left_out.push_back(fmt::format("{}: the last line is truncated", path.string()));
    }
    for (const std::string& line : table->skipped) {
      inputs_.left_out.push_back(fmt::format("{}: {}", path.string(), line));
    }
    for (SweepRow& row : table->rows) {
      // In a copy of the table; rows that do not say when they were measured may be repeats.
      const bool is_copy =
          find_run(row, [&row](const SweepRow& each) { return each == row; }) != inputs_.rows.end();
      if (!is_copy) {
        Source source{.path = path, .table = path, .listed = row.conditions()};
        add(std::move(row), std::move(source));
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
      return Error::not_found("{}: no such file or directory", path.string());
    }
    reader.read(path);
  }
  Inputs inputs = reader.take();
  if (inputs.rows.empty() && inputs.searches.empty()) {
    return Error::not_found(
        inputs.left_out.empty()
            ? fmt::format("{}: no run.json and no sweep table in it", paths.front().string())
            : inputs.left_out.front());
  }
  return inputs;
}

}  // namespace raftperf::report
