// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <vector>

#include "measure/session_state.h"

namespace raftperf::run {

/// Sets the record's `safety` from what the checks compared, and adds the findings that follow.
void judge_data(std::vector<record::CheckRecord> checks, SessionState& state,
                load::Surroundings& surroundings);

}  // namespace raftperf::run
