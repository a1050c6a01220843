// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "analysis/findings.h"
#include "base/table.h"

namespace raftperf::report {

/// What an operation costs each system at the common rate, beyond its CPU time. No rows without
/// such a rate or any cost metric.
Table common_cost_table(const analysis::Answer& answer);

}  // namespace raftperf::report
