// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "kubernetes/load/objects.h"
#include "measure/session_context.h"

namespace raftperf::run {

/// Makes the preloaded objects look like those of a cluster that has been running: writes their
/// history, and puts the oldest on leases that expire during the run. Returns the revision at which
/// the first compaction ends. Call it just before the load, because a lease's time runs from its
/// grant.
Result<std::uint64_t> age_objects(const SessionContext& context, load::Objects& objects);

}  // namespace raftperf::run
