// SPDX-License-Identifier: Apache-2.0
//
// A cluster that waits while another is measured. If raftperf is killed meanwhile, the supervisors
// thaw and stop their nodes.
#pragma once

#include "plan/plan.h"

namespace raftperf::run {

/// Whether raftperf starts the nodes on this machine, and they go on as they were after a freeze of
/// seconds.
bool survives_freeze(const Plan& plan);

/// Whether the system definition has the knob with which the nodes do not even notice a freeze.
bool ignores_freeze(const Plan& plan);

/// Sets that knob, if there is one.
void prepare_for_freeze(Plan& plan);

// These pass over a node that has exited; the next session reports it.
void freeze_nodes(const cluster::RunningNodes& nodes);
/// Returns once the election that the nodes' expired timers may start is over.
void thaw_nodes(const cluster::RunningNodes& nodes, const Plan& plan, const Signals& signals);

}  // namespace raftperf::run
