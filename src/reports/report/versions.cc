// SPDX-License-Identifier: Apache-2.0
#include "report/versions.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <set>

namespace raftperf::report {

std::string versions_text(const std::vector<analysis::SweepRow>& rows) {
  std::set<std::string> builds;
  for (const analysis::SweepRow& row : rows) {
    if (!row.version.empty()) {
      // Nodes that report their own version put their name before it.
      const std::string name = row.system + " ";
      builds.insert(row.version.starts_with(name) ? row.version : name + row.version);
    }
  }
  return fmt::format("{}", fmt::join(builds, "; "));
}

}  // namespace raftperf::report
