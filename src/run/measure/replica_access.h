// SPDX-License-Identifier: Apache-2.0
//
// How the checks of the data reach the nodes after the load. Every request blocks.
#pragma once

#include <functional>
#include <string_view>

#include "check/verification.h"
#include "engine/key_pass.h"
#include "measure/failure_check.h"
#include "measure/session_context.h"

namespace raftperf::run {

/// Why no check may ask the nodes; empty if they may.
std::string_view why_not_verified(const SessionContext& context);

/// Whether the user or a plan has set this option.
bool is_option_given(const ClientPlan& plan, std::string_view name);

/// A random `Operation::stream`.
std::uint64_t new_stream();

Patience patience_of(const SessionContext& context, const FailureCheck& failures);

/// Tells the verification who the members are now, and how long to wait for them. Returns their
/// number.
std::size_t follow_members(const SessionContext& context, const FailureCheck& failures,
                           Verification& verification);

/// The plan, with the node that leads now.
RunPlan at_leader(const SessionContext& context, RunPlan plan);

/// Runs the pass with the requests of `plan`. An error has no credentials.
Result<void> visit_at_leader(const SessionContext& context, const RunPlan& plan,
                             const KeyPass& pass);

/// Writes keys whose values follow from their numbers and `stream`. Returns the number of attempts
/// of unknown outcome. An error has no credentials.
Result<std::uint64_t> write_own_keys(const SessionContext& context, const RunPlan& plan,
                                     NumberRun keys, std::uint64_t stream);

/// Commits one write when it is called, since the status probe of a store may have no way to.
std::function<Result<void>()> key_committer(const SessionContext& context, const RunPlan& plan);

/// Access to nodes that report no status. Markers begin at the first number of `plan`.
ListedCluster listed_cluster(const SessionContext& context, const cluster::StatusSource& source,
                             const RunPlan& plan);

}  // namespace raftperf::run
