// SPDX-License-Identifier: Apache-2.0
//
// Copies what a session knows into its record.
#pragma once

#include <vector>

#include "measure/session_state.h"

namespace raftperf::run {

/// The leader at the end of the load, and its changes.
void describe_leader(SessionState& state, load::Surroundings& surroundings);

/// The event log, on the clock of the window.
void describe_events(SessionState& state, const RunResult& result);

/// Several clients measure as well as the worst of them.
void describe_clients(SessionState& state, const std::vector<ClientReport>& clients,
                      load::Surroundings& surroundings);

/// What was measured, where, and with which settings.
void describe_run(SessionState& state, const RunResult& result);

/// Completes a record that has failures, but no figures.
void describe_failure_before_load(SessionState& state);

}  // namespace raftperf::run
