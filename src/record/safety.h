// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>

#include "record/run_record.h"

namespace raftperf::record {

struct StuckReplica {
  int node = 0;
  std::string state;  ///< "does not respond"
};

/// What the safety verdict needs beside the write counts.
struct SafetyEvidence {
  bool sole_writer = false;      ///< No other client's or earlier load's write can be in the count.
  bool replicas_differ = false;  ///< Equal write counts with different checksums.
  std::string unconfirmed{};     ///< Why the replicas are not known to agree; empty if they are.
  std::vector<StuckReplica> stuck{};
  std::uint64_t unidentified = 0;  ///< Writes applied during the run beside its identified ones.
};

/// `ok` only if the counts leave no room for a lost write, `violated` only if they prove a fault.
SafetyRecord judge_safety(const VerificationRecord& counts, const SafetyEvidence& evidence);

/// The worse of two checks' verdicts, or both where they agree.
SafetyRecord combine(const SafetyRecord& first, const SafetyRecord& second);

/// The verdict for a record written before it had the field `safety`.
SafetyRecord derive_safety(const RunRecord& record);

}  // namespace raftperf::record
