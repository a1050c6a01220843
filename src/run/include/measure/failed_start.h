// SPDX-License-Identifier: Apache-2.0
//
// A start or a stop that failed, as an error and as a record.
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

/// Adds the crashes at the stop of a run's own cluster to its stored result.
void add_failed_stop(const Plan& plan, const cluster::FailedStop& stop, SessionResult& result);

/// Writes the record of such crashes for a cluster that served several runs.
/// REQUIRES: there are some.
SessionResult record_failed_stop(const Plan& plan, const cluster::FailedStop& stop);

/// Writes the error's logs to `folder`/logs.
Result<void> write_logs(const SessionError& error, const std::filesystem::path& folder);

}  // namespace raftperf::run
