// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <vector>

#include "fault/impact.h"

namespace raftperf::fault {

/// Fills in the outcome of each injection and the latencies around each return, as docs/FAULTS.md
/// defines them. REQUIRES: `steps` have been through `attribute_impact`, and have their elections.
void judge_outcomes(const Service& service, std::vector<record::FaultRecord>& steps);

}  // namespace raftperf::fault
