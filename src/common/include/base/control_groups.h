// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string_view>
#include <vector>

namespace raftperf {

struct ControlGroup {
  std::filesystem::path folder;
  bool is_version_2 = false;
};

/// The control groups of this process that may have `controller`, and all above them that a mount
/// shows. `root` is the folder that holds proc and sys.
std::vector<ControlGroup> control_groups(std::string_view controller,
                                         const std::filesystem::path& root);

/// The bytes that this process's control groups can still take; none if they have no limit.
std::optional<std::uint64_t> memory_below_limit(const std::filesystem::path& root = "/");

/// The number after `name` in a file of such pairs, such as cpu.stat; 0 if it is not there.
std::uint64_t statistic_of(const std::filesystem::path& file, std::string_view name);

}  // namespace raftperf
