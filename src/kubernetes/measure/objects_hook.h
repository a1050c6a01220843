// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "kubernetes/measure/objects_state.h"
#include "measure/session_hooks.h"

namespace raftperf::run {

/// Creates the objects of a mix, and has them checked at the end. Null without a mix.
std::unique_ptr<SessionHook> make_objects_hook(SessionState& state, const SharedObjects& shared);

}  // namespace raftperf::run
