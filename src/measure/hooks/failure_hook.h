// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "measure/session_hooks.h"

namespace raftperf::run {

/// Records nodes that exit or fail to restart, and a cluster that does not recover, for which it
/// waits after the load. Must follow the fault hook.
/// In an experiment it also records hangs, refusals, and a failure that prevents the load.
std::unique_ptr<SessionHook> make_failure_hook(SessionState& state);

}  // namespace raftperf::run
