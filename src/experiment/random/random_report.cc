// SPDX-License-Identifier: Apache-2.0
#include "experiment/random/random_report.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "base/escape.h"
#include "base/numbers.h"
#include "host/shell_text.h"
#include "record/environment.h"
#include "record/sweep_row.h"
#include "report/printed.h"

namespace raftperf::experiment {
namespace {

std::string counted_noun(std::uint64_t count, std::string_view noun) {
  return fmt::format("{} {}{}", report::count_text(count), noun, count == 1 ? "" : "s");
}

std::string spaced_list(std::string list) {
  std::ranges::replace(list, ',', ' ');
  return printable_text(list);
}

std::string repeat_command(const FailedRun& failed) {
  return cluster::command_line({"raftperf", "run", "--config", failed.folder / "repeat.toml"});
}

std::string hit_rate_text(const FailedRun& failed) {
  return failed.tries == 0 ? "(the command ended before it could measure how often this fails)"
                           : fmt::format("(failed in {} of {} tries)", failed.hits, failed.tries);
}

/// What happened, with its proof: the operations of a history, or lines of a node's log.
conclude::Statement failure_statement(const record::RunRecord& record) {
  const std::string code = failure_code(record);
  conclude::Statement statement = conclude::statement(code, record.safety.detail);
  const auto failure = std::ranges::find(record.failures, code, &record::FailureRecord::code);
  if (failure != record.failures.end()) {
    statement.text = failure->detail;
    statement.evidence = failure->log;
  } else if (record.linearizability) {
    statement.evidence = record.linearizability->witness;
  }
  statement.text = printable_text(statement.text);
  statement.advice.clear();
  return statement;
}

std::string evidence_text(const RandomEvidence& evidence) {
  return fmt::format("{} with {}, {}, {} and {}", counted_noun(evidence.rounds, "round"),
                     counted_noun(evidence.faults, "confirmed fault"),
                     evidence.elections ? counted_noun(*evidence.elections, "election")
                                        : "an unknown number of elections",
                     evidence.snapshots ? counted_noun(*evidence.snapshots, "installed snapshot")
                                        : "an unknown number of installed snapshots",
                     counted_noun(evidence.writes, "checked write"));
}

/// The classes of bug about which the passed rounds say nothing.
std::vector<std::string_view> not_tested(const RandomEvidence& evidence) {
  std::vector<std::string_view> classes;
  for (const fault::Name& row : fault::names()) {
    if (const std::string_view tests = row.kind->tests; !tests.empty() &&
                                                        !evidence.tested.contains(tests) &&
                                                        std::ranges::count(classes, tests) == 0) {
      classes.push_back(tests);
    }
  }
  if (!evidence.has_history) {
    classes.emplace_back("stale reads");
  }
  if (evidence.snapshots == 0U) {
    classes.emplace_back("snapshot transfers");
  }
  classes.insert(classes.end(), {"torn or corrupt files", "clock jumps", "membership changes"});
  return classes;
}

std::string title_of(const RandomPlan& plan, const RandomOutcome& outcome) {
  return printable_text(
      analysis::with_version(plan.name, {.system = plan.name, .version = outcome.version}));
}

conclude::Conclusion random_conclusion(const RandomPlan& plan, const RandomOutcome& outcome) {
  const std::string title = title_of(plan, outcome);
  conclude::Statements statements;
  for (const FailedRun& failed : outcome.failures) {
    conclude::Statement statement = failure_statement(failed.record);
    const bool is_violation = statement.effect == conclude::Effect::kViolation;
    statement.text =
        fmt::format("{} {} in {}round {}: {}", title, is_violation ? "VIOLATED SAFETY" : "FAILED",
                    failed.is_repetition ? "a repetition of " : "", outcome.rounds, statement.text);
    if (statements.empty() || !failed.is_repetition) {
      statements.push_back(std::move(statement));
    }
  }
  if (!outcome.trouble.empty()) {
    statements.push_back(conclude::statement("not_written", outcome.trouble));
  }
  if (!outcome.failures.empty()) {
    return conclusion_of(statements);
  }
  if (outcome.is_interrupted) {
    statements.push_back(conclude::statement("command_interrupted", "The command was interrupted"));
  } else if (outcome.ending) {
    const bool is_usage = outcome.ending->reason == Ending::Reason::kUsage;
    statements.push_back(conclude::statement(is_usage ? "bad_options" : "no_cluster",
                                             "The rounds could not go on: " + outcome.ending->why));
  } else if (outcome.evidence.rounds <= outcome.undecided) {
    statements.push_back(conclude::statement(
        "check_unfinished",
        fmt::format("The check of {} did not finish: {} of {} decided nothing", title,
                    outcome.undecided, counted_noun(outcome.rounds, "round"))));
  }
  for (conclude::Statement each : outcome.of_series) {
    each.text.clear();  // The failed round is described above, stored or not.
    statements.push_back(std::move(each));
  }
  return conclusion_of(statements,
                       outcome.evidence.rounds == 0
                           ? ""
                           : fmt::format("{} passed {}.", title, evidence_text(outcome.evidence)));
}

report::Blocks failure_blocks(const RandomPlan& plan, const RandomOutcome& outcome) {
  const FailedRun& first = outcome.failures.front();
  report::Blocks blocks = report::field(
      "round", {fmt::format("{} of seed {}: {}", outcome.rounds, plan.seed, first.round.text())});
  const auto add = [&blocks](std::string_view label, const std::vector<std::string>& lines) {
    std::ranges::move(report::fields(label, lines), std::back_inserter(blocks));
  };
  add("settings", {spaced_list(first.record.option("set"))});
  add("repeat", {repeat_command(first), hit_rate_text(first)});
  if (const auto& reduced = outcome.reduced) {
    add("reduced", {fmt::format("to {}", fmt::join(reduced->round.kinds(), ", ")),
                    repeat_command(*reduced), hit_rate_text(*reduced)});
  }
  for (const FailedRun& other : std::span(outcome.failures).subspan(1)) {
    add("also", {fmt::format("{}, in {}", conclude::definition_of(failure_code(other.record)).words,
                             other.folder.string())});
  }
  add("report", {(first.folder / "report.html").string() + ", beside the nodes' logs"});
  return blocks;
}

record::Json failed_run_json(const FailedRun& failed) {
  const conclude::Statement statement = failure_statement(failed.record);
  return {{"code", statement.code},
          {"detail", statement.text},
          {"proof", statement.evidence},
          {"faults", failed.round.kinds()},
          {"folder", failed.folder.string()},
          {"repeat", repeat_command(failed)},
          {"tries", failed.tries},
          {"hits", failed.hits}};
}

}  // namespace

report::Blocks random_set_up(const RandomPlan& plan, const std::vector<std::string>& left_out) {
  const std::string snapshots = spaced_list(run::to_text(plan.frequent_snapshots));
  return report::field("seed", {std::to_string(plan.seed)}) +
         report::fields("settings", {spaced_list(run::to_text(plan.fast_elections)),
                                     snapshots.empty() ? "" : "in most rounds: " + snapshots}) +
         report::fields("left out", left_out);
}

report::Document random_document(const RandomPlan& plan, const RandomOutcome& outcome) {
  report::Blocks blocks = outcome.failures.empty() ? random_set_up(plan, outcome.left_out)
                                                   : failure_blocks(plan, outcome);
  if (outcome.evidence.rounds > 0 && outcome.failures.empty()) {
    blocks += report::field("not tested",
                            {fmt::to_string(fmt::join(not_tested(outcome.evidence), ", "))});
  }
  if (outcome.undecided > 0 && outcome.failures.empty()) {
    blocks +=
        report::field("undecided", {fmt::format("{}; {}", counted_noun(outcome.undecided, "round"),
                                                printable_text(outcome.doubt))});
    if (!outcome.doubt_folder.empty()) {
      blocks += report::field("logs", {(outcome.doubt_folder / "logs").string()});
    }
  }
  if (outcome.slow_stops > 0 && outcome.failures.empty()) {
    blocks += report::field("note", {counted_noun(outcome.slow_stops, "time") +
                                     ", a node was slow to stop on SIGTERM and was killed"});
  }
  const conclude::Conclusion conclusion = random_conclusion(plan, outcome);
  report::Document document = report::concluding(conclusion, {{.blocks = std::move(blocks)}});
  document.status = conclusion.status;
  return document;
}

record::Json random_json(const RandomPlan& plan, const RandomOutcome& outcome) {
  using record::Json;
  const auto or_null = [](const std::optional<std::uint64_t>& count) {
    return count ? Json(*count) : Json();
  };
  const conclude::Conclusion conclusion = random_conclusion(plan, outcome);
  const RandomEvidence& evidence = outcome.evidence;
  Json failures = Json::array();
  for (const FailedRun& failed : outcome.failures) {
    failures.push_back(failed_run_json(failed));
  }
  return {
      {"system", plan.name},
      {"version", outcome.version},
      {"title", title_of(plan, outcome)},
      {"seed", plan.seed},
      {"commit", record::build_commit()},
      {"conclusion",
       {{"headline", conclusion.headline}, {"exit_status", static_cast<int>(conclusion.status)}}},
      {"rounds", outcome.rounds},
      {"undecided", outcome.undecided},
      {"slow_stops", outcome.slow_stops},
      {"passed",
       {{"rounds", evidence.rounds},
        {"faults", evidence.faults},
        {"elections", or_null(evidence.elections)},
        {"snapshots_installed", or_null(evidence.snapshots)},
        {"writes", evidence.writes}}},
      {"left_out", outcome.left_out},
      {"not_tested", not_tested(evidence)},
      {"failures", failures},
      {"reduced", outcome.reduced ? failed_run_json(*outcome.reduced) : Json()}};
}

}  // namespace raftperf::experiment
