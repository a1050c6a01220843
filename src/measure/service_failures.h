// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "measure/session_state.h"

namespace raftperf::run {

/// Whether more requests got an error than an overload or chance explains.
bool has_refused(const load::Summary& summary);

/// Adds a failure to the record of an experiment's run if the cluster refused this load or hung in
/// it, and no other failure explains that. What overload can explain is no failure, because
/// experiments overload a cluster on purpose.
void note_service_failure(const RunResult& result, SessionState& state);

}  // namespace raftperf::run
