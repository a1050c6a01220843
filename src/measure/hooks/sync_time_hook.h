// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "measure/session_hooks.h"

namespace raftperf::run {

/// Delays the nodes' syncs from before the warm-up, and records by how much. Null without a sync
/// time.
std::unique_ptr<SessionHook> make_sync_time_hook(SessionState& state);

/// With a sync time, refuses a new cluster whose writes escape it. `write` makes one write.
Result<void> confirm_sync_time(SessionState& state, const std::function<Result<void>()>& write);

}  // namespace raftperf::run
