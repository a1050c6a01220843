// SPDX-License-Identifier: Apache-2.0

#include "measure/fault_hook.h"
#include "measure/network_hook.h"

namespace raftperf::run {

void add_fault_hooks(SessionState& state, SessionHooks& hooks) {
  hooks.push_back(make_fault_hook(state));
  hooks.push_back(make_network_hook(state));
}

}  // namespace raftperf::run
