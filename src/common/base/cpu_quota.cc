// SPDX-License-Identifier: Apache-2.0
#include "base/cpu_quota.h"

#include <algorithm>
#include <fstream>
#include <sstream>
#include <string>

#include "base/control_groups.h"

namespace raftperf {
namespace {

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

}  // namespace

std::optional<CpuQuota> cpu_quota(const std::filesystem::path& root) {
  std::optional<CpuQuota> quota;
  for (const auto& [folder, is_version_2] : control_groups("cpu", root)) {
    if (const auto cores = group_quota(folder, is_version_2)) {
      quota = CpuQuota{.cores = std::min(*cores, quota ? quota->cores : *cores),
                       .throttled_periods = (quota ? quota->throttled_periods : 0) +
                                            statistic_of(folder / "cpu.stat", "nr_throttled")};
    }
  }
  return quota;
}

std::optional<std::uint64_t> throttled_between(const std::optional<CpuQuota>& from,
                                               const std::optional<CpuQuota>& to) {
  return from && to ? std::optional(to->throttled_periods - from->throttled_periods) : std::nullopt;
}

}  // namespace raftperf
