// SPDX-License-Identifier: Apache-2.0
#include "experiment/sweep/resuming.h"

#include <algorithm>
#include <map>
#include <set>

#include "base/collections.h"
#include "base/units.h"
#include "cluster/server_checksum.h"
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

using Coverage = cluster::ServerChecksum::Coverage;

Coverage coverage_of(const run::Plan& plan) {
  if (plan.servers && !plan.starts_nodes) {
    return Coverage::kOutOfReach;
  }
  const Coverage of_server = plan.servers
                                 ? cluster::server_checksum(*plan.servers, plan.start.knobs,
                                                            plan.plugin_dir, plan.fleet.has_value())
                                       .coverage
                                 : Coverage::kComplete;
  // No checksum covers the build that a fault upgrades to, or a recorded load.
  const bool upgrades = std::ranges::any_of(plan.faults.schedule, [](const fault::Fault& each) {
    return each.target() == fault::Target::kEach && !each.argument.empty();
  });
  const bool replays = std::ranges::any_of(plan.options, [](const record::OptionRecord& each) {
    return each.name == "arrival" && each.value != "uniform" && each.value != "poisson";
  });
  return std::max(of_server, upgrades || replays ? Coverage::kOutOfReach : Coverage::kComplete);
}

/// Refuses the rows of other systems, whose results and exit status would become the command's.
Result<void> check_no_other_system(const fs::path& folder, const SweepSchedule& plan,
                                   const std::vector<analysis::SweepRow>& rows) {
  std::set<std::string> named;
  for (const SweepRun& run : plan.runs) {
    named.insert(run.planned.point.system);
  }
  for (const analysis::SweepRow& row : rows) {
    if (!named.contains(row.system)) {
      return Error::conflict("{} has results of {}, which this command does not name",
                             folder.string(), row.system);
    }
  }
  return {};
}

/// The rows of a directory that the command may continue without being told to.
Result<std::vector<analysis::SweepRow>> own_rows_in(const fs::path& folder,
                                                    const SweepSchedule& plan) {
  if (!sweep::is_available(folder)) {
    return Error::conflict(folder.string() + " is in use, or holds other files");
  }
  TRY_ASSIGN(auto rows, sweep::read_rows_of(folder));
  TRY(check_no_other_system(folder, plan, rows));
  TRY(check_reusable(folder, plan, rows));
  return rows;
}

}  // namespace

Result<void> check_reusable(const fs::path& folder, const SweepSchedule& plan,
                            const std::vector<analysis::SweepRow>& rows) {
  const std::set<std::string> finished = sweep::finished_in(folder);
  std::set<std::string> stored;
  for (const analysis::SweepRow& row : rows) {
    stored.insert(row.folder);
  }
  for (const SweepRun& run : plan.runs) {
    const sweep::Point& point = run.planned.point;
    const Coverage coverage =
        stored.contains(point.name()) ? coverage_of(run.session) : Coverage::kComplete;
    if (coverage == Coverage::kUndeclared) {
      return Error::conflict(
          "{} has results of {}, whose server may have changed since: its executable may run "
          "files that the system definition does not list in `files`",
          folder.string(), point.system);
    }
    // The user can declare nothing here, so an interrupted command may still continue.
    if (coverage == Coverage::kOutOfReach && finished.contains(point.name())) {
      return Error::conflict(
          "{} has finished results of {}, whose servers or load may have changed since",
          folder.string(), point.system);
    }
  }
  return {};
}

Result<sweep::Progress> progress_in(const fs::path& folder, const SweepSchedule& plan,
                                    std::vector<analysis::SweepRow> rows,
                                    const std::function<void(const std::string&)>& warn) {
  std::erase_if(rows, [&plan](const auto& row) { return plan.sequel && !row.fault.empty(); });
  auto points = to_vector<sweep::PlannedPoint>(plan.runs, &SweepRun::planned);
  const auto options_of = [&plan](std::size_t point) { return plan.runs[point].session.options; };
  auto progress = sweep::find_progress(points, options_of, rows, [&](const std::string& name) {
    auto found = record::read_record(folder / name / "run.json");
    if (!found) {
      warn(found.error());
    }
    return found;
  });
  if (!progress) {
    return progress.failure().prefixed("{}: ", folder.string());
  }
  if (plan.pairs) {
    add_partners(plan.runs, *progress);
  }
  return progress;
}

Result<fs::path> find_resumable(const fs::path& wanted, const SweepSchedule& plan) {
  std::string reason;
  for (const fs::path& folder : earlier_directories(wanted)) {
    const auto rows = own_rows_in(folder, plan);
    const auto whole = rows && plan.sequel ? plan.sequel(*rows) : Error{};
    const SweepSchedule& known = whole ? *whole : plan;
    const auto progress =
        rows ? progress_in(folder, known, *rows, [](const std::string&) {}) : rows.failure();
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
      return Error::conflict(folder.string() + " has the finished results of this command");
    }
    return folder;
  }
  return Error::conflict(reason);
}

}  // namespace raftperf::experiment
