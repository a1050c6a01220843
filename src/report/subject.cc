// SPDX-License-Identifier: Apache-2.0
#include "report/subject.h"

#include <fmt/format.h>

#include <array>
#include <nlohmann/json.hpp>

#include "base/check.h"
#include "base/json_text.h"

namespace raftperf::report {
namespace {

using analysis::SweepRow;

/// Of what a run is not told by its load.
analysis::Conditions cluster_of(const SweepRow& row) {
  analysis::Conditions conditions = row.conditions();
  conditions.burst.reset();
  conditions.durability.clear();
  conditions.variant.clear();
  return conditions;
}

}  // namespace

Subject::Subject(const Inputs& all, const analysis::Target& target, double p99_over_p50_max,
                 const std::vector<std::string>& all_systems)
    : inputs(all),
      answer(analysis::answer(all.rows, target)),
      findings(analysis::analyze(all.rows, p99_over_p50_max)),
      systems(systems_of(all.rows)) {
  for (const std::string& system : all_systems.empty() ? systems : all_systems) {
    all_systems_.emplace(system, all_systems_.size());
  }
  for (std::size_t i = 0; i < answer.systems.size(); ++i) {
    answers_.emplace(answer.systems[i].conditions, i);
  }
  for (const auto& [system, why] : all.unmeasured) {
    answer.add_unmeasured(system, why);
  }
  std::set<std::string> classes;
  for (const SweepRow& row : all.rows) {
    if (!row.durability.empty()) {
      classes.insert(row.durability);
    }
    if (!row.machine.empty()) {  // others are no runs of ours
      clusters_[row.system].insert(cluster_of(row));
    }
  }
  durability_mixed = classes.size() > 1;
  std::map<std::string, std::size_t> of_system;
  for (const analysis::Series& series : findings.series) {
    constexpr std::array kInk{100, 68, 44, 24};
    const int ink = kInk[of_system[series.conditions.system]++ % kInk.size()];
    const std::string own = colour_of(series.conditions.system);
    colours.push_back(ink == 100 ? own
                                 : fmt::format("color-mix(in srgb, {} {}%, var(--ink))", own, ink));
    std::string name = with_version(series.label, series.conditions);
    const std::string& durability = series.conditions.durability;
    if (durability_mixed && name.find(durability) == std::string::npos) {
      name += ", " + durability;
    }
    names.push_back(std::move(name));
  }
}

std::string Subject::cluster_text(const SweepRow& row) const {
  const auto others = clusters_.find(row.system);
  return others == clusters_.end()
             ? ""
             : analysis::apart(cluster_of(row), {others->second.begin(), others->second.end()});
}

std::string Subject::colour_of(const std::string& system) const {
  constexpr std::size_t kColours = 12;  // of page.css
  const auto found = all_systems_.find(system);
  CHECK(found != all_systems_.end());
  return fmt::format("var(--series-{})", found->second % kColours + 1);
}

record::Json Subject::series_json(std::size_t i, record::Json points) const {
  return {{"label", names[i]}, {"colour", colours[i]}, {"points", std::move(points)}};
}

const analysis::SystemAnswer* Subject::answer_to(std::size_t i) const {
  const auto found = answers_.find(findings.series[i].conditions);
  return found == answers_.end() ? nullptr : &answer.systems[found->second];
}

record::Json Subject::target_json() const {
  record::Json limits = record::Json::array();
  for (const auto& [name, limit] : analysis::kTargetPercentiles) {
    if (answer.target.*limit) {
      limits.push_back({{"name", name}, {"us", micros_json(answer.target.*limit)}});
    }
  }
  return limits;
}

std::vector<std::string> systems_of(const std::vector<SweepRow>& rows) {
  std::vector<std::string> systems;
  std::set<std::string_view> seen;
  for (const SweepRow& row : rows) {
    if (seen.insert(row.system).second) {
      systems.push_back(row.system);
    }
  }
  return systems;
}

}  // namespace raftperf::report
