// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>

#include "config/system_descriptor.h"
#include "host/fleet.h"
#include "plan/client_plan.h"

namespace raftperf::run {

/// One measurement: what its client needs, and how its nodes are started. The steps of a session
/// see only the first part.
struct Plan : ClientPlan {
  std::optional<cluster::SystemDescriptor> servers;  ///< None: the driver needs no cluster.
  bool starts_nodes = false;  ///< This run starts its nodes, as `start` says.
  cluster::StartOptions start;
  /// The machines of .env: the client's measures the plan against the nodes.
  std::optional<cluster::Inventory> fleet;

  [[nodiscard]] bool starts_here() const noexcept { return starts_nodes && !fleet; }
  /// How many nodes the cluster has.
  [[nodiscard]] int nodes() const noexcept {
    return starts_here() ? start.nodes : static_cast<int>(load.driver.nodes.size());
  }
};

}  // namespace raftperf::run
