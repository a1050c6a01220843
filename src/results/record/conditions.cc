// SPDX-License-Identifier: Apache-2.0
#include "record/conditions.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>
#include <sstream>

#include "base/units.h"
#include "record/options.h"
#include "record/secrets.h"

namespace raftperf::analysis {
namespace {

using record::Json;

/// Null if the record has nothing there.
Json in_environment(const record::RunRecord& record, const std::string& pointer) {
  const Json::json_pointer place(pointer);
  return record.environment && record.environment->contains(place) ? record.environment->at(place)
                                                                   : Json();
}

std::string text_of(const Json& value) {
  return value.is_null() ? "" : value.is_string() ? value.get<std::string>() : value.dump();
}

std::string leaf(const Json& object, const char* key) {
  return object.contains(key) ? text_of(object.at(key)) : "";
}

bool is_chosen(const record::OptionRecord& option) {
  return option.source != "default" && option.source != "system";
}

bool sets_series_apart(const record::OptionRecord& option) {
  const record::OptionSpec* spec = record::find_option(option.name);
  return spec == nullptr || spec->role == record::OptionSpec::Role::kSeries;
}

std::string variant_of(const record::RunRecord& record) {
  // TLS counts whichever option, address or system definition turned it on.
  const auto has = [&record](const std::string& setting) {
    return !text_of(in_environment(record, "/settings/driver/" + setting)).empty();
  };
  std::string text = has("tls_cert") ? "tls=mutual" : has("tls_ca") ? "tls=on" : "";
  for (const record::OptionRecord& option : record.options) {
    if (is_chosen(option) && sets_series_apart(option)) {
      text += fmt::format("{}{}={}", text.empty() ? "" : " ", option.name, option.value);
    }
  }
  return text;
}

/// Where a cluster is that the run did not start itself.
std::string running_cluster(const record::RunRecord& record) {
  std::vector<std::string> nodes = record.cluster.nodes;
  std::ranges::sort(nodes);
  return record.option("nodes").empty() ? "" : fmt::format("{}", fmt::join(nodes, " "));
}

std::string knobs_of(const record::RunRecord& record) {
  Json knobs = in_environment(record, "/settings/cluster");
  if (!knobs.is_object()) {
    return "";
  }
  // A run that starts the nodes fits this one to its clients. A chosen value is in `variant`.
  if (record.option("nodes").empty()) {
    knobs.erase(record::kAdmissionKnob);
  }
  record::redact_knobs(knobs, record.option(record::kPublicKnobsOption));
  std::set<std::string> sorted;
  for (const auto& knob : knobs.items()) {
    std::string value = text_of(knob.value());
    std::ranges::replace(value, ',', '+');
    sorted.insert(knob.key() + "=" + value);
  }
  return fmt::format("{}", fmt::join(sorted, ","));
}

std::string node_machines_of(const record::RunRecord& record) {
  std::set<std::string> kinds;
  for (const Json& machine : in_environment(record, "/fleet/machines")) {
    if (leaf(machine, "name").starts_with("node") && machine.contains("processor")) {
      const std::string instance = leaf(machine, "instance");
      kinds.insert(fmt::format("{}, {} cores",
                               instance.empty() ? leaf(machine, "processor") : instance,
                               leaf(machine, "processors")));
    }
  }
  return fmt::format("{}", fmt::join(kinds, " and "));
}

void take_client(const record::RunRecord& record, Conditions& conditions) {
  const Json build = in_environment(record, "/build");
  if (build.is_null()) {
    return;
  }
  const Json cpu = in_environment(record, "/cpu");
  const std::string model = leaf(cpu, "model");
  conditions.machine = fmt::format("{}, {} cores, {}", model.empty() ? "unknown processor" : model,
                                   leaf(cpu, "online"), text_of(in_environment(record, "/kernel")));
  const std::string sanitizers = leaf(build, "sanitizers");
  conditions.build = fmt::format("{} {}{}", leaf(build, "compiler"), leaf(build, "type"),
                                 sanitizers.empty() ? "" : " with sanitizers " + sanitizers);
}

std::string count_or_empty(const std::optional<std::uint64_t>& count) {
  return count ? std::to_string(*count) : "";
}

std::string knobs_not_in(const std::string& list, const std::string& other) {
  std::vector<std::string> own = knobs_in(list);
  const std::vector<std::string> others = knobs_in(other);
  std::erase_if(own, [&](const std::string& knob) { return std::ranges::count(others, knob) > 0; });
  return own.empty() ? "not set" : fmt::format("{}", fmt::join(own, ","));
}

}  // namespace

Conditions conditions_of(const record::RunRecord& record) {
  Conditions conditions{.system = record.system,
                        .profile = record.profile,
                        .durability = record.durability,
                        .placement = record.cluster.placement,
                        .cluster = running_cluster(record),
                        .version = record.cluster.version,
                        .variant = variant_of(record),
                        .measurement_version = record.measurement_version,
                        .topology = text_of(in_environment(record, "/fleet/topology")),
                        .node_machines = node_machines_of(record),
                        .server = record.cluster.server_checksum,
                        .description = record.cluster.description_checksum,
                        .knobs = knobs_of(record)};
  if (const auto burst = parse_count(record.option("burst")); burst && record.mode == "open") {
    conditions.burst = *burst;
  }
  if (!record.cluster.nodes.empty()) {
    conditions.nodes = record.cluster.nodes.size();
  }
  take_client(record, conditions);
  return conditions;
}

std::map<std::string, std::string> options_in_force(
    const std::vector<record::OptionRecord>& options) {
  std::map<std::string, std::string> values;
  for (const record::OptionRecord& option : options) {
    if (sets_series_apart(option)) {
      const bool is_fitted = option.name == "max_inflight" || option.name == "workers";
      values[option.name] = is_fitted && !is_chosen(option) ? "default" : option.value;
    }
  }
  return values;
}

std::vector<Difference> differences(const Conditions& a, const Conditions& b) {
  std::vector<Difference> all{{"system", a.system, b.system},
                              {"measurement version", count_or_empty(a.measurement_version),
                               count_or_empty(b.measurement_version)},
                              {"burst", count_or_empty(a.burst), count_or_empty(b.burst)},
                              {"profile", a.profile, b.profile},
                              {"durability", a.durability, b.durability},
                              {"nodes", count_or_empty(a.nodes), count_or_empty(b.nodes)},
                              {"placement", a.placement, b.placement},
                              {"topology", a.topology, b.topology},
                              {"node machines", a.node_machines, b.node_machines},
                              {"cluster", a.cluster, b.cluster},
                              {"machine", a.machine, b.machine},
                              {"build", a.build, b.build},
                              {"version", a.version, b.version},
                              {"server", a.server, b.server},
                              {"description", a.description, b.description}};
  if (!a.knobs.empty() && !b.knobs.empty()) {
    all.push_back({"knobs", knobs_not_in(a.knobs, b.knobs), knobs_not_in(b.knobs, a.knobs)});
  }
  std::erase_if(all, [](const Difference& each) {
    return each.a.empty() || each.b.empty() || each.a == each.b;
  });
  return all;
}

std::vector<std::string> knobs_in(const std::string& list) {
  std::vector<std::string> knobs;
  std::istringstream text(list);
  for (std::string knob; std::getline(text, knob, ',');) {
    knobs.push_back(std::move(knob));
  }
  return knobs;
}

}  // namespace raftperf::analysis
