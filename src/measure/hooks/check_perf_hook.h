// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "measure/session_hooks.h"

namespace raftperf::run {

/// Applies the pass rule of `etcdctl check perf`. Null for any other workload.
std::unique_ptr<SessionHook> make_check_perf_hook(SessionState& state);

}  // namespace raftperf::run
