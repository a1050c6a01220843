// SPDX-License-Identifier: Apache-2.0
//
// Copies what a session knows into its record.
#pragma once

#include <vector>

#include "measure/session_context.h"
#include "plan/plan.h"

namespace raftperf::run {

/// What the verdicts need to know of the plan and the load.
load::Surroundings planned_surroundings(const SessionContext& context);

/// The leader at the end of the load, and its changes.
void describe_leader(const SessionContext& context, record::RunRecord& record,
                     load::Surroundings& surroundings);

/// The event log, on the clock of the window.
void describe_events(const SessionContext& context, record::RunRecord& record,
                     const RunResult& result);

/// Several clients measure as well as the worst of them.
void describe_clients(const SessionContext& context, record::RunRecord& record,
                      const std::vector<ClientReport>& clients, load::Surroundings& surroundings);

/// What was measured, where, and with which settings.
void describe_run(const Plan& plan, const SessionContext& context, record::RunRecord& record,
                  const RunResult& result);

/// Completes a record that has failures, but no metrics.
void describe_failure_before_load(const Plan& plan, const SessionContext& context,
                                  record::RunRecord& record);

}  // namespace raftperf::run
