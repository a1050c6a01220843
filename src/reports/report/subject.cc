// SPDX-License-Identifier: Apache-2.0
#include "report/subject.h"

#include <fmt/format.h>

#include <algorithm>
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
  return conditions;
}

/// The systems that own the colours of page.css, in its order.
constexpr std::array<std::string_view, 12> kOwners{
    "libraft",        "braft",   "openraft",   "aeron",     "etcd-raft", "etcd",
    "hashicorp-raft", "raft-rs", "dragonboat", "sofajraft", "ratis",     "zookeeper"};

/// Any other system borrows the first colour whose owner is absent.
std::map<std::string, std::size_t> palette_of(const std::vector<std::string>& systems) {
  std::vector<std::size_t> free;
  for (std::size_t i = 0; i < kOwners.size(); ++i) {
    if (std::ranges::find(systems, kOwners.at(i)) == systems.end()) {
      free.push_back(i);
    }
  }
  std::map<std::string, std::size_t> palette;
  std::size_t borrowed = 0;
  for (const std::string& system : std::set(systems.begin(), systems.end())) {
    const auto own = static_cast<std::size_t>(std::ranges::find(kOwners, system) - kOwners.begin());
    palette[system] = own < kOwners.size()     ? own
                      : borrowed < free.size() ? free[borrowed++]
                                               : borrowed++ % kOwners.size();
  }
  return palette;
}

std::string css_colour(std::size_t index) {
  return fmt::format("var(--series-{})", index % kOwners.size() + 1);
}

}  // namespace

Subject::Subject(const Inputs& all, const analysis::Target& target, double p99_over_p50_max,
                 const std::vector<std::string>& all_systems)
    : inputs(all),
      answer(analysis::answer(all.rows, target)),
      findings(analysis::analyze(all.rows, p99_over_p50_max)),
      systems(systems_of(all.rows)),
      palette_(palette_of(all_systems.empty() ? systems : all_systems)) {
  name_clusters();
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
  }
  durability_mixed = classes.size() > 1;
  std::map<std::string, std::size_t> of_system;
  for (const analysis::Series& series : findings.series) {
    constexpr std::array kInk{100, 68, 44, 24};
    const std::size_t number = of_system[series.conditions.system]++;
    const std::size_t own = palette_.at(series.conditions.system);
    const int ink = kInk.at(number % kInk.size());
    colours.push_back(
        systems.size() == 1 ? css_colour(own + number)
        : ink == 100        ? css_colour(own)
                     : fmt::format("color-mix(in srgb, {} {}%, var(--ink))", css_colour(own), ink));
    std::string name = with_version(series.label, series.conditions);
    const std::string& durability = series.conditions.durability;
    if (durability_mixed && name.find(durability) == std::string::npos) {
      name += ", " + durability;
    }
    names.push_back(std::move(name));
  }
}

void Subject::name_clusters() {
  std::map<std::string, std::set<analysis::Conditions>> by_system;
  for (const SweepRow& row : inputs.rows) {
    if (!row.machine.empty()) {  // others are no runs of ours
      by_system[row.system].insert(cluster_of(row));
    }
  }
  for (const auto& [system, clusters] : by_system) {
    const std::vector<analysis::Conditions> all(clusters.begin(), clusters.end());
    const std::vector<std::string> labels = analysis::all_apart(all);
    for (std::size_t i = 0; i < all.size(); ++i) {
      cluster_texts_[all[i]] = labels[i];
    }
  }
}

std::string Subject::cluster_text(const SweepRow& row) const {
  const auto found = cluster_texts_.find(cluster_of(row));
  return found == cluster_texts_.end() ? "" : found->second;
}

bool Subject::has_curves() const {
  constexpr std::size_t kRatesMin = 3;
  for (std::size_t i = 0; i < findings.series.size(); ++i) {
    const analysis::SystemAnswer* own = answer_to(i);
    if (findings.series[i].points.size() >= kRatesMin && (own == nullptr || !own->capacity)) {
      return true;
    }
  }
  return false;
}

std::string Subject::colour_of(const std::string& system) const {
  const auto found = palette_.find(system);
  CHECK(found != palette_.end());
  return css_colour(found->second);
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
