// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "kubernetes/load/objects.h"
#include "measure/session_state.h"
#include "record/safety.h"

namespace raftperf::run {

/// The write check of a mix, whose deletions leave nothing to count: compares the revision of every
/// object with the last one that was acknowledged. `replicas` is what comparing the nodes showed.
/// Sets the record's `verification` and `safety`.
void check_objects(SessionState& state, load::Objects& objects,
                   const record::SafetyEvidence& replicas);

}  // namespace raftperf::run
