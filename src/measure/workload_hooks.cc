// SPDX-License-Identifier: Apache-2.0

#include "measure/session_hooks.h"

namespace raftperf::run {

void add_workload_hooks(SessionState& /*state*/, SessionHooks& /*hooks*/) {}

}  // namespace raftperf::run
