// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "kubernetes/measure/objects_state.h"
#include "measure/session_hooks.h"

namespace raftperf::run {

/// Compacts as Kubernetes does: each time up to the revision of the time before. May be null.
std::unique_ptr<SessionHook> make_compaction_hook(SessionState& state, const SharedObjects& shared);

}  // namespace raftperf::run
