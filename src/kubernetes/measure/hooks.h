// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "measure/session_hooks.h"

namespace raftperf::run {

/// The module's part in a session. Any hook may be null.
struct ObjectHooks {
  SessionHooks beside_load;  ///< They end as soon as the faults are healed.
  SessionHooks preload;      ///< They belong after the preflight.
};

ObjectHooks make_object_hooks(SessionState& state, SessionOutputs& outputs);

}  // namespace raftperf::run
