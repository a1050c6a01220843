// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "plan/option_values.h"
#include "plan/plan.h"

namespace raftperf::run {

/// Whether each request has room for an identity that a server's ledger can record.
bool carries_identity(const Plan& plan);

/// Plans `--check writes`, or says why this system or workload cannot have it.
Result<void> plan_write_check(const Options& options, Plan& plan);

}  // namespace raftperf::run
