// SPDX-License-Identifier: Apache-2.0
#include "config/state_tables.h"

#include <fmt/format.h>

#include "config/description_keys.h"
#include "config/log_pattern.h"
#include "config/search_tables.h"
#include "config/system_names.h"

namespace raftperf::cluster {
namespace {

constexpr std::size_t kSnapshotFileMax = 200;  // It is part of a command to a supervisor.

/// The name of a knob that counts entries; empty if the table lacks the key.
std::string read_counting_knob(TomlReader& table, std::string_view key, std::string_view example,
                               const SystemDescriptor& system) {
  std::string name = table.text(key, "");
  if (const auto knob = system.knobs.find(name);
      !name.empty() &&
      (knob == system.knobs.end() || knob->second.range.kind != ValueType::Kind::kCount)) {
    table.fail(key, fmt::format("must name a knob that counts entries, e.g. \"{}\"", example));
  }
  return name;
}

/// None if the table lacks the key.
std::optional<std::uint64_t> read_size(TomlReader& table, std::string_view key) {
  if (const std::string text = table.text(key, ""); !text.empty()) {
    const auto size = parse_size(text);
    if (size) {
      return static_cast<std::uint64_t>(*size);
    }
    table.fail(key, size.error());
  }
  return std::nullopt;
}

SystemDescriptor::PayloadLimit read_payload_limit(TomlReader& table,
                                                  const SystemDescriptor& system) {
  constexpr std::int64_t kNumberMax = 1 << 20;
  SystemDescriptor::PayloadLimit limit{
      .knob = table.text("knob", ""),
      .size = read_size(table, "size").value_or(0),
      .divisor = static_cast<std::uint64_t>(
          table.integer("divisor", {.min = 1, .max = kNumberMax}).value_or(1)),
      .overhead =
          static_cast<std::uint64_t>(table.integer("overhead", {.max = kNumberMax}).value_or(0))};
  const auto knob = system.knobs.find(limit.knob);
  if (table.has("knob") == table.has("size")) {
    table.fail("knob", "set either this or `size`");
  } else if (table.has("knob") &&
             (knob == system.knobs.end() || !parse_size(knob->second.default_value))) {
    table.fail("knob", "must name a knob whose value is a size");
  }
  finish_table(table, "payload_limits.NAME");
  return limit;
}

}  // namespace

void read_snapshots(TomlReader& top, const TomlReader::Mistakes& mistakes,
                    SystemDescriptor& system) {
  auto table = top.table("snapshots");
  if (!table) {
    return;
  }
  SystemDescriptor::Snapshots& snapshots = system.snapshots;
  snapshots.file = table->required_text("file", R"(a regular expression, e.g. '\.snap$')");
  if (snapshots.file.size() > kSnapshotFileMax || snapshots.file.find('\n') != std::string::npos) {
    table->fail("file", fmt::format("must be one line of at most {} bytes", kSnapshotFileMax));
  } else if (const auto compiled = LogPattern::compile(snapshots.file); !compiled) {
    table->fail("file", compiled.error());
  }
  snapshots.frequent = read_knob_values(*table, "frequent", mistakes, system);
  snapshots.interval = read_counting_knob(*table, "interval", "snapshot_threshold", system);
  snapshots.trailing = read_counting_knob(*table, "trailing", "snapshot_trailing", system);
  snapshots.state_max = read_size(*table, "state_max");
  finish_table(*table, "snapshots");
}

void read_groups(TomlReader& top, const TomlReader::Mistakes& mistakes, SystemDescriptor& system) {
  auto table = top.table("groups");
  if (!table) {
    return;
  }
  system.groups = {.is_supported = table->one_of("supported", {"true", "false"}, "true") == "true",
                   .reason = table->text("reason", ""),
                   .knobs = read_knob_values(*table, "set", mistakes, system),
                   .heap_each = read_size(*table, "heap_each").value_or(0)};
  finish_table(*table, "groups");
}

void read_payload_limits(TomlReader& top, SystemDescriptor& system) {
  auto all = top.table("payload_limits");
  if (!all) {
    return;
  }
  for (const std::string& name : all->table_keys()) {
    check_name(*all, name);
    auto table = *all->table(name);
    system.payload_limits.push_back(read_payload_limit(table, system));
  }
  all->finish();
}

}  // namespace raftperf::cluster
