// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "engine/run.h"
#include "record/run_record.h"

namespace raftperf::run {

/// What a run says of its client: workers, connections, CPU time.
void describe(const RunResult& result, record::ClientRecord& client);

}  // namespace raftperf::run
