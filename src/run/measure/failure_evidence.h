// SPDX-License-Identifier: Apache-2.0
//
// What a failed run keeps beyond what every run does. docs/FAILURES.md lists it.
#pragma once

#include <cstdint>
#include <vector>

#include "measure/session_context.h"
#include "measure/session_outputs.h"

namespace raftperf::run {

/// Writes the nodes' roles, their longer and merged logs and their stack traces, and has their
/// supervisors keep their private files. That may end a hung node of a fresh cluster.
/// `log_starts` has the offset at which this run began in each node's log.
std::vector<record::EvidenceRecord> keep_evidence(const SessionContext& context,
                                                  const record::RunRecord& record,
                                                  const std::vector<std::uint64_t>& log_starts,
                                                  SessionOutputs& outputs);

}  // namespace raftperf::run
