// SPDX-License-Identifier: Apache-2.0
//
// Which replicas stand out when their states differ.
#pragma once

#include <string>
#include <vector>

#include "cluster/cluster_probe.h"

namespace raftperf::run {

struct Divergence {
  std::vector<int> nodes;  ///< Empty if no majority agrees.
  std::string words;       ///< "node2 differs from the majority; it is 5 revisions ahead"
};

/// `before` and `after` are the looks around a run. REQUIRES: the checksums of `after` differ.
Divergence find_divergence(const std::vector<cluster::NodeView>& before,
                           const std::vector<cluster::NodeView>& after);

}  // namespace raftperf::run
