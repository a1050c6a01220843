// SPDX-License-Identifier: Apache-2.0
#include "config/system_descriptor.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <limits>
#include <system_error>

#include "base/check.h"
#include "base/files.h"
#include "base/nearest.h"
#include "base/toml_reader.h"
#include "config/knob_value.h"
#include "drivers/status_probe.h"
#include "host/process.h"

namespace raftperf::cluster {
namespace {

namespace fs = std::filesystem;
using LeaderControl = SystemDescriptor::LeaderControl;

constexpr TomlReader::Range kPort{.min = 1, .max = 65000};
constexpr TomlReader::Range kRequestBytes{.min = 1, .max = 1 << 20};
constexpr TomlReader::Range kInFlight{.min = 0, .max = 10'000'000};

constexpr std::array kOperations{OperationKind::kCompareAndSet, OperationKind::kAppend,
                                 OperationKind::kSet, OperationKind::kEcho};

bool is_name(std::string_view text) {
  return !text.empty() && std::ranges::all_of(text, [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '-' || c == '_';
  });
}

void check_name(TomlReader& reader, std::string_view key) {
  if (!is_name(key)) {
    reader.fail(key, "is not a name; small letters, digits, - and _ are allowed");
  }
}

void read_head(TomlReader& top, SystemDescriptor& system) {
  system.name = top.required_text("name", "the name of the system's folder");
  system.title = top.required_text("title", "one line for a person");
  system.upstream = top.required_text("upstream", "the address of the project");
  system.version = top.required_text("version", "the version of the library under test");
  system.licence = top.required_text("licence", "an SPDX expression, e.g. \"Apache-2.0\"");
  system.protocol = top.required_text("protocol", "a client protocol, e.g. \"wire\"");
  system.is_floor = top.one_of("kind", {"consensus", "floor"}, "consensus") == "floor";
  system.build = top.text("build", "");
  system.how_to_get = top.text("how_to_get", "");
  system.packages = top.texts("packages");
  system.files = top.texts("files");
  for (const std::string& file : system.files) {
    if (!file.starts_with("{build}/") && !file.starts_with("{system}/")) {
      top.fail("files", fmt::format("'{}' must begin with {{build}}/ or {{system}}/", file));
    }
  }
  system.executable = top.required_text("executable", "a path, e.g. \"{build}/raftperf-libraft\"");
  system.in_flight_max = top.integer("in_flight_max", kInFlight);
  if (system.in_flight_max == 0) {
    system.in_flight_max.reset();
  }
  if (!system.name.empty() && system.name != system.folder.filename()) {
    top.fail("name", fmt::format("'{}' is not the name of the folder; '{}' is", system.name,
                                 system.folder.filename().string()));
  }
}

void read_ports(TomlReader& top, SystemDescriptor& system) {
  auto ports = top.table("ports");
  if (!ports || !ports->has("client")) {
    top.fail("ports", "is missing or has no 'client'; e.g. [ports] client = 8300");
    return;
  }
  for (const auto& [name, value] : ports->all_scalars()) {
    check_name(*ports, name);
    system.ports[name] = static_cast<std::uint16_t>(ports->required_integer(name, kPort));
  }
}

void check_placeholders(TomlReader& reader, std::string_view key, const std::string& text,
                        const SystemDescriptor& system) {
  Placeholders known{{"executable", ""}, {"build", ""},    {"system", ""},   {"node", ""},
                     {"host", ""},       {"data_dir", ""}, {"run_token", ""}};
  for (const auto& [port, base] : system.ports) {
    for (const char* kind : {"nodes.", "address.", "port."}) {
      known[kind + port];
    }
  }
  if (const auto expanded = expand_placeholders(text, known); !expanded) {
    reader.fail(key, expanded.error());
  }
}

void read_start(TomlReader& top, SystemDescriptor& system) {
  auto start = top.table("start");
  if (!start) {
    top.fail("start",
             "is missing; e.g. [start] command = [\"{executable}\", \"--id\", \"{node}\"]");
    return;
  }
  system.command = start->texts("command");
  if (system.command.empty()) {
    start->fail("command",
                "is missing or empty; a list of strings that starts with \"{executable}\"");
  }
  for (const std::string& argument : system.command) {
    check_placeholders(*start, "command", argument, system);
  }
  if (auto environment = start->table("env")) {
    system.environment = environment->all_scalars();
    for (const auto& [name, value] : system.environment) {
      check_placeholders(*environment, name, value, system);
    }
  }
  start->finish();
}

void read_durability(TomlReader& top, SystemDescriptor& system) {
  auto durability = top.table("durability");
  if (!durability) {
    top.fail("durability",
             "is missing; e.g. [durability] default = \"memory\" and [durability.memory] "
             "data_dir = \"tmpfs\"");
    return;
  }
  std::vector<std::string> classes = durability->table_keys();
  for (const std::string& name : classes) {
    check_name(*durability, name);
    auto reader = *durability->table(name);
    SystemDescriptor::Durability entry;
    entry.medium = reader.one_of("data_dir", {"tmpfs", "disk"}) == "tmpfs" ? DataMedium::kTmpfs
                                                                           : DataMedium::kDisk;
    entry.arguments = reader.texts("args");
    for (const std::string& argument : entry.arguments) {
      check_placeholders(reader, "args", argument, system);
    }
    reader.finish();
    system.durability.emplace(name, std::move(entry));
  }
  if (classes.empty()) {
    top.fail("durability", "has no class; e.g. [durability.memory] data_dir = \"tmpfs\"");
    return;
  }
  system.default_durability = durability->one_of("default", classes);
  durability->finish();
}

/// By the unit, or by the type that the default has in the file.
ValueType::Kind kind_of(const std::string& unit, const toml::node* node) {
  if (unit.find('|') != std::string::npos) {
    return ValueType::Kind::kWord;
  }
  if (unit == "duration" || unit == "size") {
    return unit == "size" ? ValueType::Kind::kSize : ValueType::Kind::kTime;
  }
  if (node == nullptr || node->is_string()) {
    return ValueType::Kind::kText;
  }
  return node->is_integer() ? ValueType::Kind::kCount : ValueType::Kind::kReal;
}

/// `min` or `max` of a knob, written as its values are.
void read_limit(TomlReader& reader, std::string_view key, ValueType::Kind kind,
                std::int64_t& limit) {
  if (!reader.has(key)) {
    return;
  }
  const auto number = number_of(kind, reader.scalar(key));
  if (number) {
    limit = *number;
  } else {
    reader.fail(key, "is not of the default's kind; " + number.error());
  }
}

/// What clients need where a cluster that runs already wants TLS or a password.
void add_access_knobs(SystemDescriptor& system) {
  const auto add = [&](const char* name, const char* unit, const char* description) {
    SystemDescriptor::Knob& knob = system.knobs[name];
    knob.unit = unit;
    knob.range.kind = ValueType::Kind::kText;
    knob.description = description;
    knob.is_access = true;
  };
  if (system.protocol == "http" || system.protocol == "grpc") {
    add("tls_ca", "file", "certificate that signs the servers', or system: those trusted here");
    add("tls_cert", "file", "the client's certificate, where the servers want one");
    add("tls_key", "file", "its key");
    add("tls_server_name", "name", "name in the servers' certificates, if not their address");
  }
  if (system.protocol == "http") {
    add("headers_file", "file", "file of further request headers, one per line");
  }
  if (system.protocol == "grpc") {
    add("user", "name", "who logs in");
    add("password_file", "file", "a file that holds the user's password");
  }
}

void read_knobs(TomlReader& top, const toml::table& file, SystemDescriptor& system) {
  add_access_knobs(system);
  auto knobs = top.table("knobs");
  if (!knobs) {
    return;
  }
  for (const std::string& name : knobs->table_keys()) {
    check_name(*knobs, name);
    auto reader = *knobs->table(name);
    SystemDescriptor::Knob knob;
    knob.flag = reader.text("flag", "");  // "": the client driver's, which no server is told
    if (!reader.has("flag")) {
      reader.fail("flag", "is missing; the server's option, e.g. \"--heartbeat-ms\"");
    }
    knob.default_value = reader.scalar("default");
    const toml::node* node = file["knobs"][name]["default"].node();
    knob.unit = reader.text("unit", node != nullptr && node->is_boolean() ? "true|false" : "");
    knob.range.kind = kind_of(knob.unit, node);
    knob.default_value = knob_value(knob, knob.default_value);
    if (knob.range.kind == ValueType::Kind::kCount && knob.default_value.starts_with('-')) {
      knob.range.min = std::numeric_limits<std::int32_t>::min();  // Signed, unless `min` limits it.
    }
    read_limit(reader, "min", knob.range.kind, knob.range.min);
    read_limit(reader, "max", knob.range.kind, knob.range.max);
    knob.less_than = reader.text("less_than", "");
    knob.description = reader.text("description", "");
    if (const auto checked = check_value(knob.type(), knob.default_value); !checked) {
      reader.fail("default", checked.error());
    }
    reader.finish();
    system.knobs.emplace(name, std::move(knob));
  }
  for (const auto& [name, knob] : system.knobs) {
    const auto other = system.knobs.find(knob.less_than.substr(0, knob.less_than.find("/2")));
    if (!knob.less_than.empty() &&
        (other == system.knobs.end() || other->second.range.kind != knob.range.kind)) {
      knobs->fail(name,
                  fmt::format("less_than = '{}' is no other knob of its kind, nor half of one",
                              knob.less_than));
    }
  }
  knobs->finish();
}

/// The table named after the protocol: of all profiles, or of one, which wins.
void read_request(TomlReader& reader, std::map<std::string, std::string>& request) {
  for (const char* protocol : {"http", "grpc"}) {
    if (auto table = reader.table(protocol)) {
      for (auto& [key, value] : table->all_scalars()) {
        request[key] = std::move(value);
      }
    }
  }
}

void read_profiles(TomlReader& top, SystemDescriptor& system) {
  std::map<std::string, std::string> shared;
  read_request(top, shared);
  auto profiles = top.table("profiles");
  if (!profiles || profiles->table_keys().empty()) {
    top.fail("profiles",
             "is missing; e.g. [profiles.uniform] operation = \"append\", request_bytes = 64");
    return;
  }
  std::vector<std::string> words;
  for (const OperationKind operation : kOperations) {
    words.emplace_back(to_string(operation));
  }
  for (const std::string& name : profiles->table_keys()) {
    check_name(*profiles, name);
    auto reader = *profiles->table(name);
    SystemDescriptor::Profile profile;
    const std::string word = reader.one_of("operation", words);
    profile.operation = *std::ranges::find_if(
        kOperations, [&](OperationKind kind) { return to_string(kind) == word; });
    profile.request_bytes = reader.integer("request_bytes", kRequestBytes);
    profile.request = shared;
    read_request(reader, profile.request);
    reader.finish();
    const bool is_described = system.protocol == "http" || system.protocol == "grpc";
    const bool has_keys = profile.operation == OperationKind::kCompareAndSet ||
                          profile.operation == OperationKind::kSet;
    profile.has_reads = has_keys && (!is_described || profile.request.contains("read_path") ||
                                     profile.request.contains("read_method"));
    system.profiles.emplace(name, std::move(profile));
  }
  profiles->finish();
}

Result<std::vector<fs::path>> system_files(const fs::path& root) {
  const fs::path folder = root / "systems";
  std::error_code code;
  const fs::directory_iterator readable(folder, code);
  if (code) {
    return system_error(folder, code.value());
  }
  std::vector<fs::path> files;
  for (const fs::path& entry : entries_of(folder)) {
    if (fs::exists(entry / "system.toml", code)) {
      files.push_back(entry / "system.toml");
    }
  }
  return files;
}

std::string name_of(const fs::path& file) { return file.parent_path().filename(); }

fs::path resolve(const SystemDescriptor& system, const fs::path& build) {
  const auto expanded = expand_placeholders(
      system.executable,
      {{"build", fs::absolute(build).string()}, {"system", system.folder.string()}});
  const fs::path written = expanded ? *expanded : system.executable;
  if (written.is_absolute()) {
    return written;
  }
  if (written.has_parent_path()) {
    return system.folder / written;
  }
  const fs::path built = fs::absolute(build) / written;
  const auto found = is_program(built) ? Error{} : find_program(written);
  return found ? fs::absolute(*found) : built;
}

}  // namespace

Result<SystemDescriptor> load_system(const fs::path& file) {
  TRY_ASSIGN(const toml::table table, read_toml(file, file.string()));
  SystemDescriptor system;
  system.folder = fs::absolute(file).parent_path();
  TomlReader::Mistakes mistakes;
  TomlReader top(table, file.string(), "", mistakes);
  read_head(top, system);
  read_ports(top, system);
  read_start(top, system);
  read_durability(top, system);
  read_knobs(top, table, system);
  read_profiles(top, system);
  if (auto leader = top.table("leader")) {
    const std::string find = leader->one_of("find", {"protocol", "etcd", "none"}, "protocol");
    system.leader_find = find == "none"   ? LeaderControl::kNone
                         : find == "etcd" ? LeaderControl::kEtcd
                                          : LeaderControl::kProtocol;
    const std::string move = leader->one_of("move", {"protocol", "none"}, "protocol");
    system.leader_move = move == "none" ? LeaderControl::kNone : LeaderControl::kProtocol;
    leader->finish();
  }
  top.finish();
  if (const auto& mistake = mistakes.worst()) {
    return *mistake;
  }
  return system;
}

std::string SystemDescriptor::status_protocol() const {
  switch (leader_find) {
    case LeaderControl::kNone:
      return std::string(kUntoldState);
    case LeaderControl::kEtcd:
      return std::string(kEtcdState);
    case LeaderControl::kProtocol:
      break;
  }
  return protocol;
}

ValueType SystemDescriptor::Knob::type() const {
  ValueType type = range;
  type.words = unit;
  type.example = default_value;
  // A text may be empty where its default is.
  type.min = type.kind == ValueType::Kind::kText ? !default_value.empty() : type.min;
  return type;
}

int SystemDescriptor::status_port_offset() const {
  const auto status = ports.find("status");
  return status == ports.end() || leader_find == LeaderControl::kNone
             ? 0
             : status->second - ports.at("client");
}

std::vector<net::Endpoint> status_endpoints(std::vector<net::Endpoint> clients, int offset) {
  for (net::Endpoint& endpoint : clients) {
    const int port = endpoint.port + offset;
    CHECK(port > 0 && port <= std::numeric_limits<std::uint16_t>::max());
    endpoint.port = static_cast<std::uint16_t>(port);
  }
  return clients;
}

Result<SystemCatalogue> SystemCatalogue::scan(const fs::path& root) {
  TRY_ASSIGN(const auto files, system_files(root));
  SystemCatalogue catalogue;
  for (const fs::path& file : files) {
    catalogue.names.push_back(name_of(file));
    auto system = load_system(file);
    if (system) {
      catalogue.systems.push_back(*std::move(system));
    } else {
      catalogue.broken.push_back(Error{system.error()});
    }
  }
  return catalogue;
}

Result<SystemDescriptor> find_system(const fs::path& root, std::string_view name) {
  TRY_ASSIGN(const auto files, system_files(root));
  std::vector<std::string> names;
  for (const fs::path& file : files) {
    names.push_back(name_of(file));
    if (names.back() == name) {
      return load_system(file);
    }
  }
  return Error{fmt::format("system '{}' is not known; allowed: {}{}", name, fmt::join(names, ", "),
                           did_you_mean(name, names))};
}

Availability find_executable(const SystemDescriptor& system, const fs::path& build) {
  Availability found{.built = false, .executable = resolve(system, build), .remedy = {}};
  std::vector<fs::path> needed{found.executable};
  for (const std::string& file : system.files) {
    const fs::path base = file.starts_with("{system}/") ? system.folder : fs::absolute(build);
    needed.push_back(base / file.substr(file.find('/') + 1));
  }
  const auto missing = std::ranges::find_if(needed, [&](const fs::path& path) {
    std::error_code ignored;
    return path == found.executable ? !is_program(path) : !fs::exists(path, ignored);
  });
  found.built = missing == needed.end();
  if (found.built) {
    return found;
  }
  const bool is_in_path = system.build.empty();  // nobody builds it here
  found.remedy =
      fmt::format("{} is not there",
                  is_in_path && missing == needed.begin() ? system.executable : missing->string());
  // An installed tool has the systems beside itself, and nothing that could be built.
  if (!is_in_path && system.folder == fs::absolute(build) / "systems" / system.name) {
    found.remedy += fmt::format(
        "; to have it, install a package from the source: make package SYSTEMS={}", system.name);
    return found;
  }
  if (!system.how_to_get.empty()) {
    found.remedy += fmt::format("; needs: {}", system.how_to_get);
  }
  if (!system.build.empty()) {
    found.remedy += fmt::format("; build it with: {}", system.build);
  }
  return found;
}

}  // namespace raftperf::cluster
