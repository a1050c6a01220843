// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "kubernetes/measure/objects_state.h"
#include "measure/session_hooks.h"

namespace raftperf::run {

/// Records how late the leases of a mix expire, and revokes them at the end. It follows the hook
/// that creates the objects. Null without leases.
std::unique_ptr<SessionHook> make_lease_hook(SessionState& state, const SharedObjects& shared);

}  // namespace raftperf::run
