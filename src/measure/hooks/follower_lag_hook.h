// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <memory>

#include "measure/session_hooks.h"

namespace raftperf::run {

/// Records how far the followers trail the leader. Null for a run in turns, whose followers catch
/// up while it rests, and behind a proxy.
std::unique_ptr<SessionHook> make_follower_lag_hook(SessionState& state);

}  // namespace raftperf::run
