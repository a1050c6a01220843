// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "measure/session_hooks.h"

namespace raftperf::run {

/// Follows the member list during the load, and adds the nodes that joined to the session
/// afterwards.
std::unique_ptr<SessionHook> make_membership_hook(SessionState& state);

}  // namespace raftperf::run
