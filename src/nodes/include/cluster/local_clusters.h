// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <vector>

#include "cluster/cluster.h"

namespace raftperf::cluster {

/// The clusters of this user on this machine that stay until `stop`, each with the nodes that run.
std::vector<RunningNodes> find_clusters_here();

/// The one of them that `clients` belong to, in the order of these; without keepers if it is none.
RunningNodes find_cluster_here(const std::vector<net::Endpoint>& clients);

}  // namespace raftperf::cluster
