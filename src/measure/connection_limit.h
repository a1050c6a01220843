// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "measure/session_state.h"

namespace raftperf::run {

/// Opens as many connections to `node` as the run needs. If the server keeps fewer, lowers an
/// in-flight cap that the user did not choose, or returns an Error that names limit and option.
Result<void> fit_connections(SessionState& state, std::uint32_t node);

/// Corrects the record's `max_inflight` if it was lowered.
void record_connection_limit(SessionState& state);

}  // namespace raftperf::run
