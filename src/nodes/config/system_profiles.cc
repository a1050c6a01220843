// SPDX-License-Identifier: Apache-2.0
#include "config/system_profiles.h"

#include <fmt/format.h>

#include <array>

#include "config/description_keys.h"
#include "config/placeholders.h"
#include "config/system_names.h"
#include "drivers/protocol.h"

namespace raftperf::cluster {
namespace {

using Profile = SystemDescriptor::Profile;
using Tables = std::vector<TomlReader>;  ///< The first one that has a key wins.

constexpr TomlReader::Range kRequestBytes{.min = 1, .max = 1 << 20};
constexpr std::array kOperations{OperationKind::kCompareAndSet, OperationKind::kAppend,
                                 OperationKind::kSet, OperationKind::kEcho};

/// The request tables below `reader`, followed by `shared`.
Tables with_request_tables(TomlReader& reader, const Tables& shared) {
  Tables tables;
  for (const drivers::Protocol* protocol : drivers::all_protocols()) {
    if (auto table = protocol->is_templated() ? reader.table(protocol->name) : std::nullopt) {
      tables.push_back(*table);
    }
  }
  std::ranges::copy(shared, std::back_inserter(tables));
  return tables;
}

/// A driver's error starts with the protocol and the key, which the reader names already.
std::string_view without_labels(std::string_view error, const std::string& protocol,
                                const std::string& key) {
  for (const std::string& label : {protocol + ": ", key + ": ", key + " "}) {
    error.remove_prefix(error.starts_with(label) ? label.size() : 0);
  }
  return error;
}

void read_request(TomlReader& owner, Tables tables, const SystemDescriptor& system,
                  Profile& profile) {
  const drivers::RequestSyntax* syntax = drivers::protocol_named(system.protocol).requests;
  for (TomlReader& table : tables) {
    for (const auto& [key, value] : table.all_scalars()) {
      // A knob's value, such as the name of a file, is checked when a run uses it.
      if (!profile.request.emplace(key, value).second || syntax == nullptr ||
          system.knobs.contains(key)) {
        continue;
      }
      if (const auto valid = syntax->check(key, value, profile.operation); !valid) {
        table.fail(key, without_labels(valid.error(), system.protocol, key));
      } else {
        require_listed(system.protocol, key);
      }
    }
  }
  profile.has_reads = profile.operation == OperationKind::kCompareAndSet ||
                      profile.operation == OperationKind::kSet;
  // A profile without requests of its own is only for nodes that are started for the run.
  if (syntax != nullptr && !(tables.empty() && !profile.started_protocol.empty())) {
    profile.has_reads =
        profile.has_reads && profile.request.contains(std::string(syntax->read_key));
    const std::string required(syntax->write_key);
    if (!profile.request.contains(required) && !system.knobs.contains(required)) {
      owner.fail(system.protocol,
                 fmt::format("'{}' is missing; it says where writes are sent", required));
    }
  }
}

void read_started(TomlReader& reader, const SystemDescriptor& system, Profile& profile) {
  auto started = reader.table("started");
  if (!started) {
    return;
  }
  profile.started_protocol = started->required_text("protocol", "a client protocol, e.g. \"wire\"");
  if (drivers::protocol_named(profile.started_protocol).is_templated()) {
    started->fail("protocol", "must be one that needs no table of requests, e.g. \"wire\"");
  }
  profile.started_arguments = started->texts("args");
  for (const std::string& argument : profile.started_arguments) {
    if (const auto valid = expand_placeholders(argument, start_placeholders(system)); !valid) {
      started->fail("args", valid.error());
    }
  }
  finish_table(*started, "profiles.NAME.started");
}

Profile read_profile(TomlReader& reader, const Tables& shared, const SystemDescriptor& system) {
  std::vector<std::string> words;
  words.reserve(kOperations.size());
  for (const OperationKind operation : kOperations) {
    words.emplace_back(to_string(operation));
  }
  Profile profile;
  const std::string word = reader.one_of("operation", words);
  profile.operation = *std::ranges::find_if(
      kOperations, [&](OperationKind kind) { return to_string(kind) == word; });
  profile.request_bytes = reader.integer("request_bytes", kRequestBytes);
  profile.consistency =
      reader.one_of("consistency", {"linearizable", "linearizable-writes"}, profile.consistency);
  const Tables tables = with_request_tables(reader, shared);
  read_started(reader, system, profile);
  read_request(reader, tables, system, profile);
  finish_table(reader, "profiles.NAME");
  return profile;
}

/// `run` defaults to `native`, and `bench` to `uniform`, which needs a payload of any size.
void add_default_profiles(std::map<std::string, Profile>& profiles) {
  if (profiles.contains("uniform")) {
    profiles.emplace("native", profiles.at("uniform"));
  } else if (const auto native = profiles.find("native");
             native != profiles.end() && !native->second.request_bytes &&
             native->second.operation != OperationKind::kCompareAndSet) {
    profiles.emplace("uniform", native->second);
  }
}

}  // namespace

void read_profiles(TomlReader& top, SystemDescriptor& system) {
  const Tables shared = with_request_tables(top, {});
  auto profiles = top.table("profiles");
  if (profiles && !profiles->table_keys().empty()) {
    for (const std::string& name : profiles->table_keys()) {
      check_name(*profiles, name);
      auto reader = *profiles->table(name);
      system.profiles.emplace(name, read_profile(reader, shared, system));
    }
  } else if (!shared.empty()) {
    Profile& profile = system.profiles["native"];
    profile.operation = OperationKind::kSet;
    read_request(top, shared, system, profile);
  } else if (drivers::protocol_named(system.protocol).is_templated()) {
    top.fail(system.protocol,
             fmt::format("is missing; describe the requests in [{}]", system.protocol));
  } else {
    top.fail("profiles", "is missing; e.g. [profiles.uniform] operation = \"append\"");
  }
  if (profiles) {
    profiles->finish();
  }
  add_default_profiles(system.profiles);
}

void use_started_protocol(SystemDescriptor& system, const std::string& profile) {
  const auto found = system.profiles.find(profile);
  if (found == system.profiles.end() || found->second.started_protocol.empty()) {
    return;
  }
  Profile& chosen = found->second;
  system.protocol = chosen.started_protocol;
  system.server_flags.insert(system.server_flags.begin(), chosen.started_arguments.begin(),
                             chosen.started_arguments.end());
  // These describe the protocol that it replaces.
  system.in_flight_max.reset();
  chosen.request.clear();
}

}  // namespace raftperf::cluster
