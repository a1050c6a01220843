// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "kubernetes/measure/compaction_hook.h"
#include "kubernetes/measure/lease_watch.h"
#include "kubernetes/measure/watch_hook.h"
#include "measure/failure_check.h"
#include "measure/hooks/diagnosis_hook.h"
#include "measure/hooks/fault_hook.h"
#include "measure/hooks/flamegraph_hook.h"
#include "measure/hooks/follower_lag_hook.h"
#include "measure/hooks/groups_hook.h"
#include "measure/hooks/machine_hook.h"
#include "measure/hooks/membership.h"
#include "measure/hooks/network_hook.h"
#include "measure/hooks/preloaded_state.h"
#include "measure/hooks/progress_hook.h"
#include "measure/hooks/sync_time.h"
#include "measure/hooks/usage_hook.h"
#include "measure/session_outputs.h"

namespace raftperf::run {

/// The optional features of a session, in the order in which they run. It hands each its inputs,
/// and puts what it returns into the context, the record and the facts for the verdicts. The stages
/// are called in the order of their declaration, and an Error ends the session.
class SessionHooks {
 public:
  /// All arguments are borrowed.
  SessionHooks(SessionContext& context, FailureCheck& failures, SessionOutputs& outputs,
               record::RunRecord& record);

  /// The nodes run; their leader is not known yet.
  Result<void> nodes_known();
  /// The leader is placed and the key prefix exists. Writes are not counted yet.
  Result<void> cluster_ready();
  Result<void> before_load();
  /// The hooks that follow the load.
  [[nodiscard]] const std::vector<Hook*>& active() const { return active_; }
  /// Ends the faults and the observers, before the writes are verified.
  void after_load(const RunResult& result, load::Surroundings& surroundings);
  /// The writes are verified, and the run's keys still exist. Returns what further checks compared.
  std::vector<record::CheckRecord> check_data(const RunResult& result,
                                              load::Surroundings& surroundings);
  /// The verdicts are set, and the rest of the record is complete.
  void describe(const RunResult& result);
  /// Cleans up a cluster that outlives the session, also after an Error. Returns what stays there.
  std::vector<std::string> clean_up();

  /// Where this run begins in each node's log.
  [[nodiscard]] const std::vector<std::uint64_t>& log_offsets() const { return log_starts_; }

  /// Whether the Error of `cluster_ready` is that the cluster serves no request.
  [[nodiscard]] bool is_unserving() const { return is_unserving_; }
  /// Whether the leader's log may explain that Error.
  [[nodiscard]] bool log_may_explain() const { return log_may_explain_; }

 private:
  Result<void> run_preflight();
  Result<void> preload();
  Result<void> start_object_hooks();
  void finish_observers(const RunResult& result, load::Surroundings& surroundings);
  void finish_faults(const RunResult& result, load::Surroundings& surroundings);
  void finish_object_hooks(const RunResult& result, load::Surroundings& surroundings);

  SessionContext& context_;
  FailureCheck& failures_;
  SessionOutputs& outputs_;
  record::RunRecord& record_;
  bool is_unserving_ = false;
  bool log_may_explain_ = false;

  // Results that a later stage needs.
  std::vector<std::uint64_t> log_starts_;
  std::shared_ptr<load::Objects> objects_;
  std::function<void(load::WorkerOptions&)> hook_without_watchers_;
  std::optional<record::CheckRecord> watch_check_;
  MachineUsage machine_usage_;
  diagnose::Observations observations_;
  load::Surroundings before_checks_;

  // They end from the last to the first, so faults are removed while the membership is still
  // followed.
  std::optional<DiagnosisHook> diagnosis_;
  std::optional<FlamegraphHook> flamegraphs_;
  std::optional<LeaseWatch> leases_;
  std::optional<PreloadedState> state_;
  std::optional<NetworkHook> network_;
  std::optional<FollowerLagHook> follower_lag_;
  std::optional<MembershipWatch> membership_;
  std::optional<CompactionHook> compaction_;
  std::optional<WatchHook> watches_;
  std::optional<SyncDelay> sync_delay_;
  std::optional<GroupsHook> groups_;
  std::optional<FaultHook> faults_;
  std::optional<MachineHook> machine_;
  std::optional<UsageHook> usage_;
  ProgressHook progress_;
  std::vector<Hook*> active_{&progress_};
};

}  // namespace raftperf::run
