// SPDX-License-Identifier: Apache-2.0

#include "measure/refusal_hook.h"

namespace raftperf::run {

void add_access_hooks(SessionState& state, SessionHooks& hooks) {
  hooks.push_back(make_refusal_hook(state));
}

}  // namespace raftperf::run
