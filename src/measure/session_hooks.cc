// SPDX-License-Identifier: Apache-2.0
#include "measure/session_hooks.h"

#include <algorithm>
#include <iterator>

#include "kubernetes/measure/hooks.h"
#include "measure/hooks/check_perf_hook.h"
#include "measure/hooks/diagnosis_hook.h"
#include "measure/hooks/discovery_hook.h"
#include "measure/hooks/failure_hook.h"
#include "measure/hooks/fault_hook.h"
#include "measure/hooks/flamegraph_hook.h"
#include "measure/hooks/follower_lag_hook.h"
#include "measure/hooks/history_hook.h"
#include "measure/hooks/log_hook.h"
#include "measure/hooks/machine_hook.h"
#include "measure/hooks/membership_hook.h"
#include "measure/hooks/network_hook.h"
#include "measure/hooks/outage_hook.h"
#include "measure/hooks/preflight.h"
#include "measure/hooks/preload_hook.h"
#include "measure/hooks/progress_hook.h"
#include "measure/hooks/refusal_hook.h"
#include "measure/hooks/state_hook.h"
#include "measure/hooks/sync_time_hook.h"
#include "measure/hooks/usage_hook.h"

namespace raftperf::run {

SessionHooks make_hooks(SessionState& state, SessionOutputs& outputs) {
  SessionHooks hooks;
  hooks.push_back(make_progress_hook());
  hooks.push_back(make_usage_hook(state, outputs));
  hooks.push_back(make_machine_hook(state));
  // Faults are healed before the checks read from the nodes.
  hooks.push_back(make_fault_hook(state));
  hooks.push_back(make_sync_time_hook(state));  // It must not count the final requests.
  hooks.push_back(make_failure_hook(state));
  ObjectHooks objects = make_object_hooks(state, outputs);
  std::ranges::move(objects.beside_load, std::back_inserter(hooks));
  hooks.push_back(make_membership_hook(state));
  hooks.push_back(make_check_perf_hook(state));
  hooks.push_back(make_outage_hook(state));
  hooks.push_back(make_follower_lag_hook(state));
  hooks.push_back(make_log_hook(state));
  hooks.push_back(make_network_hook(state));
  hooks.push_back(make_discovery_hook(state));
  hooks.push_back(make_preflight_hook(state));
  hooks.push_back(make_refusal_hook(state));
  hooks.push_back(make_preload_hook(state));
  hooks.push_back(make_state_hook(state));
  std::ranges::move(objects.preload, std::back_inserter(hooks));
  hooks.push_back(make_history_hook(state));
  hooks.push_back(make_flamegraph_hook(state));
  hooks.push_back(make_diagnosis_hook(state));
  std::erase(hooks, nullptr);
  return hooks;
}

}  // namespace raftperf::run
