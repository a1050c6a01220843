// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <deque>
#include <memory>
#include <utility>
#include <vector>

#include "measure/node_watch.h"
#include "measure/session_context.h"
#include "observe/node_cost.h"

namespace raftperf::run {

/// Joins what supervisors count with what the servers publish: into the rows of nodes.csv, and into
/// the record's `cost` and events. Called on the observer's thread until `finish`, and never waits
/// there.
class CostWatch {
 public:
  /// `context` must outlive it.
  CostWatch(const SessionContext& context, NodeWatch::Second report);

  void load_started();
  void window_started();
  void window_ended();
  void drained();
  /// The supervisors' rows of a second. They are reported once the metrics of that second are in.
  void add_second(std::int64_t second, const NodeSeconds& nodes);
  void report_ready();
  /// Tells the meters which nodes serve the load.
  void follow_leader();

  /// Waits for the last readings, and returns the totals and sizes. REQUIRES: `usage.whole()` was
  /// called.
  std::vector<record::NodeCostRecord> finish(const NodeWatch& usage);
  /// What the nodes' metrics showed. REQUIRES: `finish` was called.
  [[nodiscard]] const std::vector<record::EventRecord>& events() const { return events_; }
  /// Adds the metrics for each operation. REQUIRES: `finish` was called, and the record has its
  /// window and its cluster.
  [[nodiscard]] std::vector<record::NodeCostRecord> per_operation(
      const record::RunRecord& record, const load::Summary& summary) const;

 private:
  const SessionContext& context_;
  const NodeWatch::Second report_;
  std::vector<std::unique_ptr<observe::NodeMeter>> meters_;
  std::vector<observe::NodeEvidence> evidence_;
  std::vector<record::EventRecord> events_;
  std::deque<std::pair<std::int64_t, NodeSeconds>> pending_;
};

}  // namespace raftperf::run
