// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "plan/option_values.h"
#include "record/target.h"

namespace raftperf::run {

/// Only the limits that the user set. REQUIRES: `options` are resolved.
Result<analysis::Target> given_target(const Options& options);

/// The target of a run: its workload's limits, overridden by those that the user set.
/// REQUIRES: `options` are resolved.
Result<analysis::Target> target_of(const Options& options);

}  // namespace raftperf::run
