// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>

namespace raftperf {

/// What the control groups of this process, version 1 or 2, leave it of the CPU.
struct CpuQuota {
  double cores = 0;  ///< The smallest quota of its own group and of those above it.
  /// Periods so far in which one of these groups had used up its quota and was stopped.
  std::uint64_t throttled_periods = 0;
};
/// Nothing if no group has a quota, or if none can be read. `root` is the folder that holds
/// proc and sys.
std::optional<CpuQuota> cpu_quota(const std::filesystem::path& root = "/");

/// The number of periods in which a quota ran out between two readings; nothing without a quota.
std::optional<std::uint64_t> throttled_between(const std::optional<CpuQuota>& from,
                                               const std::optional<CpuQuota>& to);

}  // namespace raftperf
