// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "kubernetes/measure/objects_state.h"
#include "measure/session_hooks.h"

namespace raftperf::run {

/// Runs the watchers, and records their lag and what checking them showed. Null without any.
std::unique_ptr<SessionHook> make_watch_hook(SessionState& state, const SharedObjects& shared,
                                             SessionOutputs& outputs);

}  // namespace raftperf::run
