// SPDX-License-Identifier: Apache-2.0
#include "report/scorecard.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <set>

#include "base/numbers.h"
#include "report/outage_text.h"
#include "report/partition_table.h"
#include "report/run_details.h"
#include "report/terminal.h"

namespace raftperf::report {
namespace {

using analysis::FaultScore;
using analysis::Scorecard;

Cell runs_cell(const FaultScore& score) {
  return score.timed_runs() == score.runs
             ? Cell(std::to_string(score.runs))
             : Cell(fmt::format("{} of {}", score.timed_runs(), score.runs), Tone::kDoubt);
}

Cell outage_cell(const FaultScore& score) {
  const auto& outage = score.outage_s;
  if (!outage || outage->max == 0) {
    return outage ? no_outage_text(score.shortest_outage_s) : "-";
  }
  return {
      fmt::format(
          "{}{:.2f}{}",
          score.outage_open            ? "≥ "
          : score.ended_by_timeout > 0 ? "≤ "
                                       : "",
          outage->median,
          score.timed_runs() > 1 ? fmt::format(" ({:.2f}-{:.2f})", outage->min, outage->max) : ""),
      score.outage_open ? Tone::kBad : Tone::kPlain};
}

Cell recovery_cell(const FaultScore& score) {
  if (score.failures > 0) {
    return {"FAILED", Tone::kBad};
  }
  if (score.not_recovered > 0) {
    return {score.endings.size() == 1 ? score.endings.begin()->first : "mixed", Tone::kDoubt};
  }
  return score.recovery_s ? fmt::format("{:.1f}", score.recovery_s->median) : "-";
}

Cell backlog_cell(const FaultScore& score) {
  if (score.backlog_remains > 0) {
    return {"remains", Tone::kBad};
  }
  return score.backlog_s ? fmt::format("{:.1f}", score.backlog_s->median) : "-";
}

Cell catch_up_cell(const FaultScore& score) {
  if (score.not_caught_up > 0) {
    return {"not reached", Tone::kDoubt};
  }
  return score.catch_up_s ? fmt::format("{:.2f}", score.catch_up_s->median) : "-";
}

/// Rounded up, so that 0 means none. REQUIRES: a run had the fault.
std::string per_run(std::uint64_t count, const FaultScore& score) {
  const std::size_t runs = score.runs - score.without_fault;
  return count_text((count + runs - 1) / runs);
}

/// What the in-flight limit dropped might have failed too.
Cell failed_cell(const FaultScore& score) {
  if (!score.failed || score.runs == score.without_fault) {
    return "-";
  }
  return (score.dropped_at_limit > 0 ? "≥ " : "") + per_run(*score.failed, score);
}

std::vector<Column> columns(const std::string& first) {
  return {{first, Align::kText}, {"runs"},       {"outage, s"},
          {"recovery, s"},       {"failed/run"}, {"safety", Align::kText}};
}

std::vector<Cell> cells(const std::string& first, const FaultScore& score) {
  return {first,
          runs_cell(score),
          outage_cell(score),
          recovery_cell(score),
          failed_cell(score),
          safety_cell(score.safety)};
}

/// What a new member cost, as medians; nothing if none joined.
std::vector<std::string> join_costs(const FaultScore& score) {
  if (!score.exposed_s) {
    return {};
  }
  std::vector<std::string> parts;
  if (score.catch_up_s) {
    parts.push_back(fmt::format("catching up took {:.2f} s", score.catch_up_s->median));
  }
  if (score.catch_up_p99_us) {
    parts.push_back("p99 meanwhile was " +
                    latency_text(std::llround(score.catch_up_p99_us->median * 1000)));
  }
  if (score.exposed_s->max > 0) {
    parts.push_back(
        fmt::format("no further failure could be tolerated for {:.2f} s", score.exposed_s->median));
  }
  return parts;
}

std::string caveats(const FaultScore& score) {
  std::vector<std::string> parts;
  const auto add = [&](std::size_t count, const char* what) {
    if (count > 0) {
      parts.push_back(fmt::format("{} in {} of {} runs", what, count, score.runs));
    }
  };
  for (const char* ending : analysis::kEndings) {
    add(score.endings.size() > 1 && score.endings.contains(ending) ? score.endings.at(ending) : 0,
        ending);
  }
  if (score.recovery_s && score.not_recovered > 0 && !parts.empty()) {
    parts.front() += fmt::format(", after {:.1f} s", score.recovery_s->median);
  }
  if (score.backlog_s && score.backlog_s->median > 0) {
    parts.push_back(fmt::format(
        "{} after {:.1f} s",
        score.backlog_remains > 0 ? "where the backlog cleared, it did so" : "the backlog cleared",
        score.backlog_s->median));
  }
  std::ranges::move(join_costs(score), std::back_inserter(parts));
  if (!score.deciding_settings.empty()) {
    parts.push_back(score.deciding_settings);
  }
  if (score.dropped_at_limit > 0) {
    parts.push_back(fmt::format(
        "the in-flight limit dropped {} operations per run, which do not count as failed",
        per_run(score.dropped_at_limit, score)));
  }
  add(score.stopped_on_disk, "the node stopped on its failing disk and was restarted");
  add(score.kept_running, "the node kept running on its failing disk");
  add(score.without_fault, "the fault did not take effect");
  add(score.invalid, "INVALID");
  add(score.suspect, "SUSPECT");
  add(score.ended_by_timeout, "--timeout ended the outage");
  add(score.with_snapshot, "a returning node needed a snapshot");
  add(score.not_caught_up, "a node was still behind 10 s after the load");
  add(score.catch_up_unknown, "catch-up is unknown (no applied index, or interrupted)");
  if (score.safety == SafetyStatus::kViolated && !score.safety_detail.empty()) {
    parts.push_back(score.safety_detail);
  }
  return fmt::format("{}", fmt::join(parts, "; "));
}

std::string conditions_of(const FaultScore& score) {
  std::string text = score.conditions;
  if (score.share_of_throughput) {
    text.insert(text.find("/s") + 2,
                fmt::format(" ({:.0f} % of its throughput)", 100 * *score.share_of_throughput));
  }
  return score.measure_s > 0 ? fmt::format("{}, for {} s", text, number_text(score.measure_s))
                             : text;
}

/// Each system's usual conditions, then its exceptions.
std::vector<std::string> condition_notes(const Scorecard& card) {
  std::map<std::string, std::map<std::string, std::size_t>> counts;
  for (const FaultScore& score : card) {
    ++counts[score.label][conditions_of(score)];
  }
  std::map<std::string, std::set<std::string>> users;
  for (const FaultScore& score : card) {
    const auto usual = std::ranges::max_element(counts[score.label], {},
                                                [](const auto& count) { return count.second; });
    users[conditions_of(score)].insert(usual->first == conditions_of(score)
                                           ? score.label
                                           : score.label + " with " + schedule_text(score.fault));
  }
  std::vector<std::string> notes;
  notes.reserve(users.size());
  for (const auto& [conditions, labels] : users) {
    notes.push_back(fmt::format("{}: {}", fmt::join(labels, "; "), conditions));
  }
  return notes;
}

/// Markdown has no rows that span the columns, so the fault is a column.
Table flat_table(const Scorecard& card) {
  Table table{.columns = columns("system")};
  table.columns.insert(table.columns.begin(), {"fault", Align::kText});
  for (const FaultScore& score : card) {
    auto& row = table.rows.emplace_back(cells(score.title(), score));
    row.emplace(row.begin(), schedule_text(score.fault));
  }
  return table;
}

}  // namespace

Cell safety_cell(SafetyStatus status) {
  if (status == SafetyStatus::kNone) {
    return {"-", Tone::kQuiet};
  }
  return {std::string(to_string(status)), status == SafetyStatus::kOk         ? Tone::kGood
                                          : status == SafetyStatus::kViolated ? Tone::kBad
                                                                              : Tone::kDoubt};
}

Table scorecard_table(const Scorecard& card) {
  constexpr std::size_t kCellMax = 60;
  const bool grouped = std::ranges::any_of(card, [&](const FaultScore& score) {
    return score.label != card.front().label || score.fault.size() > kCellMax;
  });
  Table table{.columns = columns(grouped ? "system" : card.front().title())};
  for (std::size_t i = 0; i < card.size(); ++i) {
    if (grouped && (i == 0 || card[i].fault != card[i - 1].fault)) {
      table.rows.push_back({Cell(wrapped(schedule_text(card[i].fault), 0))});
    }
    table.rows.push_back(
        cells(grouped ? "  " + card[i].title() : schedule_text(card[i].fault), card[i]));
  }
  return table;
}

Table scorecard_details(const Scorecard& card) {
  Table table{.columns = {{"system", Align::kText},
                          {"fault", Align::kText},
                          {"elections"},
                          {"backlog, s"},
                          {"catch-up, s"},
                          {"failed, ops"},
                          {"unknown, ops"},
                          {"lost writes"}},
              .place = Table::Place::kPageOnly};
  const auto count = [](std::optional<std::uint64_t> value) {
    return value ? count_text(*value) : "-";
  };
  for (const FaultScore& score : card) {
    table.rows.push_back(
        {{score.label, Tone::kStrong},
         schedule_text(score.fault),
         count(score.elections),
         backlog_cell(score),
         catch_up_cell(score),
         count(score.failed),
         count(score.unknown),
         {count(score.missing), score.missing.value_or(0) > 0 ? Tone::kBad : Tone::kPlain}});
  }
  return table;
}

std::vector<std::string> scorecard_notes(const Scorecard& card) {
  std::vector<std::string> notes;
  for (const FaultScore& score : card) {
    if (score.failures > 0) {
      notes.push_back(fmt::format("{}, {}: FAILED in {} of {} runs: {}", score.label,
                                  schedule_text(score.fault), score.failures, score.runs,
                                  score.failure));
    }
  }
  std::ranges::move(condition_notes(card), std::back_inserter(notes));
  for (const FaultScore& score : card) {
    if (const std::string text = caveats(score); !text.empty()) {
      notes.push_back(fmt::format("{}, {}: {}", score.label, schedule_text(score.fault), text));
    }
  }
  for (const FaultScore& score : card) {
    const std::string text = fmt::format("{}: not checked: {}", score.label, score.not_checked);
    if (!score.not_checked.empty() && std::ranges::count(notes, text) == 0) {
      notes.push_back(text);
    }
  }
  notes.emplace_back(
      "outage: longest time without service, median (range); recovery: median time until p99 met "
      "the target again; failed/run: mean number of failed operations");
  if (std::ranges::count(card, SafetyStatus::kUndecided, &FaultScore::safety) > 0) {
    notes.emplace_back(
        "undecided: no violation was found, but one cannot be ruled out; the CSV column "
        "safety_detail "
        "has the reason");
  }
  return notes;
}

std::string scorecard_sentence(const Scorecard& card) {
  const auto worst = std::ranges::max_element(card, {}, [](const FaultScore& score) {
    return score.outage_s ? std::pair(score.outage_s->median, score.outage_s->max)
                          : std::pair(-1.0, -1.0);
  });
  if (worst == card.end() || !worst->outage_s) {
    return card.empty() ? "" : "No run gave a usable outage figure.";
  }
  if (worst->outage_s->max == 0) {
    const double shortest_s =
        std::ranges::max(card, {}, &FaultScore::shortest_outage_s).shortest_outage_s;
    return no_outage_text(shortest_s) == "none"
               ? "No measured fault caused an outage."
               : fmt::format("No measured fault caused an outage of {:.2f} s or more.", shortest_s);
  }
  const bool is_rare = worst->outage_s->median == 0;
  return fmt::format("{}The longest {}outage was {}{:.2f} s: {} with {}.",
                     is_rare ? "Most runs had no outage. " : "",
                     worst->timed_runs() > 1 && !is_rare ? "median " : "",
                     worst->outage_open            ? "at least "
                     : worst->ended_by_timeout > 0 ? "at most "
                                                   : "",
                     is_rare ? worst->outage_s->max : worst->outage_s->median, worst->title(),
                     schedule_text(worst->fault));
}

Blocks scorecard_blocks(const Scorecard& card, Format format) {
  if (card.empty()) {
    return {};
  }
  Blocks blocks{{format == Format::kText ? scorecard_table(card) : flat_table(card)},
                {Notes{scorecard_notes(card)}}};
  if (Table partitions = partition_table(card); !partitions.rows.empty()) {
    blocks += {
        {Paragraph("Partial partitions")}, {std::move(partitions)}, {Notes{partition_notes(card)}}};
  }
  return blocks +
         details(table_block(scorecard_details(card)) +
                     fields("", {"Totals of all repeats; times are medians. Unknown "
                                 "operations may have been "
                                 "applied. Lost writes were acknowledged and missing afterwards."}),
                 "Elections and lost writes");
}

}  // namespace raftperf::report
