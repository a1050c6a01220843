// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "kubernetes/measure/objects_state.h"
#include "measure/session_hooks.h"

namespace raftperf::run {

/// Makes the preloaded objects look like those of a cluster that has been running: writes their
/// history, and puts the oldest on leases that expire during the run. Null without a history.
std::unique_ptr<SessionHook> make_ageing_hook(SessionState& state, const SharedObjects& shared);

}  // namespace raftperf::run
