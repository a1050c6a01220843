// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "base/result.h"
#include "cluster/monitor.h"
#include "engine/signals.h"
#include "host/host.h"

namespace raftperf::run {

struct Plan;

/// A cluster that runs, as it is found just before a run.
struct FoundCluster {
  std::shared_ptr<cluster::Monitor> monitor;  ///< None where the nodes do not tell their state.
  cluster::LeaderView leader;                 ///< Nobody where they do not tell.
  std::uint32_t nodes_down = 0;               ///< Did not answer: the run does without them.
  std::vector<std::string> members;  ///< Addresses of all voting members; empty if unknown.
};

/// Called once there is a leader and before anything is changed. An Error refuses the run.
using Admission = std::function<Result<void>(const std::shared_ptr<cluster::Monitor>&)>;

/// Waits until one of `nodes` leads, moves the leader to where `options` want it, and finds out
/// which nodes are missing. Nodes that do not tell their state only have to accept connections.
/// Blocks for seconds; `signals` shorten it. What a person should know goes to `notice`. The
/// error says why each node is not known to lead. `events` must outlive the result.
Result<FoundCluster> find_cluster(const Plan& options, const std::vector<net::Endpoint>& nodes,
                                  cluster::EventLog& events, const Signals& signals,
                                  const cluster::Notice& notice, const Admission& admit);

}  // namespace raftperf::run
