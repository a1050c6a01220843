// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <vector>

#include "measure/session_context.h"

namespace raftperf::run {

/// Computes the record's `safety` from what the checks compared, and adds the findings that follow.
record::SafetyRecord judge_data(std::vector<record::CheckRecord> checks,
                                const SessionContext& context,
                                const record::VerificationRecord& counts,
                                load::Surroundings& surroundings);

}  // namespace raftperf::run
