// SPDX-License-Identifier: Apache-2.0
#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <tuple>

#include "report/numbers.h"
#include "report/sections.h"

namespace raftperf::report {
namespace {

using analysis::SweepRow;
using Rows = std::vector<const SweepRow*>;

/// One fault done to one system under one load, as often as it was repeated.
std::vector<Rows> repeats_of(const std::vector<SweepRow>& rows) {
  std::map<std::tuple<std::string, std::string, analysis::Asked, analysis::Conditions>, Rows>
      groups;
  for (const SweepRow& row : rows) {
    if (!row.fault.empty()) {
      groups[{row.system, row.fault, analysis::asked_of(row), row.conditions()}].push_back(&row);
    }
  }
  std::vector<Rows> repeats;
  repeats.reserve(groups.size());
  for (auto& [key, group] : groups) {
    repeats.push_back(std::move(group));
  }
  return repeats;
}

/// Whether the fault that was planned happened. Else the run says nothing about it.
bool is_trial(const SweepRow* row) { return row->load == LoadStatus::kFaulted; }

/// "3", or "2 (1 without the fault)".
Cell count_cell(const Rows& trials, const Rows& repeats) {
  const std::size_t missed = repeats.size() - trials.size();
  return missed == 0
             ? Cell(std::to_string(trials.size()))
             : Cell(fmt::format("{} ({} without the fault)", trials.size(), missed), Tone::kBad);
}

/// "1.62 s (1.60 to 1.81)" of the runs that the load generator can vouch for.
std::string outage_text(const Rows& repeats) {
  std::vector<double> outages;
  for (const SweepRow* row : repeats) {
    if (row->rig != RigStatus::kInvalid) {
      outages.push_back(row->outage_s.value_or(0));
    }
  }
  if (outages.empty()) {
    return "-";
  }
  const auto [least, most] = std::minmax_element(outages.begin(), outages.end());
  if (*most == 0) {
    return "none";
  }
  const std::string median = fmt::format("{:.2f} s", analysis::median(outages));
  return outages.size() == 1 ? median : fmt::format("{} ({:.2f} to {:.2f})", median, *least, *most);
}

std::uint64_t sum(const Rows& repeats, std::optional<std::uint64_t> SweepRow::*count) {
  std::uint64_t total = 0;
  for (const SweepRow* row : repeats) {
    total += (row->*count).value_or(0);
  }
  return total;
}

/// Acknowledged operations that are not there. Unless every run was verified, no zero.
Cell missing_cell(const Rows& repeats) {
  const std::uint64_t missing = sum(repeats, &SweepRow::missing);
  const bool verified =
      !repeats.empty() && std::all_of(repeats.begin(), repeats.end(),
                                      [](const SweepRow* row) { return row->missing.has_value(); });
  if (missing > 0) {
    return {count_text(missing), Tone::kBad};
  }
  // Writes of unknown outcome can hide a loss. Older rows have no `safety`.
  const auto any_is = [&](SafetyStatus safety) {
    return std::ranges::any_of(repeats, [&](const SweepRow* row) { return row->safety == safety; });
  };
  if (any_is(SafetyStatus::kViolated)) {
    return {"violated", Tone::kBad};
  }
  if (verified && any_is(SafetyStatus::kUndecided)) {
    return {"undecided", Tone::kDoubt};
  }
  return verified ? Cell("0", Tone::kGood) : Cell("-", Tone::kQuiet);
}

}  // namespace

Section faults_section(const Subject& subject) {
  Section section{.title = "When a node fails", .id = "faults"};
  Table table{.columns = {{"system", Align::kText},
                          {"fault", Align::kText},
                          {"runs"},
                          {"no ok answer for"},
                          {"unknown"},
                          {"lost"}}};
  for (const Rows& repeats : repeats_of(subject.inputs.rows)) {
    Rows trials;
    std::copy_if(repeats.begin(), repeats.end(), std::back_inserter(trials), is_trial);
    table.rows.push_back({{repeats.front()->system, Tone::kStrong},
                          repeats.front()->fault,
                          count_cell(trials, repeats),
                          outage_text(trials),
                          trials.empty() ? "-" : count_text(sum(trials, &SweepRow::unknown)),
                          missing_cell(trials)});
  }
  if (!table.rows.empty()) {
    section.add(std::move(table));
    section.add(
        Paragraph("The median of the runs, with the shortest and the longest. Unknown are "
                  "operations that may have been applied: their answer never came. Lost are those "
                  "that were acknowledged and not there afterwards."));
  }
  return section;
}

}  // namespace raftperf::report
