// SPDX-License-Identifier: Apache-2.0
#include "report/partition_table.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <map>
#include <set>

#include "report/terminal.h"

namespace raftperf::report {
namespace {

using analysis::FaultScore;
using analysis::Scorecard;

struct Scenario {
  std::string_view fault;
  const char* title;
  bool repeats = false;
};

constexpr std::array kScenarios{Scenario{"chained@", "chained"},
                                Scenario{"quorum-loss@", "quorum loss"},
                                Scenario{"constrained-election@", "constrained"},
                                Scenario{"isolate-follower@", "flapping", true}};

/// The index of the score's scenario in `kScenarios`; none for any other schedule.
std::optional<std::size_t> scenario_of(const FaultScore& score) {
  const std::string& fault = score.fault;
  for (std::size_t i = 0; i < kScenarios.size() && fault.find(',') == std::string::npos; ++i) {
    if (fault.starts_with(kScenarios[i].fault) &&
        kScenarios[i].repeats == (fault.find('/') != std::string::npos)) {
      return i;
    }
  }
  return std::nullopt;
}

Cell scenario_cell(const FaultScore& score) {
  if (score.failures > 0 || score.safety == SafetyStatus::kViolated) {
    return {score.failures > 0 ? "FAILED" : "UNSAFE", Tone::kBad};
  }
  if (score.outcomes.contains("stays_down")) {
    return {"stays down", Tone::kBad};
  }
  if (score.outcomes.contains("recovers")) {
    return {fmt::format("{} {:.1f} s", score.outage_open ? "down ≥" : "recovers",
                        score.outage_s.value_or(analysis::Spread{}).max),
            Tone::kDoubt};
  }
  return score.outcomes.empty() ? Cell("INVALID", Tone::kDoubt) : Cell("stable", Tone::kGood);
}

}  // namespace

Table partition_table(const Scorecard& card) {
  // A column for each schedule, since a scenario may have been run with several lengths.
  std::set<std::pair<std::size_t, std::string>> schedules;
  std::map<std::string, std::map<std::string, const FaultScore*>> systems;
  for (const FaultScore& score : card) {
    if (const auto scenario = scenario_of(score)) {
      schedules.emplace(*scenario, score.fault);
      systems[score.title()][score.fault] = &score;
    }
  }
  Table table{.columns = {{"system", Align::kText}}, .rows = {}};
  for (const auto& schedule : schedules) {
    const bool is_only = std::ranges::count_if(schedules, [&](const auto& other) {
                           return other.first == schedule.first;
                         }) == 1;
    table.columns.push_back(
        {is_only ? kScenarios.at(schedule.first).title : schedule.second, Align::kText});
  }
  for (const auto& [label, scores] : systems) {
    std::vector<Cell>& row = table.rows.emplace_back(1, Cell(label, Tone::kStrong));
    for (const auto& [scenario, fault] : schedules) {
      row.push_back(scores.contains(fault) ? scenario_cell(*scores.at(fault)) : Cell("-"));
    }
  }
  return table;
}

std::vector<std::string> partition_notes(const Scorecard& card) {
  std::vector<std::string> notes;
  for (const FaultScore& score : card) {
    const auto scenario = scenario_of(score);
    std::vector<std::string> parts;
    if (const std::uint64_t elections = score.elections.value_or(0); elections > score.runs) {
      parts.push_back(fmt::format("{} elections{}", elections,
                                  score.runs > 1 ? fmt::format(" in {} runs", score.runs) : ""));
    }
    for (const auto& [outcome, runs] : score.outcomes) {
      if (score.outcomes.size() > 1) {
        parts.push_back(fmt::format("{} in {} of {} runs",
                                    outcome == "stays_down" ? "stays down" : outcome, runs,
                                    score.timed_runs()));
      }
    }
    if (scenario && !parts.empty()) {
      notes.push_back(fmt::format("{}, {}: {}", score.label, kScenarios.at(*scenario).title,
                                  fmt::join(parts, "; ")));
    }
  }
  notes.emplace_back(
      "stable: no election or outage; recovers: serves again by itself, with its longest outage; "
      "stays down: no service until the links heal");
  return notes;
}

}  // namespace raftperf::report
