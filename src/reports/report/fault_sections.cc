// SPDX-License-Identifier: Apache-2.0
#include <fmt/format.h>

#include <algorithm>

#include "report/run_details.h"
#include "report/scorecard.h"
#include "report/sections.h"

namespace raftperf::report {
namespace {

/// Gives each outage a bar in its system's colour.
Table with_bars(const Subject& subject, const analysis::Scorecard& card) {
  constexpr std::size_t kOutageColumn = 2;
  const auto outage = [](const analysis::FaultScore& score) {
    return score.outage_s ? score.outage_s->median : 0;
  };
  const double longest = outage(*std::ranges::max_element(card, {}, outage));
  Table table = scorecard_table(card);
  auto next = card.begin();
  for (std::vector<Cell>& row : table.rows) {
    if (row.size() == 1) {
      continue;
    }
    row.front().colour = subject.colour_of(next->system);
    if (outage(*next) > 0) {
      row[kOutageColumn].colour = row.front().colour;
      row[kOutageColumn].share = outage(*next) / longest;
    }
    ++next;
  }
  return table;
}

}  // namespace

Section faults_section(const Subject& subject) {
  const auto card = analysis::scorecard(subject.inputs.rows);
  Section section{.title = "Fault scorecard", .id = "faults", .blocks = scorecard_blocks(card)};
  if (!card.empty()) {
    section.blocks.front().content = with_bars(subject, card);
  }
  return section;
}

Section fault_events_section(const Subject& subject) {
  Section section{.title = "Faults and healings by run", .id = "fault-events"};
  for (const RunInput& run : subject.inputs.runs) {
    if (!run.record.faults.empty()) {
      Table table = fault_table(run.record);
      table.place = Table::Place::kPageOnly;
      section.add(fmt::format("{}, run {} ({})", run.row.system, run.row.folder, run.row.rig));
      section.add(std::move(table));
    }
  }
  return section;
}

Section linearizability_section(const Subject& subject) {
  Section section{.title = "Linearizability", .id = "linearizability"};
  Table table{.columns = {{"system", Align::kText},
                          {"fault", Align::kText},
                          {"history", Align::kText},
                          {"result", Align::kText}},
              .place = Table::Place::kPageOnly};
  std::size_t passed = 0;
  for (const RunInput& run : subject.inputs.runs) {
    const auto& check = run.record.linearizability;
    if (!check) {
      continue;
    }
    table.rows.push_back({{run.row.system, Tone::kStrong},
                          run.row.fault.empty() ? "none" : run.row.fault,
                          history_text(*check),
                          safety_cell(check->status)});
    passed += check->status == SafetyStatus::kOk ? 1U : 0U;
    if (check->status == SafetyStatus::kOk && check->witness.empty()) {
      continue;
    }
    section.add(fmt::format("{}, run {}: {}: {}.", run.row.system, run.row.folder, check->status,
                            run.record.safety.detail));
    section.add(Notes{check->witness});
    if (!check->visualization.empty()) {
      section.add(
          Link{.label = "Open Porcupine's visualisation",
               .file = run.folder / std::filesystem::path(check->visualization).filename()});
    }
  }
  if (const std::size_t count = table.rows.size(); count > 0) {
    section.add(std::move(table), fmt::format("{} of {} histories passed", passed, count));
  }
  return section;
}

}  // namespace raftperf::report
