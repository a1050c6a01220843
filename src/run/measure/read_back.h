// SPDX-License-Identifier: Apache-2.0
//
// Reads a store's values back from each node, and compares them with what was sent.
#pragma once

#include <vector>

#include "check/expected_keys.h"
#include "measure/failure_check.h"
#include "measure/session_context.h"

namespace raftperf::run {

/// Whether the profile has a read for the keys that it sets.
bool can_read_keys(const SessionContext& context);
/// Whether that read should return the bytes that were sent.
bool can_compare_contents(const SessionContext& context);

/// Writes `kOverwrittenKey` twice, since a load with a key for each write cannot show a lost
/// update. Returns the stream of the value that it must now have; none if that is not known.
/// Blocks.
std::optional<std::uint64_t> overwrite_key(const SessionContext& context, const RunPlan& plan);

/// Reads as a client does, and then from each other node that serves reads. `caught_up` are the
/// nodes whose lists have all these keys. The first number of `plan` must be an unused key. Adds
/// any violation to `record`. Blocks for up to `--check-timeout`, and for reads that fail.
/// REQUIRES: `can_read_keys`.
record::CheckRecord read_back(const SessionContext& context, const FailureCheck& failures,
                              RunPlan plan, const ExpectedKeys& expected,
                              const std::vector<int>& caught_up,
                              record::VerificationRecord& record);

}  // namespace raftperf::run
