// SPDX-License-Identifier: Apache-2.0

#include "measure/discovery_hook.h"
#include "measure/preflight.h"
#include "measure/refusal_hook.h"

namespace raftperf::run {

void add_access_hooks(SessionState& state, SessionHooks& hooks) {
  hooks.push_back(make_discovery_hook(state));
  hooks.push_back(make_preflight_hook(state));
  hooks.push_back(make_refusal_hook(state));
}

}  // namespace raftperf::run
