// SPDX-License-Identifier: Apache-2.0
#include "measure/hooks/stored_logs.h"

#include <fmt/format.h>

#include <fstream>

#include "host/node_log.h"
#include "measure/node_logs.h"

namespace raftperf::run {

std::vector<std::uint64_t> log_starts(const SessionContext& context) {
  std::vector<std::uint64_t> starts(context.running.keepers.nodes.size());
  for (std::size_t node = 0; node < starts.size() && !context.nodes_are_new; ++node) {
    const auto extent = cluster::read_node_log(context.running.keepers, node, 0, 0);
    starts[node] = extent ? extent->size : 0;
  }
  return starts;
}

std::vector<record::FailureRecord> keep_logs(const SessionContext& context,
                                             const std::vector<std::uint64_t>& starts,
                                             std::vector<record::FailureRecord> failures) {
  for (std::size_t node = 0; node < starts.size(); ++node) {
    if (!context.running.keepers.nodes[node]) {
      continue;
    }
    std::uint64_t from = starts[node];
    for (record::FailureRecord& failure : failures) {
      if (failure.node == static_cast<int>(node)) {
        // A node that exited before this run has left its reason there too.
        from = failure.at_s < 0 ? 0 : from;
        failure.log = lines_explaining(failure, context, from);
      }
    }
    const auto log = redacted_log(context, node, from);
    const std::filesystem::path file = context.folder / "logs" / fmt::format("node{}.log", node);
    std::error_code ignored;
    std::filesystem::create_directory(file.parent_path(), ignored);
    if (!(std::ofstream(file) << (log ? *log : "[raftperf: " + log.error() + "]\n")
                              << std::flush)) {
      context.callbacks.notice(fmt::format("{} cannot be written", file.string()));
    }
  }
  return failures;
}

}  // namespace raftperf::run
