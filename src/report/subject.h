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
  /// By series, as CSS: each system has one colour, and more or less ink for its other series.
  std::vector<std::string> colours;
  std::vector<std::string> systems;  ///< In the order of their first rows.
  bool durability_mixed = false;

  /// The conditions, beside its load, that tell a run from the system's others; empty if none does.
  [[nodiscard]] std::string cluster_text(const analysis::SweepRow& row) const;
  /// As CSS. REQUIRES: a system of the rows.
  [[nodiscard]] std::string colour_of(const std::string& system) const;
  /// The i-th series for a chart: {label, colour, points}.
  [[nodiscard]] record::Json series_json(std::size_t i, record::Json points) const;
  /// The row of the answer for the i-th series; null if it has none.
  [[nodiscard]] const analysis::SystemAnswer* answer_to(std::size_t i) const;
  /// The target for a chart: [{name, us}, ...].
  [[nodiscard]] record::Json target_json() const;

 private:
  std::map<std::string, std::size_t> all_systems_;       ///< Also of the report's other documents.
  std::map<analysis::Conditions, std::size_t> answers_;  ///< Index into `answer.systems`.
  /// By system: what its runs were done on. Sets, since a report has thousands of runs.
  std::map<std::string, std::set<analysis::Conditions>> clusters_;
};

}  // namespace raftperf::report
