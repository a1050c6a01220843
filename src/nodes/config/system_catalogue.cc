// SPDX-License-Identifier: Apache-2.0
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <system_error>

#include "base/files.h"
#include "base/nearest.h"
#include "config/placeholders.h"
#include "config/system_descriptor.h"
#include "host/process.h"

namespace raftperf::cluster {
namespace {

namespace fs = std::filesystem;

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
  const auto expanded =
      expand_placeholders(system.executable, folder_placeholders(system, fs::absolute(build)));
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

Result<SystemCatalogue> SystemCatalogue::scan(const fs::path& root) {
  TRY_ASSIGN(const auto files, system_files(root));
  SystemCatalogue catalogue;
  for (const fs::path& file : files) {
    catalogue.names.push_back(name_of(file));
    auto system = load_system(file, root);
    if (system) {
      catalogue.systems.push_back(*std::move(system));
    } else {
      catalogue.broken.push_back(system.failure());
    }
  }
  return catalogue;
}

bool is_system_path(std::string_view argument) {
  return argument.ends_with(".toml") || argument.find('/') != std::string_view::npos;
}

Result<SystemDescriptor> find_system(const fs::path& root, std::string_view name) {
  if (is_system_path(name)) {
    std::error_code ignored;
    return load_system(fs::is_directory(name, ignored) ? fs::path(name) / "system.toml" : name,
                       root);
  }
  TRY_ASSIGN(const auto files, system_files(root));
  std::vector<std::string> names;
  for (const fs::path& file : files) {
    names.push_back(name_of(file));
    if (names.back() == name) {
      return load_system(file, root);
    }
  }
  return Error::not_found("system '{}' is not known", name)
      .advise("allowed: {}{}", fmt::join(names, ", "), did_you_mean(name, names));
}

Availability find_executable(const SystemDescriptor& system, const fs::path& build) {
  if (!system.can_start()) {
    return {.remedy = "its description has no [start]; name a running cluster with --nodes"};
  }
  Availability found{.built = false, .executable = resolve(system, build), .remedy = {}};
  std::vector<fs::path> needed{found.executable};
  for (const std::string& file : system.files) {
    if (file.starts_with('/')) {
      continue;  // It may exist only on the machines of a fleet.
    }
    const fs::path base =
        folder_placeholders(system, fs::absolute(build)).at(leading_placeholder(file));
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
  const bool is_in_path = system.build.empty() && !system.has_own_build;  // nobody builds it here
  found.remedy =
      fmt::format("{} is not there",
                  is_in_path && missing == needed.begin() ? system.executable : missing->string());
  // An installed tool has the systems beside itself, and nothing that could be built.
  if (!system.build.empty() && system.folder == fs::absolute(build) / "systems" / system.name) {
    found.remedy += fmt::format(
        "; this installation lacks {0}: choose a system that `raftperf systems` shows as built, or "
        "include it with `make package SYSTEMS={0}`; for an archive, see INSTALLING.md",
        system.name);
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
