// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "measure/session_context.h"

namespace raftperf::run {

/// Returns `--nodes`, completed from the member list of a cluster that raftperf did not start. An
/// error if the cluster refuses this client.
Result<cluster::Endpoints> discover_nodes(const SessionContext& context);

}  // namespace raftperf::run
