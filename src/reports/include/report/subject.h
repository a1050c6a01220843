// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "analysis/findings.h"
#include "report/inputs.h"

namespace raftperf::report {

/// In the order of their first rows.
std::vector<std::string> systems_of(const std::vector<analysis::SweepRow>& rows);

/// What a report is about, looked at once. `inputs` must outlive it.
struct Subject {
  explicit Subject(const Inputs& all, const analysis::Target& target = analysis::kDefaultTarget,
                   double p99_over_p50_max = analysis::kP99OverP50Max,
                   const std::vector<std::string>& all_systems = {});

  const Inputs& inputs;
  analysis::Answer answer;
  analysis::Findings findings;
  /// By series of `findings`: its label, with the durability where classes are mixed.
  std::vector<std::string> names;
  /// By series, as CSS. Beside other systems, one's further series have its colour with more ink.
  std::vector<std::string> colours;
  std::vector<std::string> systems;  ///< In the order of their first rows.
  bool durability_mixed = false;

  /// The conditions, beside its load, that tell a run from the system's others; empty if none does.
  [[nodiscard]] std::string cluster_text(const analysis::SweepRow& row) const;
  /// Whether a sweep gave some series enough rates for a comfort zone and a knee.
  [[nodiscard]] bool has_curves() const;
  /// As CSS; a shipped system has the same one in every report. REQUIRES: a system of the rows.
  [[nodiscard]] std::string colour_of(const std::string& system) const;
  /// The i-th series for a chart: {label, colour, points}.
  [[nodiscard]] record::Json series_json(std::size_t i, record::Json points) const;
  /// The row of the answer for the i-th series; null if it has none.
  [[nodiscard]] const analysis::SystemAnswer* answer_to(std::size_t i) const;
  /// The target for a chart: [{name, us}, ...].
  [[nodiscard]] record::Json target_json() const;

 private:
  void name_clusters();

  /// Index into the palette, also for the systems of the report's other documents.
  std::map<std::string, std::size_t> palette_;
  std::map<analysis::Conditions, std::size_t> answers_;  ///< Index into `answer.systems`.
  std::map<analysis::Conditions, std::string> cluster_texts_;
};

}  // namespace raftperf::report
