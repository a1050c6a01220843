// SPDX-License-Identifier: Apache-2.0
#include "config/extension.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "base/files.h"
#include "base/nearest.h"
#include "config/system_descriptor.h"
#include "drivers/protocol.h"

namespace raftperf::cluster {
namespace {

namespace fs = std::filesystem;

Result<fs::path> shipped_base(const std::string& name, const fs::path& root) {
  std::vector<std::string> names;
  for (const fs::path& folder : entries_of(root / "systems")) {
    if (std::error_code ignored; fs::exists(folder / "system.toml", ignored)) {
      if (folder.filename() == name) {
        return folder / "system.toml";
      }
      names.push_back(folder.filename());
    }
  }
  return Error::not_found("'{}' is not known", name)
      .advise("allowed: a path such as ./base.toml, or {}{}", fmt::join(names, ", "),
              did_you_mean(name, names));
}

Result<fs::path> base_at(const fs::path& path) {
  std::error_code ignored;
  fs::path file =
      (fs::is_directory(path, ignored) ? path / "system.toml" : path).lexically_normal();
  if (!fs::exists(file, ignored)) {
    return Error::not_found("{} does not exist", file.string())
        .advise("the path starts at this file's directory");
  }
  return file;
}

void rename_system_placeholder(toml::node& node, const std::string& placeholder) {
  constexpr std::string_view kOwn = "{system}";
  if (auto* value = node.as_string()) {
    std::string& text = value->get();
    for (std::size_t at = text.find('{'); at != std::string::npos; at = text.find('{', at + 2)) {
      if (text.compare(at, kOwn.size(), kOwn) == 0) {
        text.replace(at + 1, kOwn.size() - 2, placeholder);
      }
    }
  } else if (auto* list = node.as_array()) {
    for (toml::node& element : *list) {
      rename_system_placeholder(element, placeholder);
    }
  } else if (auto* table = node.as_table()) {
    for (auto&& [key, below] : *table) {
      rename_system_placeholder(below, placeholder);
    }
  }
}

void add_missing_keys(toml::table& own, const toml::table& base) {
  for (const auto& [key, node] : base) {
    toml::node* present = own.get(key);
    if (present == nullptr) {
      own.insert(key.str(), node);  // A copy has no line, which would be one of the other file.
    } else if (present->is_table() && node.is_table()) {
      add_missing_keys(*present->as_table(), *node.as_table());
    }
  }
}

/// A system definition that says how its server is started or spoken to means that for every run.
void drop_started_protocols(const toml::table& own, toml::table& base) {
  auto* profiles = base["profiles"].as_table();
  if (profiles == nullptr) {
    return;
  }
  const bool replaces_all = own.contains("protocol") || own["start"]["command"] ||
                            own.contains("http") || own.contains("grpc");
  const std::string protocol = own["protocol"].value_or(base["protocol"].value_or(std::string()));
  const bool needs_requests =
      drivers::protocol_named(protocol).is_templated() && !base.contains(protocol);
  for (auto each = profiles->begin(); each != profiles->end();) {
    auto* profile = each->second.as_table();
    const bool is_own = static_cast<bool>(own["profiles"][each->first.str()]);
    const bool lost_protocol =
        profile != nullptr && (replaces_all || is_own) && profile->erase("started") > 0;
    // A profile that had only the started protocol can no longer be served.
    const bool is_unusable =
        lost_protocol && !is_own && needs_requests && !profile->contains(protocol);
    each = is_unusable ? profiles->erase(each) : std::next(each);
  }
}

/// Drops the inherited tables that depend on a knob which the extending definition changes.
void drop_tables_of_changed_knobs(const toml::table& own, toml::table& base) {
  if (const auto* knobs = own["knobs"].as_table()) {
    for (const auto& [name, changed] : *knobs) {
      if (base["elections"]["fast"][name.str()]) {  // The fast values may no longer fit together.
        base.erase("elections");
      }
      for (const char* key : {"vary", "defects"}) {
        auto* tables = base[key].as_table();
        if (tables == nullptr) {
          continue;
        }
        // A defect may depend on a value that the knob no longer takes.
        for (auto each = tables->begin(); each != tables->end();) {
          const bool sets_it =
              toml::node_view<toml::node>(each->second)["set"][name.str()].node() != nullptr;
          each = sets_it ? tables->erase(each) : std::next(each);
        }
      }
    }
  }
}

}  // namespace

Result<fs::path> find_base(const toml::node& extends, const std::vector<fs::path>& chain,
                           const fs::path& root) {
  const std::string name = extends.value_exact<std::string>().value_or("");
  if (name.empty()) {
    return Error::invalid("must name one system or description")
        .advise("example: extends = \"etcd\"");
  }
  if (constexpr std::size_t kChainMax = 1024; chain.size() > kChainMax) {
    return Error::invalid("makes a chain of over {} descriptions", kChainMax).advise("shorten it");
  }
  TRY_ASSIGN(fs::path base, is_system_path(name) ? base_at(chain.back().parent_path() / name)
                                                 : shipped_base(name, root));
  const auto first = std::ranges::find_if(chain, [&base](const fs::path& file) {
    std::error_code ignored;
    return fs::equivalent(file, base, ignored);
  });
  if (first == chain.end()) {
    return base;
  }
  std::string cycle;
  for (auto file = first; file != chain.end(); ++file) {
    cycle += file->lexically_normal().string() + " -> ";
  }
  return Error::invalid("forms a cycle: {}{}", cycle, first->lexically_normal().string())
      .advise("remove one `extends`");
}

void inherit(toml::table& own, toml::table base, const std::string& placeholder) {
  base.erase("name");
  if (auto* executable = base["executable"].as_string()) {
    std::string& path = executable->get();
    if (path.find('/') != std::string::npos && !path.starts_with('/') && !path.starts_with('{')) {
      path.insert(0, "{system}/");
    }
  }
  for (const char* key : {"executable", "files", "server_flags", "start", "durability"}) {
    if (toml::node* node = base.get(key)) {
      rename_system_placeholder(*node, placeholder);
    }
  }
  if (own.contains("executable")) {  // These are about the executable that it replaces.
    for (const char* key : {"version", "build", "how_to_get"}) {
      base.erase(key);
    }
  }
  drop_started_protocols(own, base);
  drop_tables_of_changed_knobs(own, base);
  add_missing_keys(own, base);
}

}  // namespace raftperf::cluster
