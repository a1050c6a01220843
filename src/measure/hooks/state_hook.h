// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "measure/session_hooks.h"

namespace raftperf::run {

/// Loads --state-size below a prefix of its own, which no check reads. Null without the option.
std::unique_ptr<SessionHook> make_state_hook(SessionState& state);

}  // namespace raftperf::run
