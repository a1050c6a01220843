// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "kubernetes/load/objects.h"
#include "measure/session_context.h"

namespace raftperf::run {

/// The write check of a mix, whose deletions leave nothing to count: compares the revision of every
/// object with the last one that was acknowledged. Completes `record`.
record::CheckRecord check_objects(const SessionContext& context, load::Objects& objects,
                                  record::VerificationRecord& record);

}  // namespace raftperf::run
