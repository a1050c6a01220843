// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "plan/option_values.h"
#include "record/target.h"

namespace raftperf::run {

/// Only the limits that the user gave. REQUIRES, as the next: resolved options.
Result<analysis::Target> given_target(const Options& options);

/// The target of a run: those limits, in place of the same ones of its workload.
Result<analysis::Target> target_of(const Options& options);

}  // namespace raftperf::run
