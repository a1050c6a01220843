// SPDX-License-Identifier: Apache-2.0
#include "report/equal_configurations.h"

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <tuple>

namespace raftperf::report {
namespace {

using analysis::Conditions;

/// All that was in force, without how it was spelt. The knobs and the driver's settings stand for
/// `set`.
auto in_force(const RunInput& run) {
  Conditions conditions = run.row.conditions();
  conditions.variant.clear();
  auto options = analysis::options_in_force(run.record.options);
  options.erase("set");
  const record::Json::json_pointer driver("/settings/driver");
  const record::Json& environment = *run.record.environment;
  return std::tuple(
      std::move(conditions), std::move(options),
      nlohmann::json(environment.value(driver, record::Json())),
      nlohmann::json(environment.value(driver.parent_pointer() / "cluster", record::Json())),
      run.record.fault_is_condition ? run.row.fault : "");
}

}  // namespace

void unify_variants(Inputs& inputs) {
  std::map<decltype(in_force(RunInput())), std::set<Conditions>> spellings;
  for (const RunInput& run : inputs.runs) {
    // A record cannot show whether two credentials are equal.
    const bool has_secret = run.row.variant.find("[redacted") != std::string::npos;
    if (run.record.environment && run.record.environment->contains("settings") && !has_secret) {
      spellings[in_force(run)].insert(run.row.conditions());
    }
  }
  std::map<Conditions, std::string> replacements;
  for (const auto& [configuration, all] : spellings) {
    const Conditions& fullest = *std::ranges::max_element(
        all, {}, [](const Conditions& each) { return each.variant.size(); });
    for (const Conditions& each : all) {
      if (each != fullest) {
        replacements[each] = fullest.variant;
      }
    }
  }
  for (const analysis::SweepRow& row : inputs.rows) {
    if (!row.baseline.empty()) {
      replacements.erase(row.conditions());
    }
  }
  const auto respell = [&replacements](analysis::SweepRow& row) {
    if (const auto found = replacements.find(row.conditions()); found != replacements.end()) {
      row.variant = found->second;
    }
  };
  std::ranges::for_each(inputs.rows, respell);
  std::ranges::for_each(inputs.runs, respell, &RunInput::row);
}

}  // namespace raftperf::report
