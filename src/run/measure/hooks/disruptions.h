// SPDX-License-Identifier: Apache-2.0
//
// Describes the times in which the cluster did not serve the load.
#pragma once

#include "measure/hooks/hook.h"

namespace raftperf::run {

struct Refusals {
  conclude::Circumstances circumstances = 0;
  bool access_denied = false;
  FindingList findings;
  EventList events;
};

/// What the cluster replied when it refused operations, and whether it was disrupted.
Refusals describe_refusals(const SessionContext& context, const RunResult& result,
                           std::uint64_t leader_changes, bool had_faults);

/// Events for the nodes that were silent, and for each move of the load.
EventList describe_outages(const SessionContext& context, const RunResult& result,
                           const std::vector<record::FaultRecord>& faults);

}  // namespace raftperf::run
