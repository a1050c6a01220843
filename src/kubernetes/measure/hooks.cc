// SPDX-License-Identifier: Apache-2.0
#include "kubernetes/measure/hooks.h"

#include "kubernetes/measure/ageing_hook.h"
#include "kubernetes/measure/compaction_hook.h"
#include "kubernetes/measure/lease_hook.h"
#include "kubernetes/measure/objects_hook.h"
#include "kubernetes/measure/watch_hook.h"

namespace raftperf::run {

ObjectHooks make_object_hooks(SessionState& state, SessionOutputs& outputs) {
  const auto shared = std::make_shared<ObjectsState>();
  ObjectHooks hooks;
  hooks.beside_load.push_back(make_compaction_hook(state, shared));
  hooks.beside_load.push_back(make_ageing_hook(state, shared));
  hooks.beside_load.push_back(make_watch_hook(state, shared, outputs));
  hooks.preload.push_back(make_objects_hook(state, shared));
  hooks.preload.push_back(make_lease_hook(state, shared));
  return hooks;
}

}  // namespace raftperf::run
