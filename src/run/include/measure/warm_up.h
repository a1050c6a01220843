// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <functional>

#include "cluster/cluster.h"
#include "engine/run.h"
#include "record/run_record.h"

namespace raftperf::run {

enum class ClusterOwner : std::uint8_t { kRaftperf, kUser };

/// The load that the warm-up repeats. A cluster that raftperf started is saturated, which warms it
/// fastest; any other gets no more than the run's own rate or number of clients.
RunPlan warm_up_step(RunPlan plan, ClusterOwner owner);

/// Repeats `warm_up_step` until the cluster's performance levels off, or a time limit is reached.
/// Blocks; `signals` end it.
/// `rehearse` is called after the first second, to make the other requests that precede a run: a
/// JVM that first meets them when it is warm discards its compiled code. `run_step` executes a
/// step.
record::AutoWarmupRecord warm_up(RunPlan plan, const cluster::Keepers& keepers,
                                 const Signals& signals, const cluster::Notice& step,
                                 const std::function<void()>& rehearse,
                                 const std::function<Result<RunResult>(const RunPlan&)>& run_step);

/// Warms up a new client process for a cluster that is warm already. If its driver runs in a JVM,
/// repeats `warm_up_step` until that JVM's compilers are nearly idle. Returns the number of steps.
int warm_up_client(const RunPlan& plan, const Signals& signals,
                   const std::function<Result<RunResult>(const RunPlan&)>& run_step);

}  // namespace raftperf::run
