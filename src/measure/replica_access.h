// SPDX-License-Identifier: Apache-2.0
//
// How the checks of the data reach the nodes after the load. Every request blocks.
#pragma once

#include <functional>
#include <string_view>
#include <vector>

#include "check/verification.h"
#include "engine/key_pass.h"
#include "measure/session_state.h"

namespace raftperf::run {

/// Why no check may ask the nodes; empty if they may.
std::string_view why_not_verified(const SessionState& state);

/// Whether the user or a plan has set this option.
bool is_option_given(const Plan& plan, std::string_view name);

/// A random `Operation::stream`.
std::uint64_t new_stream();

Patience patience_of(SessionState& state);

/// Tells the verification who the members are now, and how long to wait for them. Returns their
/// number.
std::size_t follow_members(SessionState& state, Verification& verification);

/// Hands replicas that have stopped catching up to the judge.
void note_stuck(std::vector<record::StuckReplica> stuck, SessionState& state);

/// The plan, with the node that leads now.
RunPlan at_leader(const SessionState& state, RunPlan plan);

/// Runs the pass with the requests of `plan`. An error has no credentials.
Result<void> visit_at_leader(const SessionState& state, const RunPlan& plan, const KeyPass& pass);

/// Writes keys whose values follow from their numbers and `stream`. Returns the number of attempts
/// of unknown outcome. An error has no credentials.
Result<std::uint64_t> write_own_keys(SessionState& state, const RunPlan& plan, NumberRun keys,
                                     std::uint64_t stream);

/// Commits one write when it is called, since the status probe of a store may have no way to.
std::function<Result<void>()> key_committer(const SessionState& state, const RunPlan& plan);

/// For nodes that report no status. Markers begin at the first number of `plan`.
ListedCluster listed_cluster(const SessionState& state, const cluster::StatusSource& source,
                             const RunPlan& plan);

}  // namespace raftperf::run
