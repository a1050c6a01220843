// SPDX-License-Identifier: Apache-2.0
#include "base/control_groups.h"

#include <algorithm>
#include <fstream>
#include <sstream>
#include <string>

namespace raftperf {
namespace {

bool is_listed(const std::string& list, std::string_view word) {
  std::istringstream words(list);
  for (std::string each; std::getline(words, each, ',');) {
    if (each == word) {
      return true;
    }
  }
  return false;
}

/// Where a hierarchy of control groups is mounted, and which of its groups is seen there.
struct GroupMount {
  std::filesystem::path folder;
  std::string group;
};

std::optional<GroupMount> find_mount(const std::filesystem::path& root, std::string_view controller,
                                     bool version_2) {
  std::ifstream mounts(root / "proc/self/mountinfo");
  for (std::string line; std::getline(mounts, line);) {
    // proc(5): id, parent, device, root, mount point, options, optional fields, a hyphen, then
    // type, source and the options of the file system.
    std::istringstream fields(line);
    std::string skipped;
    std::string group;
    std::string folder;
    fields >> skipped >> skipped >> skipped >> group >> folder;
    while (fields >> skipped && skipped != "-") {
    }
    std::string type;
    std::string options;
    fields >> type >> skipped >> options;
    if (version_2 ? type == "cgroup2" : type == "cgroup" && is_listed(options, controller)) {
      return GroupMount{.folder = root / std::filesystem::path(folder).relative_path(),
                        .group = group};
    }
  }
  return std::nullopt;
}

void add_groups(const GroupMount& mount, const std::string& name, bool version_2,
                std::vector<ControlGroup>& groups) {
  // In a container the mount may begin at the container's own group.
  std::filesystem::path group = std::filesystem::path(name).lexically_relative(mount.group);
  if (group == "." || (!group.empty() && *group.begin() == "..")) {
    group.clear();
  }
  for (bool is_top = false; !is_top; group = group.parent_path()) {
    is_top = group.empty();
    groups.push_back({.folder = mount.folder / group, .is_version_2 = version_2});
  }
}

std::optional<std::uint64_t> number_in(const std::filesystem::path& file) {
  std::uint64_t number = 0;
  return std::ifstream(file) >> number ? std::optional(number) : std::nullopt;
}

}  // namespace

std::vector<ControlGroup> control_groups(std::string_view controller,
                                         const std::filesystem::path& root) {
  std::vector<ControlGroup> found;
  std::ifstream groups(root / "proc/self/cgroup");
  for (std::string line; std::getline(groups, line);) {
    // cgroups(7): hierarchy, controllers, group. Version 2 lists no controllers.
    const std::size_t controllers = line.find(':') + 1;
    const std::size_t end = line.find(':', controllers);
    if (controllers == 0 || end == std::string::npos) {
      continue;
    }
    const bool version_2 = end == controllers;
    if (version_2 || is_listed(line.substr(controllers, end - controllers), controller)) {
      if (const auto mount = find_mount(root, controller, version_2)) {
        add_groups(*mount, line.substr(end + 1), version_2, found);
      }
    }
  }
  return found;
}

std::optional<std::uint64_t> memory_below_limit(const std::filesystem::path& root) {
  std::optional<std::uint64_t> least;
  for (const auto& [folder, is_version_2] : control_groups("memory", root)) {
    const auto limit = number_in(folder / (is_version_2 ? "memory.max" : "memory.limit_in_bytes"));
    const auto used =
        number_in(folder / (is_version_2 ? "memory.current" : "memory.usage_in_bytes"));
    if (!limit || !used) {
      continue;
    }
    // The kernel drops cached files before it kills a process.
    const std::string prefix = is_version_2 ? "" : "total_";
    const std::uint64_t cached = statistic_of(folder / "memory.stat", prefix + "inactive_file") +
                                 statistic_of(folder / "memory.stat", prefix + "active_file");
    const std::uint64_t left = *limit - std::min(*limit, *used - std::min(*used, cached));
    least = std::min(left, least.value_or(left));
  }
  return least;
}

std::uint64_t statistic_of(const std::filesystem::path& file, std::string_view name) {
  std::ifstream pairs(file);
  std::string each;
  for (std::uint64_t value = 0; pairs >> each >> value;) {
    if (each == name) {
      return value;
    }
  }
  return 0;
}

}  // namespace raftperf
