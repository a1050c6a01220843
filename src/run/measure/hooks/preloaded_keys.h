// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "measure/session_context.h"

namespace raftperf::run {

struct PreloadedKeys {
  bool has_unknown_write = false;
  decltype(RunPlan::last_values) last_values;
};

/// Writes the keys that the run will read.
Result<PreloadedKeys> preload_keys(const SessionContext& context);

/// The workload as the record states it, with the keys that were preloaded.
record::WorkloadRecord workload_of(const RunPlan& plan, const drivers::DriverFactory& factory);

}  // namespace raftperf::run
