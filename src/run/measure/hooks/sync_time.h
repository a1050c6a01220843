// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <map>

#include "fault/supervised_fault.h"
#include "measure/session_context.h"

namespace raftperf::run {

/// Refuses a new cluster whose writes escape the delay. `write` makes one write. The result says
/// whether that write waited for its sync.
Result<record::SyncTimeRecord> confirm_sync_time(const SessionContext& context,
                                                 const std::function<Result<void>()>& write);

/// Whether writes were faster than a sync. A slow first write can pass `confirm_sync_time` without
/// having waited for one.
bool have_syncs_escaped(const ClientPlan& plan, const load::Summary& summary);

/// Delays the nodes' syncs by the plan's sync time, and measures by how much.
class SyncDelay {
 public:
  explicit SyncDelay(const SessionContext& context) : context_(context) {}

  /// Starts the delay. REQUIRES: called before the warm-up.
  Result<void> delay();

  /// Starts to count and time the syncs.
  Result<void> start();

  /// Completes `measured`, and returns it. REQUIRES: `start` has succeeded.
  record::SyncTimeRecord finish(record::SyncTimeRecord measured);

  /// The load's entries over all of the node's syncs. Unknown with faults, since a node may then
  /// miss entries. REQUIRES: `finish` was called.
  [[nodiscard]] std::optional<double> entries_per_sync(int node,
                                                       const record::RunRecord& run) const;

 private:
  const SessionContext& context_;
  std::optional<fault::SupervisedFault> delay_;
  std::optional<fault::SupervisedFault> limit_;
  std::optional<fault::SupervisedFault> count_;
  std::optional<fault::SupervisedFault> held_;
  std::map<int, std::uint64_t> syncs_by_node_;
};

}  // namespace raftperf::run
