// SPDX-License-Identifier: Apache-2.0
//
// Local clusters started by release 050dc33, whose nodes have pid files and no supervisor.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "base/result.h"
#include "host/proc.h"

namespace raftperf::cli {

struct LegacyCluster {
  std::filesystem::path state;
  std::filesystem::path data;
  std::vector<cluster::ProcessIdentity> nodes;  ///< Those that are running; at least one.

  /// Empty unless a node with the recorded pid, start time and run token runs on this machine.
  static std::optional<LegacyCluster> find(const std::string& system);

  /// Stops the nodes, then removes their data and state. Blocks until they have exited.
  [[nodiscard]] Result<void> stop() const;
};

}  // namespace raftperf::cli
