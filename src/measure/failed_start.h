// SPDX-License-Identifier: Apache-2.0
//
// A start that failed, as an error and as a record.
#pragma once

#include <filesystem>

#include "cluster/failed_start.h"
#include "measure/outcome.h"
#include "plan/plan.h"

namespace raftperf::run {

/// Completes the error of a session whose nodes did this at their start. A crash becomes a record.
SessionResult after_failed_start(const Plan& plan, SessionError error,
                                 const cluster::FailedStart& start);

/// Writes the record of a run in which the system failed at its start, with the nodes' logs.
/// REQUIRES: the error is kNotStarted.
SessionResult record_failed_start(const Plan& plan, const SessionError& error);

/// Writes the error's logs to `folder`/logs.
Result<void> write_logs(const SessionError& error, const std::filesystem::path& folder);

}  // namespace raftperf::run
