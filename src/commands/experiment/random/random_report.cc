// SPDX-License-Identifier: Apache-2.0
#include "experiment/random/random_report.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "base/collections.h"
#include "base/escape.h"
#include "base/numbers.h"
#include "experiment/random/idle_round.h"
#include "host/shell_text.h"
#include "record/environment.h"
#include "record/secrets.h"
#include "record/sweep_row.h"
#include "report/printed.h"
#include "report/wrapping.h"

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

/// Not a field, which would be wrapped and could then not be pasted.
report::Blocks repeat_block(const FailedRun& failed) {
  return {{report::Excerpt{
      .title = "",
      .lines = {std::string(report::kIndent, ' ') + printable_text(repeat_command(failed))}}}};
}

using Status = RandomFinding::Status;

std::string evidence_text(const RandomEvidence& evidence) {
  return fmt::format("{} with {}, {}, {} and {}", counted_noun(evidence.rounds, "round"),
                     counted_noun(evidence.faults, "confirmed fault"),
                     evidence.elections ? counted_noun(*evidence.elections, "election")
                                        : "an unknown number of elections",
                     evidence.snapshots ? counted_noun(*evidence.snapshots, "installed snapshot")
                                        : "an unknown number of installed snapshots",
                     counted_noun(evidence.writes, "checked write"));
}

std::set<Pair> possible_pairs(const RoundConfig& config) {
  std::set<Pair> all;
  for (const int size : config.sizes) {
    for (const auto sort :
         {fault::Rounds::kGeneral, fault::Rounds::kStorage, fault::Rounds::kMembers}) {
      const auto pairs = pairs_of(config.faults.at(size), sort);
      all.insert(pairs.begin(), pairs.end());
    }
  }
  return all;
}

std::string pair_text(const Pair& pair) {
  return fmt::format("{} during {}", pair.event->name, pair.condition->name);
}

/// The classes of bug about which the passed rounds say nothing.
std::vector<std::string> not_tested(const RandomPlan& plan, const RandomEvidence& evidence) {
  std::vector<std::string> classes;
  for (const fault::Name& row : fault::names()) {
    if (const std::string_view tests = row.kind->tests;
        !tests.empty() && !evidence.tested.contains(tests) && !contains(classes, tests)) {
      classes.emplace_back(tests);
    }
  }
  if (!evidence.tested.contains(kIdleRoundTests)) {
    classes.emplace_back(kIdleRoundTests);
  }
  if (!evidence.not_checked.empty()) {
    classes.push_back(evidence.not_checked);
  }
  if (!evidence.has_history) {
    classes.emplace_back("stale reads");
  }
  if (evidence.snapshots == 0U) {
    classes.emplace_back("snapshot transfers");
  }
  for (const auto& [name, variation] : plan.config.variations) {
    if (!evidence.variations.contains(name)) {
      classes.push_back(printable_text(name));
    }
  }
  classes.insert(classes.end(), {"other settings", "corrupt files", "clock jumps",
                                 "stalls that end with their fault, or need longer than a round"});
  return classes;
}

std::string title_of(const RandomPlan& plan, const RandomOutcome& outcome) {
  return printable_text(
      analysis::with_version(plan.name, {.system = plan.name, .version = outcome.version}));
}

bool has_failed(const RandomOutcome& outcome) {
  return !outcome.findings.empty() && outcome.findings.front().status == Status::kFailed;
}

std::string round_text(const RandomFinding& found) {
  return fmt::format("{}round {}", found.is_of_repetition ? "a repetition of " : "", found.number);
}

const conclude::Statement& statement_in(const FailedRun& failed, const RandomFinding& found) {
  return failed.statement ? *failed.statement : found.symptom.statement;
}

/// The first finding is told in full. The others only decide the exit status.
conclude::Statement statement_on(const std::string& title, const RandomFinding& found, bool leads) {
  conclude::Statement statement = statement_in(found.smallest(), found);
  const std::string known =
      found.symptom.known.empty() ? "" : fmt::format(" (known: {})", found.symptom.known);
  if (found.status == Status::kUndecided) {
    statement = conclude::statement(
        "stall_undecided",
        fmt::format("UNDECIDED: {} stalled in {}, beside other rounds, and not alone: {}{}", title,
                    round_text(found), statement.text, known));
  } else {
    const bool is_violation = statement.effect == conclude::Effect::kViolation;
    statement.text =
        fmt::format("{} {} in {}: {}{}", title, is_violation ? "VIOLATED SAFETY" : "FAILED",
                    round_text(found), statement.text, known);
  }
  if (!leads) {
    statement.text.clear();
    statement.advice.clear();
  }
  return statement;
}

std::string findings_text(const RandomOutcome& outcome) {
  const auto failed = std::ranges::count(outcome.findings, Status::kFailed, &RandomFinding::status);
  const auto known = std::ranges::count_if(outcome.findings, [](const RandomFinding& each) {
    return each.status == Status::kFailed && !each.symptom.known.empty();
  });
  const bool violates_too =
      outcome.findings.front().symptom.statement.effect != conclude::Effect::kViolation &&
      std::ranges::any_of(outcome.findings, [](const RandomFinding& each) {
        return each.symptom.statement.effect == conclude::Effect::kViolation;
      });
  return failed < 2 ? ""
                    : fmt::format("In all, {} showed {} different failures{}{}.",
                                  counted_noun(outcome.rounds, "round"), failed,
                                  known == 0        ? ""
                                  : known == failed ? ", all of them known"
                                                    : fmt::format(", {} of them known", known),
                                  violates_too ? ", and it VIOLATED SAFETY in a known way" : "");
}

conclude::Conclusion random_conclusion(const RandomPlan& plan, const RandomOutcome& outcome) {
  const std::string title = title_of(plan, outcome);
  conclude::Statements statements;
  for (const RandomFinding& found : outcome.findings) {
    if (found.status != Status::kExplained) {
      statements.push_back(statement_on(title, found, statements.empty()));
    }
  }
  if (!outcome.trouble.empty()) {
    statements.push_back(conclude::statement("not_written", outcome.trouble));
  }
  if (has_failed(outcome)) {
    return conclusion_of(statements, findings_text(outcome));
  }
  if (outcome.is_interrupted) {
    statements.push_back(conclude::statement("command_interrupted", "The command was interrupted"));
  } else if (outcome.ending) {
    const bool is_usage = outcome.ending->reason == Ending::Reason::kUsage;
    statements.push_back(conclude::statement(is_usage ? "bad_options" : "no_cluster",
                                             "The rounds could not go on: " + outcome.ending->why));
  } else if (outcome.has_unreadable_data) {
    statements.push_back(conclude::statement(
        "check_unfinished",
        fmt::format("The check of {} did not finish: its data could not be read back", title)));
  } else if (outcome.evidence.rounds <= outcome.undecided) {
    statements.push_back(conclude::statement(
        "check_unfinished",
        fmt::format("The check of {} did not finish: {} of {} decided nothing", title,
                    outcome.undecided, counted_noun(outcome.rounds, "round"))));
  }
  for (conclude::Statement each : outcome.of_series) {
    each.text.clear();  // It is described above.
    statements.push_back(std::move(each));
  }
  return conclusion_of(statements,
                       outcome.evidence.rounds == 0
                           ? ""
                           : fmt::format("{} passed {}.", title, evidence_text(outcome.evidence)));
}

std::string rate_text(const RandomFinding& found) {
  const HitRate& rate = found.smallest().rate;
  std::string text = fmt::format("in {} of {} tries", rate.hits, rate.tries);
  if (found.status != Status::kFailed) {
    return fmt::format("(stalled {}, and in 0 of {} alone)", text, found.tries_alone);
  }
  return rate.tries == 0 ? "" : fmt::format("(failed {})", text);
}

/// The settings that a finding's smallest round needs, or may need.
std::string settings_text(const RandomPlan& plan, const RandomFinding& found) {
  std::vector<std::string> others = found.smallest().round.variations;
  std::erase_if(others, [&found](const auto& name) { return contains(found.needed, name); });
  std::vector<std::string> parts;
  if (!found.needed.empty()) {
    parts.push_back("needs " + plan.settings_text(found.needed));
  }
  if (!others.empty()) {
    parts.push_back(
        fmt::format("may {}need {}", parts.empty() ? "" : "also ", plan.settings_text(others)));
  }
  return printable_text(fmt::to_string(fmt::join(parts, "; ")));
}

/// Empty unless the schedule is short enough to read.
std::string faults_text(const RandomRound& round) {
  constexpr std::size_t kEntriesMax = 4;
  const std::vector<std::string> entries = round.faults();
  return entries.size() > kEntriesMax ? "" : fmt::to_string(fmt::join(entries, ", "));
}

report::Blocks finding_blocks(const RandomPlan& plan, const RandomFinding& found, bool leads) {
  constexpr std::size_t kQuoteMax = 130;
  const Symptom& symptom = found.symptom;
  const std::string count =
      found.count == 0 ? "in a repetition" : "in " + counted_noun(found.count, "round");
  const char* label = found.status == Status::kFailed      ? "new"
                      : found.status == Status::kUndecided ? "undecided"
                                                           : "machine";
  if (found.status == Status::kFailed && !symptom.known.empty()) {
    return report::fields("known:", {fmt::format("{}, {}", symptom.known, count)}) +
           repeat_block(found.first);
  }
  const conclude::Statement& statement = statement_in(found.smallest(), found);
  const auto& proof = statement.evidence;
  return report::fields(
             label,
             {fmt::format("{}{}{}", count, leads ? "" : ": ", leads ? "" : statement.text),
              leads || proof.empty() ? "" : printable_text(proof.front().substr(0, kQuoteMax)),
              found.smallest().round.text(), faults_text(found.smallest().round),
              found.smallest().settings.empty() ? ""
                                                : "with " + spaced_list(found.smallest().settings),
              settings_text(plan, found), rate_text(found)}) +
         repeat_block(found.smallest());
}

report::Blocks evidence_blocks(const RandomPlan& plan, const RandomEvidence& evidence) {
  std::uint64_t episodes = 0;
  for (const auto& [pair, count] : evidence.episodes) {
    episodes += count;
  }
  std::vector<std::string> varied;
  varied.reserve(evidence.variations.size());
  for (const auto& [name, rounds] : evidence.variations) {
    varied.push_back(fmt::format("{} ({})", printable_text(name), rounds));
  }
  return report::field("pairs",
                       {fmt::format("{} of {} pairs of a condition and an event, in {}",
                                    evidence.episodes.size(), possible_pairs(plan.config).size(),
                                    counted_noun(episodes, "episode"))}) +
         report::fields("varied", {fmt::to_string(fmt::join(varied, ", "))}) +
         report::field("not tested", {fmt::to_string(fmt::join(not_tested(plan, evidence), ", "))});
}

report::Blocks remark_blocks(const RandomOutcome& outcome) {
  report::Blocks blocks;
  if (!outcome.caveat.empty()) {
    blocks +=
        report::field("undecided", {fmt::format("{}; {}", counted_noun(outcome.undecided, "round"),
                                                printable_text(outcome.caveat))});
    blocks += report::fields(
        "logs", {outcome.caveat_folder.empty() ? "" : (outcome.caveat_folder / "logs").string()});
  }
  const auto times = [](std::uint64_t count, const char* what) {
    return count == 0 ? "" : counted_noun(count, "time") + what;
  };
  return blocks +
         report::fields(
             "note",
             {times(outcome.slow_stops, ", a node was slow to stop on SIGTERM and was killed"),
              times(outcome.refused_starts, ", a node refused to start after a torn write")});
}

record::Json failed_run_json(const RandomFinding& found, const FailedRun& failed) {
  const conclude::Statement& statement = statement_in(failed, found);
  return {{"code", statement.code},
          {"detail", statement.text},
          {"proof", statement.evidence},
          {"faults", failed.round.kinds()},
          {"variations", failed.round.variations},
          {"settings", failed.settings},
          {"folder", failed.folder.string()},
          {"repeat", repeat_command(failed)},
          {"tries", failed.rate.tries},
          {"hits", failed.rate.hits}};
}

record::Json finding_json(const RandomFinding& found) {
  record::Json json = failed_run_json(found, found.first);
  json.update(
      {{"round", found.number},
       {"found_after_s", load::seconds(found.found_after)},
       {"count", found.count},
       {"known", found.symptom.known.empty() ? record::Json() : record::Json(found.symptom.known)},
       {"needs", found.needed},
       {"reduced", found.reduced ? failed_run_json(found, *found.reduced) : record::Json()}});
  if (found.status != Status::kFailed) {
    json.update({{"tries_alone", found.tries_alone},
                 {"machine_to_blame", found.status == Status::kExplained}});
  }
  return json;
}

}  // namespace

report::Blocks random_configuration(const RandomPlan& plan,
                                    const std::vector<std::string>& left_out) {
  return report::field("seed", {std::to_string(plan.seed)}) +
         report::fields("settings",
                        {spaced_list(run::to_text(plan.fast_elections)),
                         spaced_list(record::redact_settings(plan.flags.text("set")))}) +
         report::fields("left out", left_out);
}

report::Document random_document(const RandomPlan& plan, const RandomOutcome& outcome) {
  report::Blocks blocks;
  for (const RandomFinding& found : outcome.findings) {
    blocks += finding_blocks(plan, found, blocks.empty() && found.status != Status::kExplained);
  }
  if (has_failed(outcome)) {
    blocks += report::field("report",
                            {(outcome.findings.front().smallest().folder / "report.html").string() +
                             ", beside the nodes' logs"});
    blocks += report::field("seed", {std::to_string(plan.seed)});
  } else {
    blocks += random_configuration(plan, outcome.left_out);
    blocks +=
        outcome.evidence.rounds > 0 ? evidence_blocks(plan, outcome.evidence) : report::Blocks();
    blocks += remark_blocks(outcome);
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
  Json stalls = Json::array();
  for (const RandomFinding& found : outcome.findings) {
    (found.status == Status::kFailed ? failures : stalls).push_back(finding_json(found));
  }
  Json pairs = Json::object();
  for (const Pair& pair : possible_pairs(plan.config)) {
    pairs[pair_text(pair)] = evidence.episodes.contains(pair) ? evidence.episodes.at(pair) : 0;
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
      {"faults", outcome.faults},
      {"jobs", outcome.jobs},
      {"undecided", outcome.undecided},
      {"slow_stops", outcome.slow_stops},
      {"refused_starts", outcome.refused_starts},
      {"passed",
       {{"rounds", evidence.rounds},
        {"faults", evidence.faults},
        {"elections", or_null(evidence.elections)},
        {"snapshots_installed", or_null(evidence.snapshots)},
        {"writes", evidence.writes},
        {"pairs", pairs},
        {"variations", evidence.variations}}},
      {"left_out", outcome.left_out},
      {"not_tested", not_tested(plan, evidence)},
      {"failures", failures},
      {"stalls", stalls},
      {"reduced", failures.empty() ? Json() : failures[0]["reduced"]}};
}

}  // namespace raftperf::experiment
