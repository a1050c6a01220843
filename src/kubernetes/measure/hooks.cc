// SPDX-License-Identifier: Apache-2.0
#include "kubernetes/measure/hooks.h"

#include "kubernetes/measure/compaction_hook.h"
#include "kubernetes/measure/objects_hook.h"
#include "kubernetes/measure/watch_hook.h"

namespace raftperf::run {

ObjectHooks make_object_hooks(SessionState& state, SessionOutputs& outputs) {
  const auto shared = std::make_shared<ObjectsState>();
  ObjectHooks hooks{.beside_load = {}, .preload = make_objects_hook(state, shared)};
  hooks.beside_load.push_back(make_compaction_hook(state, shared));
  hooks.beside_load.push_back(make_watch_hook(state, shared, outputs));
  return hooks;
}

}  // namespace raftperf::run
