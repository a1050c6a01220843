// SPDX-License-Identifier: Apache-2.0
//
// Collects a session's evidence for the judge, and keeps its verdict in the record.
#pragma once

#include "judge/judge.h"
#include "measure/session_state.h"

namespace raftperf::run {

judge::Limits limits_of(const Plan& plan);

judge::Account account_of(const SessionState& state);

/// Of a load without faults.
void note_requests(const RunResult& result, SessionState& state);

/// One view for each node. Without a monitor, it shows only whether the node replies to a read,
/// and the call blocks until each has replied or timed out.
std::vector<cluster::NodeView> look_at_nodes(const SessionState& state);

/// Judges the evidence so far. A failure stays in the record, whatever the system does later.
judge::Verdict consult_judge(SessionState& state);

/// Why the run cannot pass, by the latest that is known of its nodes; empty if it can.
std::string doubt_of(SessionState& state);

/// Whether a failure in the record may have left the cluster impaired.
bool is_impaired(const record::RunRecord& record);

/// After the load: looks at the cluster until no rule waits any longer, or the user interrupts.
void await_verdict(SessionState& state);

/// Kills and starts these nodes, so that they show what is on their disks, and awaits the verdict.
void restart_nodes(const std::vector<int>& nodes, SessionState& state);

/// Notes in the record's events what the judge has excused.
void note_excused(const judge::Verdict& verdict, record::RunRecord& record);

}  // namespace raftperf::run
