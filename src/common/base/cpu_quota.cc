// SPDX-License-Identifier: Apache-2.0
#include "base/cpu_quota.h"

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

std::optional<GroupMount> find_mount(const std::filesystem::path& root, bool version_2) {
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
    if (version_2 ? type == "cgroup2" : type == "cgroup" && is_listed(options, "cpu")) {
      return GroupMount{.folder = root / std::filesystem::path(folder).relative_path(),
                        .group = group};
    }
  }
  return std::nullopt;
}

/// Cores that the group itself may use; nothing without a limit.
std::optional<double> group_quota(const std::filesystem::path& folder, bool version_2) {
  const auto first_line = [&folder](const char* name) {
    std::ifstream file(folder / name);
    std::string line;
    std::getline(file, line);
    return line;
  };
  std::istringstream text(version_2 ? first_line("cpu.max")
                                    : first_line("cpu.cfs_quota_us") + " " +
                                          first_line("cpu.cfs_period_us"));
  double quota_us = 0;  // "max" in version 2 and -1 in version 1 mean no limit.
  double period_us = 0;
  if (!(text >> quota_us >> period_us) || quota_us <= 0 || period_us <= 0) {
    return std::nullopt;
  }
  return quota_us / period_us;
}

std::uint64_t throttled_periods(const std::filesystem::path& folder) {
  std::ifstream file(folder / "cpu.stat");
  std::string name;
  for (std::uint64_t value = 0; file >> name >> value;) {
    if (name == "nr_throttled") {
      return value;
    }
  }
  return 0;
}

/// Adds the quotas of the group and of all groups above it that the mount shows.
void add_quotas(const GroupMount& mount, const std::string& name, bool version_2,
                std::optional<CpuQuota>& quota) {
  // In a container the mount may begin at the container's own group.
  std::filesystem::path group = std::filesystem::path(name).lexically_relative(mount.group);
  if (group == "." || (!group.empty() && *group.begin() == "..")) {
    group.clear();
  }
  for (bool is_top = false; !is_top; group = group.parent_path()) {
    is_top = group.empty();
    const std::filesystem::path folder = mount.folder / group;
    if (const auto cores = group_quota(folder, version_2)) {
      quota = CpuQuota{
          .cores = std::min(*cores, quota ? quota->cores : *cores),
          .throttled_periods = (quota ? quota->throttled_periods : 0) + throttled_periods(folder)};
    }
  }
}

}  // namespace

std::optional<CpuQuota> cpu_quota(const std::filesystem::path& root) {
  std::optional<CpuQuota> quota;
  std::ifstream groups(root / "proc/self/cgroup");
  for (std::string line; std::getline(groups, line);) {
    // cgroups(7): hierarchy, controllers, group. Version 2 lists no controllers.
    const std::size_t controllers = line.find(':') + 1;
    const std::size_t end = line.find(':', controllers);
    if (controllers == 0 || end == std::string::npos) {
      continue;
    }
    const bool version_2 = end == controllers;
    if (version_2 || is_listed(line.substr(controllers, end - controllers), "cpu")) {
      if (const auto mount = find_mount(root, version_2)) {
        add_quotas(*mount, line.substr(end + 1), version_2, quota);
      }
    }
  }
  return quota;
}

std::optional<std::uint64_t> throttled_between(const std::optional<CpuQuota>& from,
                                               const std::optional<CpuQuota>& to) {
  return from && to ? std::optional(to->throttled_periods - from->throttled_periods) : std::nullopt;
}

}  // namespace raftperf
