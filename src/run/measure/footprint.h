// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "measure/quota_guard.h"
#include "measure/session.h"
#include "plan/run_keys.h"

namespace raftperf::run {

/// What one session stores in a cluster: confines it to a key prefix, keeps it below the quota,
/// deletes it afterwards and reports what remains. One thread.
class Footprint {
 public:
  /// Assigns the key prefix to `plan`. All arguments must outlive this object.
  Footprint(const Plan& options, RunPlan& plan, Signals& user, const SessionCallbacks& callbacks);

  /// Whether the nodes' write counts cover this session's keys only.
  [[nodiscard]] bool has_prefix() const;
  /// Whether they cover a prefix that this session does not write.
  [[nodiscard]] bool counts_other_keys() const;
  /// The status source for probes that count this session's writes.
  [[nodiscard]] cluster::StatusSource status_protocol() const;

  /// Before the first write, once the plan has its nodes. An Error refuses the run. `monitor` must
  /// live until `clean_up`.
  Result<void> prepare(const cluster::Monitor* monitor);

  /// Every load on the cluster must obey these.
  Signals& signals() noexcept { return guard_ ? guard_->signals() : user_; }
  /// Set once the load has been told to stop short of the quota.
  [[nodiscard]] std::optional<load::Finding> quota_reached() const;

  /// Deletes the keys of a cluster that outlives the run, and adds what remains to the record's
  /// events. Also for a session that failed.
  void clean_up(record::RunRecord& record);

 private:
  /// Returns what stays in the cluster; empty if nothing does.
  std::string remove_keys(const record::RunRecord& record);

  const Plan& options_;
  const RunPlan& plan_;
  Signals& user_;
  const SessionCallbacks& callbacks_;
  std::string prefix_;
  std::optional<RunKeys> keys_;
  std::unique_ptr<QuotaGuard> guard_;
};

}  // namespace raftperf::run
