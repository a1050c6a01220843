// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>

#include "groups/steps.h"
#include "groups/watch.h"
#include "judge/evidence.h"
#include "measure/session_context.h"

namespace raftperf::run {

/// The state of the groups when a wait for their leaders ended.
judge::LeaderlessGroups leaderless_of(const groups::Leaders& leaders, double waited_s);

/// Starts the plan's Raft groups in steps, while the nodes' machines have room for them.
class GroupStart {
 public:
  /// `probes` and `record` are borrowed.
  GroupStart(const SessionContext& context, const cluster::Probes& probes,
             record::GroupsRecord& record)
      : context_(context), probes_(probes), record_(record) {}

  /// Returns once all groups have a leader, and those of idle groups are spread. On nodes that have
  /// served before, it only waits for the leaders. An Error of kind kRefused says that the count
  /// does not fit, and which did.
  Result<void> run();

  /// After an Error: the groups that elected no leader, if that was its cause.
  [[nodiscard]] const judge::LeaderlessGroups& leaderless() const { return leaderless_; }

 private:
  using Clock = std::chrono::steady_clock;

  Result<void> take_step(std::uint32_t count);
  Result<void> await_leaders(std::uint32_t count);
  Result<void> spread_leaders(std::uint32_t count);
  Result<void> await_quiescence(std::uint32_t count);
  /// Pauses between two looks. An Error ends the start at once.
  Result<void> pause();
  [[nodiscard]] Result<groups::Free> read_free() const;
  [[nodiscard]] bool lacks_cpu() const;
  [[nodiscard]] Error does_not_fit(const std::string& resource) const;

  const SessionContext& context_;
  const cluster::Probes& probes_;
  record::GroupsRecord& record_;
  groups::Free at_first_;
  Clock::time_point next_check_{};
  judge::LeaderlessGroups leaderless_;
};

}  // namespace raftperf::run
