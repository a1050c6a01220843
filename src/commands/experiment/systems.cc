// SPDX-License-Identifier: Apache-2.0
#include "experiment/systems.h"

#include <algorithm>
#include <map>

#include "plan/plan_server.h"

namespace raftperf::experiment {

bool is_service(const cluster::SystemDescriptor& system) {
  return system.command.empty() || !system.nodes.empty();
}

std::string name_of(const std::string& system, const Place& place) {
  const auto found = cluster::find_system(place.root, system);
  return found ? found->name : system;
}

Result<std::vector<std::string>> distinct_systems(const std::vector<std::string>& systems,
                                                  const Place& place) {
  std::vector<std::string> distinct;
  std::map<std::string, std::string> by_name;
  for (const std::string& system : systems) {
    const auto [earlier, is_new] = by_name.emplace(name_of(system, place), system);
    if (is_new) {
      distinct.push_back(system);
    } else if (earlier->second != system) {
      return Error::invalid("{} and {} are both named {}", earlier->second, system, earlier->first)
          .advise("change `name` in one description");
    }
  }
  return distinct;
}

std::string common_durability(const std::vector<std::string>& systems, const Place& place) {
  for (const char* durability : {"memory", "page-cache", "fsync"}) {
    if (std::all_of(systems.begin(), systems.end(), [&](const std::string& name) {
          const auto system = cluster::find_system(place.root, name);
          return !system || is_service(*system) || system->durability.contains(durability);
        })) {
      return durability;
    }
  }
  return "";
}

Options options_for(const std::string& system, const std::vector<std::string>& all, Options options,
                    const Place& place) {
  const auto found = cluster::find_system(place.root, system);
  const bool service = found && is_service(*found);
  const bool is_mixed = std::ranges::any_of(all, [&](const std::string& each) {
    const auto other = each == system ? found : cluster::find_system(place.root, each);
    return (other && is_service(*other)) != service;
  });
  for (const OptionSpec& spec : record::all_options()) {
    const bool is_for_started = spec.scope == OptionSpec::Scope::kLocalCluster ||
                                spec.name == "durability" || spec.name == "on" ||
                                run::is_server_choice(spec);
    // A sweep's plan may give each system its own addresses.
    const bool is_for_service = spec.scope == OptionSpec::Scope::kRunningCluster &&
                                !is_for_started && options.source(spec.name) != "file";
    if (is_mixed && (service ? is_for_started : is_for_service)) {
      options.reset(spec.name);
    }
  }
  return options;
}

}  // namespace raftperf::experiment
