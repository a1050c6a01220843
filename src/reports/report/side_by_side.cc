// SPDX-License-Identifier: Apache-2.0
#include "report/side_by_side.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>

#include "report/sections.h"

namespace raftperf::report {
namespace {

using analysis::Conditions;
using analysis::SweepRow;

std::string place_of(const Conditions& conditions) {
  return conditions.machine.empty()
             ? "machine not stated"
             : conditions.machine +
                   (conditions.placement == record::kAllBesideClient ? ", shared" : "");
}

std::string unfair_line(const std::vector<analysis::Series>& curves) {
  const Conditions& first = curves.front().conditions;
  std::set<std::string> differing;
  bool is_unstated = false;
  for (const analysis::Series& curve : curves) {
    for (const analysis::Difference& each : differences(first, curve.conditions)) {
      differing.insert(each.what);
    }
    is_unstated = is_unstated || curve.conditions.machine.empty();
  }
  std::vector<std::string> parts;
  if (is_unstated) {
    parts.emplace_back("one table states neither its machines nor its servers' settings");
  }
  if (!differing.empty()) {
    parts.push_back(fmt::format("the curves differ in {}", fmt::join(differing, ", ")));
  }
  if (std::ranges::any_of(curves, [](const analysis::Series& curve) {
        return curve.conditions.placement == record::kAllBesideClient;
      })) {
    parts.emplace_back("some servers shared a machine with their client");
  }
  return fmt::format("UNFAIR: {}.", fmt::join(parts, "; "));
}

/// The rows of each system's longest curve.
std::map<std::string, std::vector<SweepRow>> longest_curves(const std::vector<SweepRow>& rows) {
  std::vector<analysis::Series> all = analysis::analyze(rows).series;
  std::ranges::stable_sort(all, std::greater(),
                           [](const auto& each) { return each.points.size(); });
  std::map<std::string, std::vector<SweepRow>> curves;
  for (const analysis::Series& series : all) {
    if (series.points.size() > 1 && !curves.contains(series.conditions.system)) {
      std::ranges::copy_if(
          rows, std::back_inserter(curves[series.conditions.system]),
          [&](const SweepRow& row) { return row.conditions() == series.conditions; });
    }
  }
  return curves;
}

}  // namespace

Section side_by_side_section(const std::vector<Inputs>& places, const analysis::Target& target) {
  Section section{.title = "Side by side", .id = "side-by-side", .group = "Other machines"};
  std::map<std::string, Inputs> by_system;
  for (std::size_t i = 0; places.size() > 1 && i < places.size(); ++i) {
    for (auto& [system, rows] : longest_curves(places[i].rows)) {
      std::ranges::move(rows, std::back_inserter(by_system[system].rows));
    }
  }
  for (const auto& [system, inputs] : by_system) {
    Subject subject(inputs, target);
    if (subject.names.size() < 2) {
      continue;
    }
    for (std::size_t i = 0; i < subject.names.size(); ++i) {
      const std::string place = place_of(subject.findings.series[i].conditions);
      const bool is_taken = std::ranges::count(subject.names, place) > 0;
      subject.names[i] = is_taken ? subject.names[i] : place;
      if (i == 1) {  // The palette's next colour is another system's.
        subject.colours[i] = "var(--ink)";
      }
    }
    Figure figure = answer_chart(subject).front();
    figure.title = system + " on different machines";
    figure.about = system;
    figure.caption.insert(0, unfair_line(subject.findings.series) + " ");
    section.add(Figures{std::move(figure)});
  }
  return section;
}

}  // namespace raftperf::report
