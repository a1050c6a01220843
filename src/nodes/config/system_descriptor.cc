// SPDX-License-Identifier: Apache-2.0
#include "config/system_descriptor.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <limits>
#include <sstream>
#include <tuple>

#include "base/check.h"
#include "base/files.h"
#include "base/nearest.h"
#include "base/text_encoding.h"
#include "base/text_input.h"
#include "config/description_keys.h"
#include "config/extension.h"
#include "config/knob_value.h"
#include "config/log_pattern.h"
#include "config/placeholders.h"
#include "config/search_tables.h"
#include "config/server_choice.h"
#include "config/state_tables.h"
#include "config/system_names.h"
#include "config/system_profiles.h"
#include "config/toml_reader.h"
#include "drivers/protocol.h"

namespace raftperf::cluster {
namespace {

namespace fs = std::filesystem;
using LeaderControl = SystemDescriptor::LeaderControl;

constexpr TomlReader::Range kPort{.min = 1, .max = 65000};
constexpr TomlReader::Range kInFlight{.min = 0, .max = 10'000'000};

/// That of the directory for a system.toml, else that of the file.
std::string default_name(const fs::path& file, const fs::path& folder) {
  if (file.filename() == "system.toml") {
    return folder.filename();
  }
  std::string name = file.stem();
  for (char& c : name) {
    c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
    c = is_name({&c, 1}) ? c : '-';
  }
  return name;
}

void read_name(TomlReader& top, const fs::path& file, SystemDescriptor& system) {
  const std::string implied = default_name(file, system.folder);
  system.name = top.text("name", implied);
  if (system.name == implied) {
    return;
  }
  if (file.filename() == "system.toml" && system.folder.parent_path().filename() == "systems") {
    top.fail("name",
             fmt::format("'{}' is not the name of the directory; use '{}'", system.name, implied));
  } else if (!is_name(system.name)) {
    top.fail("name", "is not a valid name; use lowercase letters, digits, - and _");
  }
}

void read_head(TomlReader& top, SystemDescriptor& system) {
  system.title = top.text("title", system.name);
  system.upstream = top.text("upstream", "");
  system.version = top.text("version", "");
  system.licence = top.text("licence", "");
  system.nodes = top.text("nodes", "");
  system.protocol = top.required_text("protocol", "a client protocol, e.g. \"wire\"");
  // Any other unknown name may be that of a plug-in.
  const auto& meant = drivers::protocol_named(ascii_lower(strip_blanks(system.protocol))).name;
  if (!meant.empty() && meant != system.protocol) {
    top.fail("protocol",
             fmt::format("{} is not known; did you mean '{}'?", in_quotes(system.protocol), meant));
    system.protocol = meant;
  }
  const std::string kind = top.one_of("kind", {"consensus", "library", "floor"}, "consensus");
  system.is_floor = kind == "floor";
  system.is_library = kind == "library";
  system.build = top.text("build", "");
  system.how_to_get = top.text("how_to_get", "");
  system.packages = top.texts("packages");
  system.files = top.texts("files");
  for (const std::string& file : system.files) {
    if (!file.starts_with('/') &&
        !folder_placeholders(system, {}).contains(leading_placeholder(file))) {
      top.fail("files", fmt::format("'{}' must begin with {{build}}/, {{system}}/ or /", file));
    }
  }
  system.executable =
      !top.has("start")
          ? top.text("executable", "")
          : top.required_text("executable", "a path, e.g. \"{build}/raftperf-libraft\"");
  system.in_flight_max = top.integer("in_flight_max", kInFlight);
  if (system.in_flight_max == 0) {
    system.in_flight_max.reset();
  }
}

std::string read_version(TomlReader& reader, std::string_view key) {
  std::string version = reader.text(key, "");
  if (version.find_first_not_of("0123456789.") != std::string::npos) {
    reader.fail(key, "is not a version; use numbers and dots, e.g. \"3.4\"");
  }
  return version;
}

void read_requirements(TomlReader& top, SystemDescriptor& system) {
  auto all = top.table("requires");
  if (!all) {
    return;
  }
  for (const std::string& name : all->table_keys()) {
    check_name(*all, name);
    auto reader = *all->table(name);
    system.requirements.push_back(
        {.name = name,
         .command = reader.required_text("command", "a shell command, e.g. \"java -version\""),
         .minimum = read_version(reader, "minimum"),
         .recommended = read_version(reader, "recommended"),
         .on_clients = reader.one_of("on", {"nodes", "all"}, "nodes") == "all"});
    finish_table(reader, "requires.NAME");
  }
  all->finish();
}

void read_ports(TomlReader& top, SystemDescriptor& system) {
  auto ports = top.table("ports");
  if (!ports && !top.has("start")) {
    return;
  }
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
  if (const auto expanded = expand_placeholders(text, start_placeholders(system)); !expanded) {
    reader.fail(key, expanded.error());
  }
}

void read_start(TomlReader& top, SystemDescriptor& system) {
  system.server_flags = top.texts("server_flags");
  for (const std::string& argument : system.server_flags) {
    check_placeholders(top, "server_flags", argument, system);
  }
  auto start = top.table("start");
  if (!start) {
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
  finish_table(*start, "start");
}

void read_durability(TomlReader& top, SystemDescriptor& system) {
  auto durability = top.table("durability");
  if (!durability && !top.has("start")) {
    // For --durability.
    system.durability = {{"fsync", {}}, {"memory", {}}, {"no-log", {}}, {"page-cache", {}}};
    system.default_durability = "fsync";
    return;
  }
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
    entry.forgets_log = reader.one_of("forgets_log", {"true", "false"}, "false") == "true";
    entry.arguments = reader.texts("args");
    for (const std::string& argument : entry.arguments) {
      check_placeholders(reader, "args", argument, system);
    }
    finish_table(reader, "durability.CLASS");
    system.durability.emplace(name, std::move(entry));
  }
  if (classes.empty()) {
    top.fail("durability", "has no class; e.g. [durability.memory] data_dir = \"tmpfs\"");
    return;
  }
  system.default_durability = durability->one_of("default", classes);
  durability->finish();
}

/// By the unit, or by the type that the default has in the file. A unit that is the default itself
/// is the only choice.
ValueType::Kind kind_of(const SystemDescriptor::Knob& knob, const toml::node* node) {
  const std::string& unit = knob.unit;
  if (unit.find('|') != std::string::npos || (!unit.empty() && unit == knob.default_value)) {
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
    reader.fail(key, "must have the type of the default; " + number.error());
  }
}

void read_effects(TomlReader& reader, SystemDescriptor::Knob& knob) {
  knob.decides = reader.text("decides", "");
  if (const std::string text = reader.text("adds_at_most", ""); !text.empty()) {
    if (const auto time = parse_duration(text)) {
      knob.adds_at_most = *time;
    } else {
      reader.fail("adds_at_most", time.error());
    }
  }
  knob.is_window = reader.one_of("window", {"true", "false"}, "false") == "true";
  if (knob.is_window && knob.unit != "size") {
    reader.fail("window", "only a size can be a window; add unit = \"size\"");
  }
}

/// A value that replaces a knob's default in some places; "" if there is none.
std::string read_other_default(TomlReader& reader, std::string_view key,
                               const SystemDescriptor::Knob& knob) {
  if (!reader.has(key)) {
    return "";
  }
  std::string value = knob_value(knob, reader.scalar(key));
  if (const auto checked = check_knob_value(knob, value); !checked) {
    reader.fail(key, checked.error());
  }
  return value;
}

/// What clients need where a cluster that runs already wants TLS or a password.
void add_access_knobs(SystemDescriptor& system) {
  for (const drivers::AccessSetting& setting : drivers::protocol_named(system.protocol).access) {
    SystemDescriptor::Knob& knob = system.knobs[setting.name];
    knob.unit = setting.unit;
    knob.range.kind = ValueType::Kind::kText;
    knob.description = setting.description;
    knob.is_access = true;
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
    knob.range.kind = kind_of(knob, node);
    knob.default_value = knob_value(knob, knob.default_value);
    if (knob.range.kind == ValueType::Kind::kCount && knob.default_value.starts_with('-')) {
      knob.range.min = std::numeric_limits<std::int32_t>::min();  // Signed, unless `min` limits it.
    }
    read_limit(reader, "min", knob.range.kind, knob.range.min);
    read_limit(reader, "max", knob.range.kind, knob.range.max);
    knob.less_than = reader.text("less_than", "");
    knob.description = reader.text("description", "");
    if (const auto checked = check_knob_value(knob, knob.default_value); !checked) {
      reader.fail("default", checked.error());
    }
    knob.for_driver = reader.one_of("driver", {"true", "false"}, "false") == "true";
    knob.fleet_default = read_other_default(reader, "fleet_default", knob);
    knob.tmpfs_default = read_other_default(reader, "tmpfs_default", knob);
    read_effects(reader, knob);
    finish_table(reader, "knobs.NAME");
    system.knobs.emplace(name, std::move(knob));
  }
  for (const auto& [name, knob] : system.knobs) {
    const auto other = system.knobs.find(knob.less_than.substr(0, knob.less_than.find("/2")));
    if (!knob.less_than.empty() &&
        (other == system.knobs.end() || other->second.range.kind != knob.range.kind)) {
      knobs->fail(
          name,
          fmt::format("less_than = '{}' must name another knob of the same type, or half of one",
                      knob.less_than));
    }
  }
  knobs->finish();
}

void read_leader(TomlReader& top, SystemDescriptor& system) {
  auto leader = top.table("leader");
  if (!leader) {
    // A third-party service does not have raftperf's status document.
    if (!top.has("start") && drivers::protocol_named(system.protocol).is_templated()) {
      system.leader_find = system.leader_move = LeaderControl::kNone;
    }
    return;
  }
  std::vector<std::string> ways = drivers::status_protocols();
  ways.insert(ways.begin(), {"protocol", "none"});
  const std::string find = leader->one_of("find", ways, "protocol");
  system.leader_find = find == "none" ? LeaderControl::kNone : LeaderControl::kProtocol;
  StatusSource& source = system.leader_probe;
  source.protocol = find == "protocol" || find == "none" ? "" : find;
  const drivers::Protocol& probe =
      drivers::protocol_named(source.protocol.empty() ? system.protocol : source.protocol);
  if (probe.name.empty() && leader->has("status_path")) {
    top.fail("protocol", fmt::format(R"('{}' has no status page; use "http")", system.protocol));
  }
  for (const std::string_view key : probe.leader_keys) {
    if (std::string value = leader->text(key, ""); !value.empty()) {
      source.settings.emplace(key, std::move(value));
    }
  }
  for (const std::string_view key : probe.leader_keys) {
    if (const auto valid = probe.check_leader_key(source, key);
        !valid && !source.settings.empty()) {
      leader->fail(key, valid.error());
    }
  }
  const std::string move =
      leader->one_of("move", {"protocol", "none"}, source.settings.empty() ? "protocol" : "none");
  system.leader_move = move == "none" ? LeaderControl::kNone : LeaderControl::kProtocol;
  finish_table(*leader, "leader");
}

void read_join(TomlReader& top, SystemDescriptor& system) {
  auto table = top.table("join");
  if (!table) {
    return;
  }
  system.join = {.port = table->required_text("port", "a name of [ports], e.g. \"raft\""),
                 .arguments = table->texts("args"),
                 .spare_arguments = table->texts("spare_args"),
                 .has_learners = table->one_of("learners", {"true", "false"}, "true") == "true",
                 .has_joint_changes = table->one_of("joint", {"true", "false"}, "false") == "true"};
  if (!system.ports.contains(system.join.port)) {
    table->fail("port", "must be a name of [ports]");
  }
  const auto check = [&](const char* key, const std::vector<std::string>& arguments,
                         Placeholders known) {
    known.merge(start_placeholders(system));
    for (const std::string& argument : arguments) {
      if (const auto expanded = expand_placeholders(argument, known); !expanded) {
        table->fail(key, expanded.error());
      }
    }
  };
  check("args", system.join.arguments, {{"member", ""}, {"members", ""}});
  check("spare_args", system.join.spare_arguments, {{"founders", ""}});
  finish_table(*table, "join");
}

void read_limitations(TomlReader& top, SystemDescriptor& system) {
  auto all = top.table("limitations");
  if (!all) {
    return;
  }
  for (const std::string& name : all->table_keys()) {
    check_name(*all, name);
    auto reader = *all->table(name);
    SystemDescriptor::Limitation& limitation = system.limitations[name];
    limitation.reason = reader.required_text("reason", "one line on what the system cannot do");
    limitation.upstream = reader.required_text("upstream", "a URL of its code or documentation");
    limitation.outcome = reader.one_of("outcome", {"undecided", "fails", "passes"}, "passes");
    finish_table(reader, "limitations.NAME");
  }
  all->finish();
}

/// `table` has the inherited keys too.
Result<void> read_description(const toml::table& table, const fs::path& file,
                              SystemDescriptor& system) {
  system.folder = fs::absolute(file).lexically_normal().parent_path();
  TomlReader::Mistakes mistakes;
  TomlReader top(table, file.string(), "", mistakes);
  read_name(top, file, system);
  const bool is_shipped =
      file.filename() == "system.toml" && system.folder.parent_path().filename() == "systems";
  system.argument = is_shipped ? system.name : file.string();
  read_head(top, system);
  read_requirements(top, system);
  read_ports(top, system);
  read_start(top, system);
  read_durability(top, system);
  read_knobs(top, table, system);
  read_profiles(top, system);
  read_leader(top, system);
  system.metrics = read_metrics(top, system.ports);
  system.log_patterns = read_patterns(top, "log_patterns");
  system.components = read_patterns(top, "components");
  read_snapshots(top, mistakes, system);
  read_groups(top, mistakes, system);
  read_payload_limits(top, system);
  read_search_tables(top, mistakes, system);
  system.distant = read_knob_values(top, "distant", mistakes, system);
  read_join(top, system);
  read_limitations(top, system);
  top.text("extends", "");
  finish_table(top, "");
  return mistakes.report();
}

/// The key of earlier releases gets its upgrade step instead of the list of known keys.
Result<void> refuse_optional(const toml::table& table, const fs::path& file) {
  for (const auto& [section, key, step] :
       {std::tuple("knobs", "optional", "delete it, and delete the knob if your server lacks it"),
        std::tuple("profiles", "started.optional",
                   "delete it, and delete the table if your server lacks that protocol")}) {
    const toml::table* entries = table[section].as_table();
    if (entries == nullptr) {
      continue;
    }
    for (const auto& [name, entry] : *entries) {
      if (const toml::node* node = entry.at_path(key).node()) {
        return toml_mistake(file.string(), *node, fmt::format("{}.{}.{}", section, name.str(), key),
                            fmt::format("is no longer supported; {}", step));
      }
    }
  }
  return {};
}

/// Loads `chain.back()`, which the files before it extend, and leaves all its keys in `table`.
Result<SystemDescriptor> load_chain(std::vector<fs::path> chain, const fs::path& root,
                                    toml::table& table) {
  const fs::path file = chain.back();
  TRY_ASSIGN(table, read_toml(file, file.string()));
  TRY(refuse_optional(table, file));
  SystemDescriptor system;
  bool is_own_build = false;
  if (const toml::node* extends = table.get("extends")) {
    const auto base_file = find_base(*extends, chain, root);
    if (!base_file) {
      return toml_mistake(file.string(), *extends, "extends", base_file.error());
    }
    chain.push_back(*base_file);
    toml::table base_table;
    TRY_ASSIGN(const SystemDescriptor base, load_chain(std::move(chain), root, base_table));
    const std::string placeholder = "system." + base.name;
    system.base_folders = base.base_folders;
    if (!system.base_folders.emplace(placeholder, base.folder).second) {
      return toml_mistake(
          file.string(), *extends, "extends",
          fmt::format("two of the extended descriptions are named {}; set `name` in {}", base.name,
                      base_file->string()));
    }
    const auto executable = table["executable"].value<std::string>();
    is_own_build = executable ? executable->find('/') != std::string::npos : base.has_own_build;
    inherit(table, std::move(base_table), placeholder);
  }
  TRY(read_description(table, file, system));
  system.checksum = checksum_of((std::ostringstream() << table).str());
  if (is_own_build) {
    use_own_build(system, system.executable);
  }
  return system;
}

}  // namespace

Result<SystemDescriptor> load_system(const fs::path& file, const fs::path& root) {
  toml::table table;
  return load_chain({file}, root, table);
}

StatusSource SystemDescriptor::status_protocol() const {
  if (leader_find == LeaderControl::kNone) {
    return kUnreportedState;
  }
  StatusSource source = leader_probe;
  if (source.protocol.empty()) {
    source.protocol = protocol;
  }
  return source;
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

bool runs_on_jvm(const SystemDescriptor& system) {
  const auto names_java = [](const std::string& text) {
    return text == "java" || text.ends_with("/java") || text.find("-jre") != std::string::npos ||
           text.find("-jdk") != std::string::npos;
  };
  return names_java(system.executable) || std::ranges::any_of(system.packages, names_java) ||
         std::ranges::any_of(system.requirements, names_java, &SystemDescriptor::Requirement::name);
}

}  // namespace raftperf::cluster
