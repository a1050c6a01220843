// SPDX-License-Identifier: Apache-2.0
#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "base/json_text.h"
#include "base/superseded.h"
#include "base/table.h"
#include "cli/sweep_runner.h"
#include "cli/violations.h"
#include "record/results_folder.h"
#include "report/report.h"

namespace raftperf::cli {
namespace fs = std::filesystem;
namespace {

using Json = nlohmann::ordered_json;
using Seconds = std::chrono::duration<double>;

/// What of the plan the folder already holds.
Result<sweep::Progress> progress_in(const fs::path& folder, const std::vector<SweepRun>& runs,
                                    const std::vector<analysis::SweepRow>& rows) {
  std::vector<sweep::PlannedPoint> points;
  points.reserve(runs.size());
  for (const SweepRun& run : runs) {
    points.push_back(run.planned);
  }
  const auto read = [&](const std::string& name) {
    auto found = record::read_record(folder / name / "run.json");
    if (!found) {
      say(stderr, "raftperf: warning: {}\n", found.error());
    }
    return found;
  };
  auto progress = sweep::find_progress(points, rows, read);
  if (!progress) {
    return Error{fmt::format("{}: {}; for a new sweep name another folder: --out results/mine",
                             folder.string(), progress.error())};
  }
  return progress;
}

std::vector<sweep::Point> points_of(const std::vector<SweepRun>& runs) {
  std::vector<sweep::Point> points;
  points.reserve(runs.size());
  for (const SweepRun& run : runs) {
    points.push_back(run.planned.point);
  }
  return points;
}

bool is_repeated(const analysis::SweepRow& row) {
  return row.rig == RigStatus::kInvalid && !row.is_violation();
}

void announce_repeats(std::FILE* stream, const fs::path& folder, const std::vector<SweepRun>& runs,
                      const sweep::Progress& progress) {
  for (const std::size_t i : progress.to_do) {
    if (std::error_code ignored; fs::exists(folder / runs[i].planned.point.name(), ignored)) {
      say(stream, "earlier attempts at repeated points are kept in {}\n",
          (folder / kSupersededFolder).string());
      return;
    }
  }
}

int status_of(const SweepOutcome& outcome, std::size_t violations) {
  if (outcome.interrupted) {
    return kInterrupted;
  }
  if (violations > 0) {
    return kInvalid;
  }
  if (outcome.failed > 0) {
    return kNoCluster;
  }
  return outcome.invalid > 0 || !outcome.cannot_go_on.empty() ? kInvalid : kDone;
}

void print_end(std::FILE* stream, const SweepOutcome& outcome, std::size_t to_do,
               const fs::path& folder, const std::optional<sweep::Drift>& drift) {
  if (drift) {
    say(stream, "\n{}", to_text(*drift));
  }
  if (to_do == 0) {
    say(stream, "\n");
    return;
  }
  const std::size_t valid = outcome.measured - outcome.invalid;
  say(stream, "\n{} of {} points measured", valid, to_do);
  if (outcome.invalid > 0) {
    say(stream, ", {} more measured, but INVALID", outcome.invalid);
  }
  if (outcome.failed > 0) {
    say(stream, ", {} without a cluster", outcome.failed);
  }
  say(stream, "; the table is {}\n", (folder / "sweep.csv").string());
}

void print_outages(std::FILE* stream, const std::vector<analysis::SweepRow>& rows) {
  const report::Inputs inputs{.rows = rows};
  report::Document document;
  document.sections.push_back(faults_section(report::Subject(inputs)));
  if (const std::string text = text_page(document); !text.empty()) {
    say(stream, "\n{}", text);
  }
}

void print_json(const SweepOutcome& outcome, std::size_t to_do, const fs::path& folder,
                const std::optional<sweep::Drift>& drift,
                const std::vector<analysis::SweepRow>& rows) {
  Json json{{"folder", folder.string()},
            {"to_do", to_do},
            {"measured", outcome.measured},
            {"invalid", outcome.invalid},
            {"failed", outcome.failed},
            {"interrupted", outcome.interrupted},
            {"drift", nullptr},
            {"safety_violations", violation_lines(rows)}};
  if (drift) {
    json["drift"] = {{"conditions", drift->conditions},
                     {"p50_first_ns", drift->p50_first_ns},
                     {"p50_last_ns", drift->p50_last_ns}};
  }
  say(stdout, "{}\n", json_text(json));
}

/// `raftperf sweep PLAN.toml`: many runs from one plan, in an order that lets drift cancel;
/// the same command continues after an interruption.
///
/// `raftperf chaos SYSTEM...`: the sweep of sweep/faults.toml over these systems. Nodes are
/// killed and stopped under load; the result is how long nobody was answered, and whether what
/// was acknowledged is still there.
class SweepCommand final : public Command {
 public:
  enum class Kind : std::uint8_t { kSweep, kChaos };

  SweepCommand(const Arguments& root, Kind kind)
      : Command(root, kind == Kind::kSweep ? "sweep" : "chaos",
                kind == Kind::kSweep
                    ? "Measure what a plan asks for; continues after an interruption"
                    : "Kill and stop nodes under load; time the outages"),
        kind_(kind),
        options_([](const OptionSpec& spec) { return spec.is_of_many_runs(); }) {
    arguments().add_flag("--dry-run", dry_run_,
                         "say what would be measured, and how long it would take");
    arguments().add_flag("--json", json_, "print the outcome as JSON");
    arguments().add_flag("--markdown", markdown_, "print the comparison for a pull request");
    if (kind == Kind::kSweep) {
      options_.replace("profile", "uniform");  // or their operations would not be alike
    }
    options_.add_to(arguments());
    const char* example = kind == Kind::kSweep ? "sweep sweep/local.toml" : "chaos libraft";
    arguments().add_examples(
        {fmt::format("raftperf {}", example),
         fmt::format("raftperf {} --dry-run      # how long would it take?", example)});
    if (kind == Kind::kChaos) {
      arguments().add_option("system", systems_, "folders of systems/").required();
      return;
    }
    arguments().add_option("plan", plan_, "TOML file, see sweep/README.md").required();
    arguments()
        .add_option("--systems", systems_, "systems of the plan to measure, commas between [all]")
        .delimiter(',')
        .type_name("LIST");
  }

  Result<int> execute(const Place& place) override {
    TRY_ASSIGN(const auto target, read_target(options_));
    TRY_ASSIGN(const auto runs, plan_sweep(plan_file(place), systems_, options_, place));
    const fs::path folder = this->folder(place);
    if (!dry_run_) {
      return measure(runs, folder, target, place);
    }
    TRY_ASSIGN(const auto rows, sweep::read_rows_of(folder));
    TRY_ASSIGN(const auto progress, progress_in(folder, runs, rows));
    print_violations(stderr, rows);
    print_schedule(runs, progress, folder);
    return kDone;
  }

 private:
  [[nodiscard]] fs::path plan_file(const Place& place) const {
    return kind_ == Kind::kChaos ? place.root / "sweep" / "faults.toml" : fs::path(plan_);
  }

  [[nodiscard]] fs::path folder(const Place& place) const {
    return options_.has_value("out") ? fs::path(options_.text("out"))
                                     : fs::path("results") / plan_file(place).stem();
  }

  void print_schedule(const std::vector<SweepRun>& runs, const sweep::Progress& progress,
                      const fs::path& folder) const {
    const sweep::Timetable timetable;
    const auto total = expected_time(runs, progress.to_do, timetable);
    Json points = Json::array();
    Table table{.columns = {{"", Align::kText}, {""}}, .rows = {}};
    for (const std::size_t i : progress.to_do) {
      const auto time = expected_time(runs, {i}, timetable);
      const std::string name = runs[i].planned.point.name();
      points.push_back({{"name", name}, {"expected_s", Seconds(time).count()}});
      table.rows.push_back({name, sweep::rough_text(time)});
    }
    if (json_) {
      const Json json{{"folder", folder.string()},
                      {"done", runs.size() - progress.to_do.size()},
                      {"expected_s", Seconds(total).count()},
                      {"to_do", points}};
      say(stdout, "{}\n", json_text(json));
      return;
    }
    say(stdout, "{}{} of {} points to measure, about {}; results go to {}\n", to_text(table),
        progress.to_do.size(), runs.size(), sweep::rough_text(total), folder.string());
  }

  Result<int> measure(const std::vector<SweepRun>& runs, const fs::path& out,
                      const analysis::Target& target, const Place& place) const {
    const Output output = json_ ? Output::kJson : markdown_ ? Output::kMarkdown : Output::kText;
    ProgressLine line(output);
    TRY(line.set_up(options_));
    TRY_ASSIGN(auto folder, prefixed("--out: ", sweep::SweepFolder::open(out)));
    TRY_ASSIGN(const auto progress, progress_in(folder.path(), runs, folder.rows()));
    std::FILE* stream = news_of(output);
    const std::size_t done = runs.size() - progress.to_do.size();
    if (done > 0) {
      say(stream, "{} of {} points are done{}\n", done, runs.size(),
          progress.to_do.empty() ? "; for a new sweep name another folder: --out results/mine"
                                 : "");
    }
    announce_repeats(stream, folder.path(), runs, progress);
    run::Signals signals;
    const Interrupts interrupts(signals);
    SweepRunner runner(place, folder, signals, line, output);
    const SweepOutcome outcome = runner.measure(runs, progress.to_do);
    if (!outcome.cannot_go_on.empty()) {
      say(stderr, "raftperf: {}; the same command goes on from here\n", outcome.cannot_go_on);
    }
    const auto drift = sweep::find_drift(points_of(runs), folder.rows());
    const std::size_t violations = count_violations(folder.rows());
    say(stream, "{}", violations > 0 ? "\n" : "");
    print_violations(stream, folder.rows());
    if (json_) {
      print_json(outcome, progress.to_do.size(), folder.path(), drift, folder.rows());
      return status_of(outcome, violations);
    }
    print_outages(stream, folder.rows());
    print_end(stream, outcome, progress.to_do.size(), folder.path(), drift);
    if (outcome.measured < progress.to_do.size() ||
        (outcome.invalid > 0 && std::ranges::any_of(folder.rows(), is_repeated))) {
      say(stream, "the same command measures what is missing\n");
    }
    if (!folder.rows().empty()) {
      print_answer(place, folder, target, output, outcome.problems);
    }
    return status_of(outcome, violations);
  }

  Kind kind_;
  Options options_;
  std::vector<std::string> systems_;  ///< Of the plan's; none: all.
  std::string plan_;
  bool dry_run_ = false;
  bool json_ = false;
  bool markdown_ = false;
};

}  // namespace

std::unique_ptr<Command> make_sweep_command(const Arguments& root) {
  return std::make_unique<SweepCommand>(root, SweepCommand::Kind::kSweep);
}

std::unique_ptr<Command> make_chaos_command(const Arguments& root) {
  return std::make_unique<SweepCommand>(root, SweepCommand::Kind::kChaos);
}

}  // namespace raftperf::cli
