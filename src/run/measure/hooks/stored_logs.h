// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "measure/session_context.h"

namespace raftperf::run {

/// The offset in each node's log at which this run's part begins.
std::vector<std::uint64_t> log_starts(const SessionContext& context);

/// Stores each supervised node's log from its offset on in logs/. Returns the failures with the log
/// lines that explain them.
std::vector<record::FailureRecord> keep_logs(const SessionContext& context,
                                             const std::vector<std::uint64_t>& starts,
                                             std::vector<record::FailureRecord> failures);

}  // namespace raftperf::run
