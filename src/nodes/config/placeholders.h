// SPDX-License-Identifier: Apache-2.0
//
// The placeholders that a system definition may use.
#pragma once

#include <filesystem>
#include <string>
#include <string_view>

#include "config/system_descriptor.h"

namespace raftperf::cluster {

/// `build`, `system`, and `system.NAME` for each system definition that this one extends.
inline Placeholders folder_placeholders(const SystemDescriptor& system,
                                        const std::filesystem::path& build) {
  Placeholders folders{{"build", build.string()}, {"system", system.folder.string()}};
  for (const auto& [name, folder] : system.base_folders) {
    folders[name] = folder.string();
  }
  return folders;
}

/// The placeholders of a start command. Only their names are meaningful.
inline Placeholders start_placeholders(const SystemDescriptor& system) {
  Placeholders known = folder_placeholders(system, {});
  for (const char* name : {"executable", "node", "host", "data_dir", "run_token"}) {
    known[name];
  }
  for (const auto& [port, base] : system.ports) {
    for (const char* kind : {"nodes.", "address.", "port."}) {
      known[kind + port];
    }
  }
  return known;
}

/// "system" of "{system}/start"; empty if the path does not begin with such a directory.
inline std::string leading_placeholder(std::string_view path) {
  const std::size_t end = path.find("}/");
  return std::string(
      path.starts_with('{') && end != std::string_view::npos ? path.substr(1, end - 1) : "");
}

/// The template that expands to `text`.
inline std::string with_literal_braces(std::string_view text) {
  std::string escaped;
  for (const char c : text) {
    escaped.append(c == '{' || c == '}' ? 2 : 1, c);
  }
  return escaped;
}

}  // namespace raftperf::cluster
