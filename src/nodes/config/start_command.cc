// SPDX-License-Identifier: Apache-2.0
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <optional>

#include "base/check.h"
#include "base/nearest.h"
#include "base/units.h"
#include "config/knob_value.h"
#include "config/placeholders.h"
#include "config/system_descriptor.h"
#include "host/proc.h"

namespace raftperf::cluster {
namespace {

constexpr const char* kLoopback = "127.0.0.1";
constexpr std::uint16_t kPortMax = 65535;

}  // namespace

Result<std::string> expand_placeholders(std::string_view text, const Placeholders& values) {
  std::string expanded;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    if (c != '{' && c != '}') {
      expanded += c;
      continue;
    }
    if (i + 1 < text.size() && text[i + 1] == c) {
      expanded += c;
      ++i;
      continue;
    }
    const std::size_t end = text.find('}', i);
    if (c == '}' || end == std::string_view::npos) {
      return Error::invalid("'{}' has an unmatched brace", text)
          .advise("{{ and }} stand for braces themselves");
    }
    const std::string_view name = text.substr(i + 1, end - i - 1);
    const auto value = values.find(name);
    if (value == values.end()) {
      const std::vector<std::string> known = keys_of(values);
      return Error::invalid("'{}' has no placeholder {{{}}}", text, name)
          .advise("allowed: {}{}", fmt::join(known, ", "), did_you_mean(name, known));
    }
    expanded += value->second;
    i = end;
  }
  return expanded;
}

Result<ClusterLayout> ClusterLayout::on_loopback(const SystemDescriptor& system, int nodes,
                                                 std::optional<std::uint16_t> port_base) {
  CHECK(nodes > 0 && !system.ports.empty());
  const int lowest = std::ranges::min_element(system.ports, {}, [](const auto& port) {
                       return port.second;
                     })->second;
  ClusterLayout layout;
  std::map<int, std::string> taken;
  for (const auto& [name, base] : system.ports) {
    for (int node = 0; node < nodes; ++node) {
      const int port = base + node + (port_base ? *port_base - lowest : 0);
      if (port < 1 || port > kPortMax) {
        return Error::invalid("port {} for '{}' of node {} is out of range", port, name, node)
            .advise("choose a lower port base");
      }
      const auto [other, is_new] = taken.emplace(port, name);
      if (!is_new) {
        return Error::invalid("{}: with {} nodes, ports '{}' and '{}' overlap at {}", system.name,
                              nodes, other->second, name, port)
            .advise("set them further apart");
      }
      layout.ports_[name].push_back(
          net::Endpoint{.host = kLoopback, .port = static_cast<std::uint16_t>(port)});
    }
  }
  return layout;
}

ClusterLayout ClusterLayout::on_hosts(const SystemDescriptor& system,
                                      const std::vector<std::string>& addresses) {
  CHECK(!addresses.empty() && !system.ports.empty());
  ClusterLayout layout;
  for (const auto& [name, base] : system.ports) {
    for (const std::string& address : addresses) {
      layout.ports_[name].push_back(net::Endpoint{.host = address, .port = base});
    }
  }
  return layout;
}

void ClusterLayout::add_spare() {
  for (auto& [name, endpoints] : ports_) {
    endpoints.push_back({.host = endpoints.back().host,
                         .port = static_cast<std::uint16_t>(endpoints.back().port + 1)});
  }
}

ClusterLayout ClusterLayout::first(int nodes) const {
  ClusterLayout layout = *this;
  for (auto& [name, endpoints] : layout.ports_) {
    endpoints.resize(static_cast<std::size_t>(nodes));
  }
  return layout;
}

std::uint16_t ClusterLayout::lowest_port() const {
  std::uint16_t lowest = kPortMax;
  for (const auto& [name, endpoints] : ports_) {
    lowest = std::min(lowest, endpoints.front().port);
  }
  return lowest;
}

Result<StartCommand> start_command(const StartContext& context, int node,
                                   const std::filesystem::path& data_directory) {
  const SystemDescriptor& system = context.system;
  Placeholders values{{"executable", context.executable.string()},
                      {"node", std::to_string(node)},
                      {"host", context.layout.clients().at(static_cast<std::size_t>(node)).host},
                      {"data_dir", data_directory.string()},
                      {"run_token", std::to_string(context.run_token)}};
  values.merge(folder_placeholders(system, context.build));
  for (const auto& [port, endpoints] : context.layout.ports()) {
    const net::Endpoint& own = endpoints.at(static_cast<std::size_t>(node));
    values["nodes." + port] = net::to_string(endpoints);
    values["address." + port] = net::to_string(own);
    values["port." + port] = std::to_string(own.port);
  }
  StartCommand start;
  std::vector<std::string> templates = system.command;
  const auto& more = system.durability.at(context.durability).arguments;
  templates.insert(templates.end(), more.begin(), more.end());
  if (context.founders > 0) {
    values["founders"] = std::to_string(context.founders);
    std::ranges::copy(system.join.spare_arguments, std::back_inserter(templates));
  }
  for (const std::string& text : templates) {
    TRY_ASSIGN(start.arguments.emplace_back(), expand_placeholders(text, values));
  }
  for (const auto& [name, value] : context.knobs) {
    const SystemDescriptor::Knob& knob = system.knobs.at(name);
    if (knob.flag.empty()) {
      continue;
    }
    // Each server reads numbers in its own way; all of them know plain units.
    const std::string written = plain_value(knob.type(), value);
    if (knob.flag.ends_with('=')) {
      start.arguments.push_back(knob.flag + written);
    } else {
      start.arguments.push_back(knob.flag);
      start.arguments.push_back(written);
    }
  }
  for (const std::string& text : system.server_flags) {
    TRY_ASSIGN(start.arguments.emplace_back(), expand_placeholders(text, values));
  }
  for (const auto& [name, text] : system.environment) {
    TRY_ASSIGN(start.environment[name], expand_placeholders(text, values));
  }
  if (!system.join.port.empty()) {
    values.insert({{"member", "{member}"}, {"members", "{members}"}});
    start.to_join = start.arguments;
    for (const std::string& text : system.join.arguments) {
      TRY_ASSIGN(start.to_join.emplace_back(), expand_placeholders(text, values));
    }
  }
  return start;
}

Result<std::map<std::string, std::string>> resolve_knobs(
    const SystemDescriptor& system, const std::map<std::string, std::string>& chosen) {
  std::map<std::string, std::string> resolved;
  for (const auto& [name, knob] : system.knobs) {
    // what a cluster of ours does not have is no setting of it
    if (!knob.is_access) {
      resolved[name] = knob.default_value;
    }
  }
  const std::vector<std::string> names = keys_of(system.knobs);
  for (const auto& [name, value] : chosen) {
    const auto knob = system.knobs.find(name);
    if (knob == system.knobs.end()) {
      return Error::invalid("knob '{}' is not one of {}'s", name, system.name)
          .advise("allowed: {}{}",
                  names.empty() ? "none" : fmt::format("{}", fmt::join(names, ", ")),
                  did_you_mean(name, names));
    }
    resolved[name] = knob_value(knob->second, value);
    if (const auto checked = check_knob_value(knob->second, resolved[name]); !checked) {
      return checked.failure().prefixed("{}: ", name);
    }
  }
  for (const auto& [name, knob] : system.knobs) {
    if (knob.less_than.empty()) {
      continue;
    }
    const std::string other = knob.less_than.substr(0, knob.less_than.find('/'));
    const std::int64_t divisor = other == knob.less_than ? 1 : 2;
    const auto number = [kind = knob.range.kind](const std::string& text) {
      return *number_of(kind, text);
    };
    if (divisor * number(resolved[name]) >= number(resolved[other])) {
      return Error::invalid("{} '{}': must be less than {}, and {} is {}", name, resolved[name],
                            knob.less_than, other, resolved[other]);
    }
  }
  return resolved;
}

Result<std::string> resolve_durability(const SystemDescriptor& system, const std::string& chosen) {
  if (chosen.empty()) {
    return system.default_durability;
  }
  if (!system.durability.contains(chosen)) {
    const std::vector<std::string> classes = keys_of(system.durability);
    return Error::invalid("durability '{}' is not one of {}'s", chosen, system.name)
        .advise("allowed: {}{}", fmt::join(classes, ", "), did_you_mean(chosen, classes));
  }
  return chosen;
}

}  // namespace raftperf::cluster
