// SPDX-License-Identifier: Apache-2.0
#include "experiment/sweep/resuming.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "base/units.h"
#include "record/results_folder.h"

namespace raftperf::experiment {
namespace {

namespace fs = std::filesystem;

/// A run is comparable only with one of the same time, so its partner is measured again too.
void add_partners(const std::vector<SweepRun>& runs, sweep::Progress& progress) {
  std::set<std::size_t> all(progress.to_do.begin(), progress.to_do.end());
  for (const std::size_t i : progress.to_do) {
    const std::size_t partner = i ^ 1U;
    const auto row = std::ranges::find(progress.done, runs[partner].planned.point.name(),
                                       &analysis::SweepRow::folder);
    if (row != progress.done.end() && !row->is_alarming()) {
      all.insert(partner);
    }
  }
  progress.to_do.assign(all.begin(), all.end());
}

/// `wanted` and its numbered successors that exist, the newest first.
std::vector<fs::path> earlier_directories(const fs::path& wanted) {
  const std::string name = wanted.filename();
  std::map<std::uint64_t, fs::path, std::greater<>> by_number;
  for (const fs::path& entry : entries_of(wanted.parent_path())) {
    const std::string other = entry.filename();
    const auto number = other.starts_with(name + "-")
                            ? parse_digits<std::uint64_t>(other.substr(name.size() + 1))
                            : std::nullopt;
    if (other == name || number) {
      by_number[number.value_or(1)] = entry;
    }
  }
  std::vector<fs::path> directories;
  directories.reserve(by_number.size());
  for (const auto& [number, path] : by_number) {
    directories.push_back(path);
  }
  return directories;
}

}  // namespace

Result<sweep::Progress> progress_in(const fs::path& folder, const SweepSchedule& plan,
                                    std::vector<analysis::SweepRow> rows,
                                    const std::function<void(const std::string&)>& warn) {
  std::erase_if(rows, [&plan](const auto& row) { return plan.sequel && !row.fault.empty(); });
  const std::set<std::string> finished = sweep::finished_in(folder);
  std::vector<sweep::PlannedPoint> points;
  points.reserve(plan.runs.size());
  for (const SweepRun& run : plan.runs) {
    if (!run.planned.is_identified && finished.contains(run.planned.point.name())) {
      return Error{
          fmt::format("{} has finished results of {}, whose servers may have changed since",
                      folder.string(), run.planned.point.system)};
    }
    points.push_back(run.planned);
  }
  auto progress = sweep::find_progress(points, rows, [&](const std::string& name) {
    auto found = record::read_record(folder / name / "run.json");
    if (!found) {
      warn(found.error());
    }
    return found;
  });
  if (!progress) {
    return Error{fmt::format("{}: {}", folder.string(), progress.error())};
  }
  if (plan.pairs) {
    add_partners(plan.runs, *progress);
  }
  return progress;
}

Result<fs::path> find_resumable(const fs::path& wanted, const SweepSchedule& plan) {
  std::string reason;
  for (const fs::path& folder : earlier_directories(wanted)) {
    const auto rows = sweep::is_available(folder)
                          ? sweep::read_rows_of(folder)
                          : Error{folder.string() + " is in use, or holds other files"};
    const auto whole = rows && plan.sequel ? plan.sequel(*rows) : Error{};
    const SweepSchedule& known = whole ? *whole : plan;
    const auto progress =
        rows ? progress_in(folder, known, *rows, [](const std::string&) {}) : Error{rows.error()};
    if (!progress) {
      reason = reason.empty() ? progress.error() : reason;
      continue;
    }
    const std::set<std::string> finished = sweep::finished_in(folder);
    const bool is_repeated = std::ranges::all_of(known.runs, [&](const SweepRun& run) {
      return run.planned.point.checks_drift || finished.contains(run.planned.point.name());
    });
    // The runs of a first phase may all be done while the command is not.
    if (is_repeated || (progress->to_do.empty() && !known.sequel)) {
      return Error{folder.string() + " has the finished results of this command"};
    }
    return folder;
  }
  return Error{reason};
}

}  // namespace raftperf::experiment
