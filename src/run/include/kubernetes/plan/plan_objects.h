// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "plan/option_values.h"
#include "plan/plan.h"

namespace raftperf::run {

/// Mixes, watchers and compaction: what needs a protocol with an ObjectStore. After the workload.
Result<void> plan_objects(const Options& options, Plan& plan);

/// Refuses a --p99-of for something that the load does not time.
Result<void> check_timed_parts(const Options& options, const Plan& plan);

}  // namespace raftperf::run
