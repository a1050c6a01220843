// SPDX-License-Identifier: Apache-2.0
#include "config/search_tables.h"

#include "config/description_keys.h"
#include "config/log_pattern.h"

namespace raftperf::cluster {
namespace {

constexpr TomlReader::Range kClusterSizes{1, 9};

void read_elections(TomlReader& top, const TomlReader::Mistakes& mistakes,
                    SystemDescriptor& system) {
  auto table = top.table("elections");
  if (!table) {
    return;
  }
  system.elections.fast = read_knob_values(*table, "fast", mistakes, system);
  const auto timeout = parse_duration(table->text("timeout", "1s"));
  if (timeout && *timeout >= std::chrono::milliseconds{10} && *timeout <= std::chrono::minutes{1}) {
    system.elections.timeout = *timeout;
  } else {
    table->fail("timeout", "must be a duration from 10ms to 1m, e.g. \"100ms\"");
  }
  finish_table(*table, "elections");
}

void read_variations(TomlReader& top, const TomlReader::Mistakes& mistakes,
                     SystemDescriptor& system) {
  auto all = top.table("vary");
  if (!all) {
    return;
  }
  for (const std::string& name : all->table_keys()) {
    TomlReader table = *all->table(name);
    SystemDescriptor::Variation& variation = system.variations[name];
    variation.knobs = read_knob_values(table, "set", mistakes, system);
    variation.nodes = static_cast<int>(table.integer("nodes", kClusterSizes).value_or(0));
    variation.unsafe_with = table.texts("unsafe_with");
    variation.is_in_every_round = table.one_of("every_round", {"true", "false"}, "false") == "true";
    if (!table.has("set") && !table.has("nodes")) {
      all->fail(name, "varies nothing; give it `set` or `nodes`");
    }
    finish_table(table, "vary.NAME");
  }
  all->finish();
}

void read_defects(TomlReader& top, const TomlReader::Mistakes& mistakes, SystemDescriptor& system) {
  auto all = top.table("defects");
  if (!all) {
    return;
  }
  for (const std::string& name : all->table_keys()) {
    TomlReader table = *all->table(name);
    SystemDescriptor::Defect& defect = system.defects[name];
    defect.title = table.text("title", name);
    defect.findings = table.texts("findings");
    defect.log = table.text("log", "");
    defect.nodes = static_cast<int>(table.integer("nodes", kClusterSizes).value_or(0));
    defect.faults = table.texts("faults");
    defect.knobs = read_knob_values(table, "set", mistakes, system);
    if (defect.findings.empty() && !table.has("log")) {
      all->fail(name, "would match every failure; give it `findings` or `log`");
    } else if (const auto pattern = LogPattern::compile(defect.log); table.has("log") && !pattern) {
      table.fail("log", pattern.error());
    }
    finish_table(table, "defects.NAME");
  }
  all->finish();
}

}  // namespace

std::map<std::string, std::string> read_knob_values(TomlReader& parent, const char* key,
                                                    const TomlReader::Mistakes& mistakes,
                                                    const SystemDescriptor& system) {
  auto table = parent.table(key);
  auto values = table ? table->all_scalars() : std::map<std::string, std::string>();
  if (table && mistakes.report()) {  // Values cannot be held against knobs that have mistakes.
    if (const auto knobs = resolve_knobs(system, values);
        !knobs && resolve_knobs(system, {})) {  // A mistake in the defaults is not of this table.
      parent.fail(key, knobs.error());
    }
  }
  return values;
}

void read_search_tables(TomlReader& top, const TomlReader::Mistakes& mistakes,
                        SystemDescriptor& system) {
  read_elections(top, mistakes, system);
  read_variations(top, mistakes, system);
  read_defects(top, mistakes, system);
}

}  // namespace raftperf::cluster
