// SPDX-License-Identifier: Apache-2.0
#include "cli/sweep_front_end.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>

#include "analysis/group_curves.h"
#include "analysis/point.h"
#include "analysis/scorecard.h"
#include "base/collections.h"
#include "base/escape.h"
#include "base/json_text.h"
#include "base/prefixed.h"
#include "base/say.h"
#include "base/superseded.h"
#include "base/table.h"
#include "cli/console.h"
#include "cli/default_directory.h"
#include "cli/print_answer.h"
#include "conclude/statements.h"
#include "experiment/ab/strategy.h"
#include "experiment/command_line.h"
#include "experiment/sweep/drift.h"
#include "experiment/sweep/fleet_estimate.h"
#include "experiment/sweep/resuming.h"
#include "load/steady_state.h"
#include "report/printed.h"
#include "report/terminal.h"
#include "report/value_text.h"

namespace raftperf::cli {
namespace {

namespace fs = std::filesystem;

using experiment::Omission;
using experiment::SweepOutcome;
using experiment::SweepRun;
using Json = nlohmann::ordered_json;
using Seconds = std::chrono::duration<double>;

std::vector<sweep::Point> points_of(const std::vector<SweepRun>& runs) {
  return to_vector<sweep::Point>(runs, [&](const auto& run) { return run.planned.point; });
}

std::map<std::string, std::string> arguments_of(const std::vector<SweepRun>& runs,
                                                const Options& options) {
  std::map<std::string, std::string> arguments;
  for (const SweepRun& run : runs) {
    arguments.emplace(run.session.system, experiment::system_words(run.session, options));
  }
  return arguments;
}

bool is_repeated(const analysis::SweepRow& row) {
  return row.rig == RigStatus::kInvalid && !row.is_alarming();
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

Json omissions_json(const std::vector<Omission>& left_out) {
  Json list = Json::array();
  for (const Omission& each : left_out) {
    list.push_back({{"system", each.system}, {"what", each.what}, {"reason", each.reason}});
  }
  return list;
}

void print_omissions(std::FILE* stream, const std::vector<Omission>& left_out) {
  for (const Omission& each : left_out) {
    const bool is_named = each.reason.find(each.what) != std::string::npos;
    const std::string line = fmt::format("left out for {}: {}{}", each.system,
                                         is_named ? "" : each.what + ": ", each.reason);
    say(stream, "{}\n", report::wrapped(line, 2));
  }
}

/// The servers of a running cluster are not known, so they may be JVMs.
std::chrono::seconds auto_warmup_max(const run::Plan& plan) {
  if (!plan.auto_warmup) {
    return {};
  }
  return !plan.servers || runs_on_jvm(*plan.servers) ? load::kWarmupMax
                                                     : load::kWarmupMaxWithoutJit;
}

void print_fleet_estimate(const experiment::FleetEstimate& fleet) {
  say(stdout, "{:.1f} instance-hours on {} machines{}, plus boot and installation\n",
      fleet.instance_hours, fleet.machines,
      fleet.is_deployed ? "" : " (the default of `make deploy`)");
  for (const auto& [system, remedy] : fleet.not_built) {
    say(stdout, "not built: {}: {}\n", system, remedy);
  }
  if (!fleet.not_built.empty()) {
    say(stdout,
        "the plan cannot start until these systems are built or left out (sweep --systems)\n");
  }
}

void print_json(const SweepOutcome& outcome, std::size_t to_do, const fs::path& folder,
                const std::optional<sweep::Drift>& drift,
                const std::vector<analysis::SweepRow>& rows, const std::vector<Omission>& left_out,
                const Json& more, int indent) {
  Json json{{"folder", folder.string()},
            {"to_do", to_do},
            {"measured", outcome.measured},
            {"invalid", outcome.invalid},
            {"failed", outcome.failed},
            {"interrupted", outcome.interrupted},
            {"drift", nullptr},
            {"scorecard", analysis::to_json(analysis::scorecard(rows))},
            {"left_out", omissions_json(left_out)},
            {"safety_violations", conclude::violation_lines(rows)}};
  if (drift) {
    json["drift"] = {{"conditions", drift->conditions},
                     {"p50_first_ns", drift->p50_first_ns},
                     {"p50_last_ns", drift->p50_last_ns}};
  }
  json.update(more);
  say(stdout, "{}\n", json_text(json, indent));
}

fs::path default_directory(const experiment::SweepSchedule& plan, const std::string& name) {
  const fs::path wanted = fs::path("results") / name;
  const auto resumed = experiment::find_resumable(wanted, plan);
  if (resumed) {
    return *resumed;
  }
  fs::path fresh = claim_default_directory(wanted);
  if (!resumed.error().empty()) {
    say(stderr, "raftperf: {}; measuring anew in {}\n", printable_text(resumed.error()),
        fresh.string());
  }
  return fresh;
}

Error refusal_of_directory(const std::string& reason) {
  return Error::invalid(reason).advise("for a new sweep use another directory: --out results/mine");
}

Result<void> check_reusable(const fs::path& folder, const experiment::SweepSchedule& plan,
                            const std::vector<analysis::SweepRow>& rows) {
  const auto checked = experiment::check_reusable(folder, plan, rows);
  return checked ? checked : refusal_of_directory(checked.error());
}

Result<sweep::Progress> progress_in(const fs::path& folder, const experiment::SweepSchedule& plan,
                                    const std::vector<analysis::SweepRow>& rows) {
  auto progress = experiment::progress_in(folder, plan, rows, [](const std::string& problem) {
    say(stderr, "raftperf: warning: {}\n", problem);
  });
  return progress ? progress : refusal_of_directory(progress.error());
}

Result<void> restore_table(const std::vector<SweepRun>& runs, sweep::SweepFolder& folder) {
  const sweep::Point& last = runs.back().planned.point;
  TRY_ASSIGN(const std::size_t rows, folder.restore(last.checks_drift ? last.name() : ""));
  if (rows > 0) {
    say(stderr,
        "raftperf: warning: {} lacked {} of its rows, which were rebuilt from their records\n",
        (folder.path() / "sweep.csv").string(), rows);
  }
  return {};
}

/// Notes that the command has left nothing to resume.
void note_end(const std::vector<SweepRun>& runs, const SweepOutcome& outcome,
              const sweep::SweepFolder& folder, conclude::Statements& statements) {
  if (outcome.interrupted || !outcome.cannot_go_on.empty() ||
      outcome.failed + outcome.invalid > 0) {
    return;
  }
  std::set<std::string> points;
  for (const SweepRun& run : runs) {
    points.insert(run.planned.point.name());
  }
  if (const auto noted = folder.finish(std::move(points)); !noted) {
    statements.push_back(conclude::statement("not_written", noted.error()));
  }
}

/// The `answer` of `analyze --json`, and the outcome of the check.
Json answer_and_margin(const std::vector<analysis::SweepRow>& rows, const analysis::Answer& answer,
                       const std::optional<analysis::MarginCheck>& check) {
  const auto comparisons = analysis::compare_values(rows);
  Json json{{"answer", to_json(answer)}};
  add_to_answer(comparisons, json["answer"]);
  add_to_answer(analysis::group_curves(rows, answer.target), json["answer"]);
  if (check) {
    json["margin"] = to_json(*check, check_margin(rows, *check));
  }
  return json;
}

}  // namespace

void SweepFrontEnd::add_to(const Arguments& arguments) {
  arguments.add_flag("--dry-run", dry_run_, "list the runs and their expected duration");
  arguments.add_flag("--json", json_, "print the outcome as JSON");
  arguments.add_flag("--markdown", markdown_, "print the comparison for a pull request");
  arguments.add_flag("--verbose", verbose_, "also print the details, and every step");
  options_.add_to(arguments);
}

Result<int> SweepFrontEnd::execute(const experiment::SweepSchedule& plan, const std::string& name,
                                   const Place& place) const {
  TRY_ASSIGN(const auto given, given_target(options_));
  const fs::path folder =
      options_.has_value("out") ? fs::path(options_.text("out")) : default_directory(plan, name);
  print_omissions(json_ || markdown_ ? stderr : stdout, plan.left_out);
  if (!dry_run_) {
    // After `--progress json` nothing but JSON stands on standard output, an object a line.
    const Output output = options_.text("progress") == "json" ? Output::kJson : this->output();
    Console console(place, output, Console::Shows::kProblems, verbose_ || lists_runs_);
    TRY(console.set_up(options_));
    TRY_ASSIGN(auto opened, prefixed("--out: ", sweep::SweepFolder::open(folder)));
    TRY(cli::check_reusable(folder, plan, opened.rows()));
    return measure(plan, opened, given, output, console.start());
  }
  TRY_ASSIGN(const auto rows, sweep::read_rows_of(folder));
  TRY(cli::check_reusable(folder, plan, rows));
  const auto sequel = plan.sequel ? plan.sequel(rows) : Error{};
  if (plan.sequel && !sequel) {
    say(stderr, "raftperf: {}, so only the runs that measure it are listed\n", sequel.error());
  }
  const experiment::SweepSchedule& known = sequel ? *sequel : plan;
  TRY_ASSIGN(const auto progress, cli::progress_in(folder, known, rows));
  say(stderr, "{}", printed(report::concluding(conclusion_of(conclude::statements_of(rows)))));
  print_schedule(known, progress, folder, place);
  return kDone;
}

void SweepFrontEnd::print_schedule(const experiment::SweepSchedule& plan,
                                   const sweep::Progress& progress, const fs::path& folder,
                                   const Place& place) const {
  const std::vector<SweepRun>& runs = plan.runs;
  const sweep::Timetable timetable;
  const auto total = expected_time(runs, progress.to_do, timetable) +
                     (plan.pairs && !progress.to_do.empty() ? check_time(plan) : load::Duration{0});
  Json points = Json::array();
  Table table{.columns = {{"", Align::kText}, {""}}, .rows = {}};
  std::chrono::seconds warmups{0};
  for (const std::size_t i : progress.to_do) {
    warmups += auto_warmup_max(runs[i].session);
    const auto time = expected_time(runs, {i}, timetable);
    const std::string name = runs[i].planned.point.name();
    points.push_back({{"name", name}, {"expected_s", Seconds(time).count()}});
    table.rows.push_back({name, sweep::rough_text(time)});
  }
  const auto fleet = experiment::estimate_fleet(runs, total, place);
  for (const std::string& line : experiment::client_limits(runs)) {
    say(stderr, "{}\n", report::wrapped("raftperf: warning: " + line, 2));
  }
  if (json_) {
    Json json{{"folder", folder.string()},
              {"done", runs.size() - progress.to_do.size()},
              {"expected_s", Seconds(total).count()},
              {"auto_warmup_max_s", warmups.count()},
              {"to_do", points},
              {"left_out", omissions_json(plan.left_out)}};
    if (fleet) {
      json["fleet"] = {{"machines", fleet->machines},
                       {"deployed", fleet->is_deployed},
                       {"instance_hours", fleet->instance_hours},
                       {"not_built", fleet->not_built}};
    }
    say(stdout, "{}\n", json_text(json));
    return;
  }
  say(stdout, "{}{} of {} points to measure, about {}; results go to {}\n", to_text(table),
      progress.to_do.size(), runs.size(), sweep::rough_text(total), folder.string());
  if (fleet) {
    print_fleet_estimate(*fleet);
  }
  if (warmups.count() > 0) {
    say(stdout, "automatic warm-ups can take another {}\n", sweep::rough_text(warmups));
  }
}

Result<int> SweepFrontEnd::measure(const experiment::SweepSchedule& plan,
                                   sweep::SweepFolder& folder, const analysis::Target& given,
                                   Output output, const experiment::Context& context) const {
  const std::vector<SweepRun>& runs = plan.runs;
  const bool in_lines = options_.text("progress") == "json";
  TRY_ASSIGN(const auto progress, cli::progress_in(folder.path(), plan, folder.rows()));
  TRY(restore_table(runs, folder));
  std::FILE* stream = news_of(output);
  const std::size_t done = runs.size() - progress.to_do.size();
  if (done > 0 && !plan.sequel) {
    say(stream, "{} of {} points are done{}\n", done, runs.size(),
        progress.to_do.empty() ? "; for a new sweep use another directory: --out results/mine"
                               : "");
  }
  announce_repeats(stream, folder.path(), runs, progress);
  if (options_.has_value("hdr-out")) {
    say(stream, "--hdr-out: each point's directory gets its own {}\n",
        fs::path(options_.text("hdr-out")).filename().string());
  }
  TRY(plan.pairs ? folder.set_baseline(plan.pairs->baseline) : Result<void>());
  const SweepOutcome outcome = plan.pairs ? run_ab(plan, progress.to_do, context, folder)
                                          : run_sweep(plan, progress.to_do, context, folder);
  const std::size_t to_do = progress.to_do.size() + outcome.added - outcome.beyond_end;
  if (!outcome.cannot_go_on.empty()) {
    say(stderr, "raftperf: {}; run the same command to resume\n", outcome.cannot_go_on);
  }
  const auto drift =
      plan.checks_drift ? sweep::find_drift(points_of(runs), folder.rows()) : std::nullopt;
  conclude::Statements own = outcome.statements;
  if (plan.sequel && own.empty()) {
    const auto sequel = plan.sequel(folder.rows());
    if (sequel) {
      return measure(*sequel, folder, given, output, context);
    }
    own.push_back(conclude::statement("runs_invalid", sequel.error()));
  }
  if (!plan.sequel) {
    note_end(runs, outcome, folder, own);
  }
  // A build that did not start has its own error, and an interrupted check has no outcome.
  if (margin_ && outcome.failed == 0 && !outcome.interrupted) {
    own.push_back(report::margin_statement(*margin_, check_margin(folder.rows(), *margin_)));
  }
  const analysis::Target target = target_for(given, folder.rows());
  if (output == Output::kJson) {
    const analysis::Answer answer = analysis::answer(folder.rows(), target);
    conclude::Statements all = answer.statements;
    append(all, own);
    const conclude::Conclusion conclusion = conclusion_of(all);
    say(stream, "{}", printed(report::concluding(conclusion)));
    print_json(outcome, to_do, folder.path(), drift, folder.rows(), plan.left_out,
               answer_and_margin(folder.rows(), answer, margin_), in_lines ? -1 : 2);
    return conclusion.status;
  }
  print_end(stream, outcome, to_do, folder.path(), drift);
  if (outcome.measured < to_do ||
      (outcome.invalid > 0 && std::ranges::any_of(folder.rows(), is_repeated))) {
    say(stream, "the same command measures what is missing\n");
  }
  if (folder.rows().empty()) {
    return conclusion_of(own).status;
  }
  const int status =
      print_answer(context.place, folder, target, output, report::detail_of(verbose_),
                   outcome.problems, own, arguments_of(runs, options_));
  for (const Omission& each : plan.left_out) {
    say(stdout, "{}",
        printed(report::field("left out", {each.system + ": " + each.what}), format_of(output)));
  }
  return status;
}

}  // namespace raftperf::cli
