// SPDX-License-Identifier: Apache-2.0
#include "plan/settings.h"

#include <fmt/format.h>

#include <algorithm>

#include "config/knob_value.h"
#include "config/server_secrets.h"
#include "plan/plan_groups.h"
#include "plan/plan_server.h"

namespace raftperf::run {

Result<Settings> parse_settings(std::string_view text) {
  // A malformed item may be the rest of a secret that contains a comma.
  const bool has_secret = record::redact_settings(text) != text;
  Settings settings;
  while (!text.empty()) {
    const std::string_view one = text.substr(0, text.find(','));
    const std::size_t equals = one.find('=');
    if (equals == 0 || equals == std::string_view::npos || one.find(": ") < equals) {
      return Error::invalid("--set '{}': KEY=VALUE, separated by commas",
                            has_secret ? "[redacted]" : one)
          .advise("example: election_timeout=500ms");
    }
    settings[std::string(one.substr(0, equals))] = one.substr(equals + 1);
    text.remove_prefix(std::min(text.size(), one.size() + 1));
  }
  return settings;
}

std::string to_text(const Settings& settings) {
  std::string text;
  for (auto [name, value] : settings) {
    std::replace(value.begin(), value.end(), ',', '+');
    text += fmt::format("{}{}={}", text.empty() ? "" : ",", name, value);
  }
  return text;
}

void migrate_stored_lists(Options& options, const cluster::SystemDescriptor& system) {
  const auto stored = parse_settings(options.text("set"));
  if (options.source("set") != "file" || !stored) {
    return;
  }
  Settings settings = *stored;
  for (auto& [name, value] : settings) {
    if (system.knobs.contains(name) && cluster::is_list(system.knobs.at(name))) {
      std::ranges::replace(value, ';', '+');
    }
  }
  if (settings != *stored) {
    options.replace("set", to_text(settings));
  }
}

Result<Settings> chosen_settings(const Options& options, const cluster::SystemDescriptor& system) {
  TRY_ASSIGN(auto chosen, parse_settings(options.text("set")));
  if (options.has_value("nodes")) {
    return chosen;
  }
  const auto durability = system.durability.find(
      options.has_value("durability") ? options.text("durability") : system.default_durability);
  const bool is_on_tmpfs = durability != system.durability.end() &&
                           durability->second.medium == cluster::DataMedium::kTmpfs;
  if (has_groups(options)) {
    chosen.insert(system.groups.knobs.begin(), system.groups.knobs.end());
  }
  for (const auto& [name, knob] : system.knobs) {
    if (!knob.tmpfs_default.empty() && is_on_tmpfs) {
      chosen.emplace(name, knob.tmpfs_default);
    }
    if (!knob.fleet_default.empty() && options.text("on") == "fleet") {
      chosen.emplace(name, knob.fleet_default);
    }
  }
  return chosen;
}

Result<Settings> start_settings(const Options& options, const cluster::SystemDescriptor& system) {
  TRY_ASSIGN(auto given, chosen_settings(options, system));
  TRY(cluster::resolve_durability(system, options.text("durability")));
  TRY(cluster::resolve_knobs(system, given));
  return given;
}

Result<void> measure_started(Options& options, const cluster::SystemDescriptor& system,
                             const cluster::RunningNodes& started) {
  constexpr const char* kOther = "{}: {} runs with {}; restart the cluster to change it";
  const std::string durability = started.started.at("durability");
  const Settings knobs = started.started.at("knobs");
  if (options.given("durability") && options.text("durability") != durability) {
    return Error::invalid(kOther, "--durability " + options.text("durability"), system.name,
                          durability);
  }
  TRY_ASSIGN(auto settings, parse_settings(options.text("set")));
  for (const auto& [name, knob] : system.knobs) {
    const auto given = settings.find(name);
    if (given == settings.end() || knob.flag.empty()) {
      continue;
    }
    const auto runs = knobs.find(name);
    if (runs != knobs.end() && runs->second != cluster::knob_value(knob, given->second)) {
      const std::string exempt = record::public_knobs(system);
      return Error::invalid(
          kOther,
          fmt::format("--set {}={}", name, record::redact_setting(name, given->second, exempt)),
          system.name, record::redact_setting(name, runs->second, exempt));
    }
    settings.erase(given);
  }
  for (const auto& [name, knob] : system.knobs) {
    if (knob.for_driver && knobs.contains(name) && knobs.at(name) != knob.default_value) {
      settings[name] = knobs.at(name);
    }
  }
  TRY(adopt_server(options, started.started));
  options.replace("set", to_text(settings));
  options.set_default("nodes", net::to_string(started.clients), "system");
  options.set_default("durability", durability, "system");
  return {};
}

}  // namespace raftperf::run
