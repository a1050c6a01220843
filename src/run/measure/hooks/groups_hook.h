// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>

#include "groups/watch.h"
#include "judge/evidence.h"
#include "measure/session_context.h"

namespace raftperf::run {

/// Starts a run's Raft groups, and follows their leaders. REQUIRES: the plan has several.
class GroupsHook {
 public:
  explicit GroupsHook(const SessionContext& context)
      : context_(context),
        record_{.count = context.plan.groups.count, .active = context.plan.groups.active} {}

  /// As `GroupStart::run`. REQUIRES: nothing with an identity or a key has been written.
  Result<void> start();
  /// Notes the leaders. With faults, it watches them from now on.
  Result<void> before_load();
  /// Waits for groups without a leader. REQUIRES: the faults are over.
  void after_load(const std::vector<record::FaultRecord>& faults,
                  const load::Surroundings& surroundings);
  /// Adds what the nodes used. REQUIRES: `run` has its costs and counts.
  void take_costs(const record::RunRecord& run);

  [[nodiscard]] const record::GroupsRecord& record() const { return record_; }
  [[nodiscard]] const judge::LeaderlessGroups& leaderless() const { return leaderless_; }

 private:
  [[nodiscard]] Result<cluster::Probes> make_probes() const;

  const SessionContext& context_;
  record::GroupsRecord record_;
  cluster::Probes probes_;
  groups::Leaders before_;
  std::optional<groups::Watch> watch_;
  judge::LeaderlessGroups leaderless_;
};

}  // namespace raftperf::run
