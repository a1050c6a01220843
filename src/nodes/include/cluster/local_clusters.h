// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <vector>

#include "cluster/cluster.h"

namespace raftperf::cluster {

/// The clusters of this user on this machine that stay until `stop`, each with the nodes that run.
std::vector<RunningNodes> find_clusters_here();

/// The cluster of `find_clusters_here` that `clients` belong to, with its nodes in their order. The
/// result has no supervisors if there is no such cluster.
RunningNodes find_cluster_here(const std::vector<net::Endpoint>& clients);

}  // namespace raftperf::cluster
