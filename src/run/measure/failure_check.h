// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <vector>

#include "judge/judge.h"
#include "measure/hooks/fault_hook.h"
#include "measure/session_context.h"

namespace raftperf::run {

judge::Limits limits_of(const ClientPlan& plan);

judge::Account account_of(const SessionContext& context);

/// Collects a session's evidence for the judge, and keeps the failures that the judge finds. A
/// failure stays, whatever the system does later.
class FailureCheck {
 public:
  explicit FailureCheck(const SessionContext& context)
      : context_(context),
        evidence_{.limits = limits_of(context.plan),
                  .may_stop_slowly = context.plan.may_stop_slowly} {}

  /// Notes that the cluster has accepted a request.
  void note_served() { has_served_ = true; }
  /// Notes the requests of a load without faults.
  void note_requests(const RunResult& result, std::uint64_t leader_changes);
  /// Notes replicas that have stopped catching up, and consults the judge.
  void note_stuck(std::vector<record::StuckReplica> stuck);
  /// Takes effect when the judge is next consulted.
  void note_leaderless(const judge::LeaderlessGroups& groups) { evidence_.leaderless = groups; }

  /// Looks at the cluster until no rule waits any longer, or the user interrupts.
  FindingList after_load(const RunResult& result, const FaultResults& faults);
  FindingList after_verification(const RunResult& result, std::uint64_t leader_changes,
                                 bool is_access_denied);
  /// Tests with one write whether the cluster serves again. Failed operations are the expected
  /// result of a fault or an overload, so they do not show that.
  void try_final_write(const load::Summary& summary, bool is_access_denied);
  /// Decides whether the system is to blame for an error that ends the session. `is_unserving` says
  /// that the error is that of a cluster that serves no request.
  void after_error(const Error& error, bool is_unserving);
  /// Kills and starts these nodes, so that they show what is on their disks, and awaits the
  /// verdict.
  void restart_nodes(const std::vector<int>& nodes);

  /// Judges the evidence so far.
  judge::Verdict consult_judge();
  /// Why the run cannot pass, by the latest that is known of its nodes; empty if it can.
  std::string caveat();
  /// The failures in time order.
  [[nodiscard]] const std::vector<record::FailureRecord>& failures() const { return failures_; }
  /// Whether one of the failures may have left the cluster impaired.
  [[nodiscard]] bool is_impaired() const;

 private:
  void note_closed_ports(const std::vector<cluster::NodeView>& views);
  void take_look();
  void await_verdict();
  /// Returns the number of exits that it may explain. They remain failures, because the nodes
  /// themselves may have filled it.
  std::size_t note_full_shared_memory();

  const SessionContext& context_;
  judge::Evidence evidence_;
  std::vector<record::FailureRecord> failures_;
  /// The cluster has served a request, in this session or an earlier one.
  bool has_served_ = context_.plan.has_served;
  bool has_port_conflict_ = false;
};

/// Notes in the record's events what the judge has excused.
void note_excused(const judge::Verdict& verdict, record::RunRecord& record);

}  // namespace raftperf::run
