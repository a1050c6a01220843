// SPDX-License-Identifier: Apache-2.0
//
// roles.csv: what each node of a failed run reported about itself, over time.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "base/result.h"

namespace raftperf::record {

inline constexpr const char* kRolesFile = "roles.csv";

/// It holds until the node's next row.
struct RoleRow {
  double at_s = 0;  ///< Since the start of the window.
  int node = 0;
  std::string role;  ///< leader, follower, candidate, unavailable, running, silent or down.
  std::uint64_t term = 0;
  std::uint64_t commit_index = 0;
  std::uint64_t applied_index = 0;
};

std::string roles_text(const std::vector<RoleRow>& rows);

/// Leaves out the lines that are no rows.
Result<std::vector<RoleRow>> read_roles(const std::filesystem::path& file);

}  // namespace raftperf::record
