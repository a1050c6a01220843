// SPDX-License-Identifier: Apache-2.0
#include "experiment/verify/logged_snapshots.h"

#include <fmt/format.h>

#include <algorithm>
#include <fstream>
#include <map>

#include "config/log_pattern.h"

namespace raftperf::verify {

std::uint64_t logged_snapshots(std::span<const Measured> runs, const std::string& pattern) {
  const auto compiled = cluster::LogPattern::compile(pattern);
  std::map<std::size_t, std::uint64_t> by_node;
  std::uint64_t most = 0;
  for (const Measured& run : runs) {
    for (std::size_t node = 0; node < run.record.cluster.nodes.size(); ++node) {
      std::ifstream log(run.folder / "logs" / fmt::format("node{}.log", node));
      for (std::string line; std::getline(log, line);) {
        by_node[node] += compiled->match(line) ? 1U : 0U;
      }
      most = std::max(most, by_node[node]);
    }
  }
  return most;
}

}  // namespace raftperf::verify
