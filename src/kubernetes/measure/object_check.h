// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "kubernetes/load/objects.h"
#include "measure/session_state.h"
#include "record/safety.h"

namespace raftperf::run {

/// The write check of a mix, whose deletions leave nothing to count: compares the revision of every
/// object with the last one that was acknowledged. Completes the record's `verification`.
record::CheckRecord check_objects(SessionState& state, load::Objects& objects);

}  // namespace raftperf::run
