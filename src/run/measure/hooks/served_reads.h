// SPDX-License-Identifier: Apache-2.0
//
// How and where a run's reads were served.
#pragma once

#include <string>
#include <vector>

#include "measure/session_context.h"
#include "metrics/judgement.h"

namespace raftperf::run {

/// Empty if the load has no reads, or raftperf did not start the nodes.
std::string read_mode_of(const SessionContext& context);

/// What a reader of the result must know: that reads used a lease, and that load for all nodes
/// was served by one.
std::vector<load::Finding> serving_findings(const SessionContext& context,
                                            const load::Summary& summary);

}  // namespace raftperf::run
