// SPDX-License-Identifier: Apache-2.0
#include "measure/history_hook.h"
#include "measure/preload_hook.h"
#include "measure/session_hooks.h"

namespace raftperf::run {

void add_workload_hooks(SessionState& state, SessionHooks& hooks) {
  hooks.push_back(make_preload_hook(state));
  hooks.push_back(make_history_hook(state));
}

}  // namespace raftperf::run
