// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <memory>

#include "measure/session_hooks.h"

namespace raftperf::run {

/// Watches what else happens on the machines: pauses, steal time, a CPU quota and other programs.
std::unique_ptr<SessionHook> make_machine_hook(SessionState& state);

}  // namespace raftperf::run
