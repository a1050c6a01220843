// SPDX-License-Identifier: Apache-2.0
#include "report/study.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "report/report.h"

namespace raftperf::report {
namespace {

// By `Section::id`.
constexpr std::array kOfPoints{"changed", "closed", "modes", "paused"};
constexpr std::array kOfCurves{"answer", "latency", "glance", "comfort",
                               "knee",   "cost",    "bound",  "rates"};

template <typename Ids>
bool is_among(const Ids& ids, const Section& section) {
  return std::ranges::find(ids, section.id) != ids.end();
}

/// Opens the sections that have the result, and leaves the charts of the others to the page.
void arrange(Document& document) {
  const bool has_curves = std::ranges::count(document.sections, "glance", &Section::id) > 0;
  const bool has_points = std::ranges::any_of(
      document.sections, [](const Section& section) { return is_among(kOfPoints, section); });
  for (Section& section : document.sections) {
    if (is_among(kOfPoints, section)) {
      section.collapsed = false;
    } else if (is_among(kOfCurves, section) && (has_curves || has_points)) {
      section.collapsed = !has_curves;
    } else if (section.id == "seconds" && !section.group.empty()) {
      section.collapsed = true;
    }
    std::erase_if(section.blocks, [&section](const Block& block) {
      return std::holds_alternative<Figures>(block.content) &&
             (section.collapsed || !block.fold.empty());
    });
  }
  std::erase_if(document.sections, [](const Section& section) {
    return std::ranges::all_of(section.blocks, [](const Block& block) {
      return std::holds_alternative<Paragraph>(block.content);
    });
  });
  for (Document& other : document.others) {
    other.title = document.title + ", on another machine";
    arrange(other);
  }
}

}  // namespace

Document make_study(const std::vector<Experiment>& experiments, double p99_over_p50_max) {
  Inputs all;
  for (const Experiment& each : experiments) {
    all.rows.insert(all.rows.end(), each.inputs.rows.begin(), each.inputs.rows.end());
  }
  Document study = make_overview(all, experiments.front().target);
  for (const auto& [name, inputs, target] : experiments) {
    Document& document = study.others.emplace_back(make_report(inputs, target, p99_over_p50_max));
    document.title = document.experiment = name;
    std::erase_if(document.sections, [](const Section& each) { return each.id == "side-by-side"; });
    arrange(document);
    study.status = study.status == kDone ? document.status : study.status;
  }
  return study;
}

}  // namespace raftperf::report
