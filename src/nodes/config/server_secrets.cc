// SPDX-License-Identifier: Apache-2.0
#include "config/server_secrets.h"

namespace raftperf::record {

std::string public_knobs(const cluster::SystemDescriptor& system) {
  std::string names;
  for (const auto& [name, knob] : system.knobs) {
    if (knob.range.kind != ValueType::Kind::kText && is_secret_name(name)) {
      names += (names.empty() ? "" : ",") + name;
    }
  }
  return names;
}

ServerSettings server_settings(const cluster::SystemDescriptor& system,
                               const std::map<std::string, std::string>& knobs) {
  ServerSettings settings(system.environment.begin(), system.environment.end());
  for (const auto& [name, knob] : system.knobs) {
    const auto given = knobs.find(name);
    const std::string& value = given == knobs.end() ? knob.default_value : given->second;
    if (knob.range.kind == ValueType::Kind::kText) {
      settings.emplace_back(name, value);
      settings.emplace_back(knob.flag, value);
    }
  }
  std::vector<std::string> arguments = system.command;
  arguments.insert(arguments.end(), system.server_flags.begin(), system.server_flags.end());
  std::string_view flag;
  for (const std::string& argument : arguments) {
    const bool is_flag = argument.starts_with(is_secret_name(flag) ? "--" : "-");
    settings.emplace_back(is_flag ? "" : flag, argument);
    flag = is_flag && argument.find('=') == std::string::npos ? std::string_view(argument) : "";
  }
  return settings;
}

std::string without_server_credentials(std::string text, const cluster::SystemDescriptor& system,
                                       const std::map<std::string, std::string>& knobs) {
  for (const auto& [name, value] : server_settings(system, knobs)) {
    text = redact_echo(std::move(text), name, value);
  }
  return text;
}

}  // namespace raftperf::record
