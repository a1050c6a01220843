// SPDX-License-Identifier: Apache-2.0
//
// Reads a sample of a store's values back, and compares them with what was sent.
#pragma once

#include "check/write_audit.h"
#include "engine/key_pass.h"

namespace raftperf::run {

/// After the lists of keys have passed: completes `record` with the verdict on the contents, if the
/// protocol can read them. REQUIRES: `plan` has a key for each write. Blocks.
void read_back(RunPlan plan, const SentStream& sent, std::string_view protocol,
               const drivers::DriverFactory& factory, const Signals& signals,
               record::VerificationRecord& record);

}  // namespace raftperf::run
