// SPDX-License-Identifier: Apache-2.0
#include "report/study.h"

#include <algorithm>
#include <array>

#include "analysis/findings.h"
#include "report/report.h"
#include "report/stored_search.h"

namespace raftperf::report {
namespace {

// Sections, named by their `Section::id`.
constexpr std::array kOfPoints{"changed", "closed", "modes", "paused"};
constexpr std::array kOfCurves{"answer", "latency", "glance", "comfort",
                               "knee",   "cost",    "bound",  "rates"};

bool has_a_curve(const Inputs& inputs) {
  return std::ranges::any_of(analysis::analyze(inputs.rows).series,
                             [](const analysis::Series& each) { return each.points.size() > 1; });
}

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
  Inputs curves;  // Another experiment may repeat one of their points, with another result.
  std::vector<Document> documents;
  for (const auto& [name, inputs, target] : experiments) {
    Document& document = documents.emplace_back(make_report(inputs, target, p99_over_p50_max));
    std::ranges::copy(inputs.rows, std::back_inserter(all.rows));
    std::ranges::copy(inputs.searches, std::back_inserter(all.searches));
    if (has_a_curve(inputs)) {
      std::ranges::copy(inputs.rows, std::back_inserter(curves.rows));
    }
    document.title = document.experiment = name;
    std::erase_if(document.sections, [](const Section& each) { return each.id == "side-by-side"; });
    arrange(document);
  }
  Document study = make_overview(all, curves, experiments.front().target);
  // Each search has its summary in the section of its experiment.
  std::ranges::for_each(all.searches, [](StoredSearch& search) { search.summary.clear(); });
  study = with_searches(all, std::move(study));
  for (Document& document : documents) {
    study.status = study.status == kDone ? document.status : study.status;
    study.others.push_back(std::move(document));
  }
  return study;
}

}  // namespace raftperf::report
