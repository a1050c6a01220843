// SPDX-License-Identifier: Apache-2.0
//
// One session for each of several clusters, all at once, while the clusters take turns in slices.
// If raftperf is killed meanwhile, the supervisors thaw and stop their nodes.
#pragma once

#include <span>
#include <vector>

#include "measure/cluster_lease.h"
#include "measure/measurer.h"

namespace raftperf::run {

struct SlicedSession {
  const Plan* plan = nullptr;
  ClusterLease* lease = nullptr;  ///< Holds `nodes`.
  const cluster::RunningNodes* nodes = nullptr;
};

/// As `Measurer::measure_in_slices`, for clusters that are not frozen.
std::vector<SlicedResult> run_sliced_sessions(std::span<const SlicedSession> sessions,
                                              const Signals& signals);

}  // namespace raftperf::run
