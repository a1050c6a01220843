// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "measure/bystanders.h"
#include "measure/cost_watch.h"
#include "measure/hooks/hook.h"
#include "measure/node_watch.h"

namespace raftperf::run {

struct UsageResults {
  std::vector<std::optional<load::NodeActivity>> activity;
  std::vector<record::NodeCostRecord> cost{};  ///< Lacks the per-operation metrics.
  EventList events{};                          ///< What the nodes' metrics showed.
};

/// Watches what the nodes and other local clusters use during the window.
class UsageHook final : public Hook {
 public:
  /// `report` receives the nodes' rows of each second.
  UsageHook(const SessionContext& context, NodeWatch::Second report);

  void window_started() override;
  void sampled() override;
  void window_ended() override;
  void drained() override { cost_.drained(); }

  /// Waits for the last readings.
  UsageResults finish();

  /// The cost for each operation. REQUIRES: `finish` was called, and the record has its
  /// window and its cluster.
  [[nodiscard]] std::vector<record::NodeCostRecord> cost(const record::RunRecord& record,
                                                         const load::Summary& summary) const;

  /// One event for each other cluster on this machine.
  [[nodiscard]] EventList other_clusters();

 private:
  const SessionContext& context_;
  cluster::Keepers members_;
  bool has_load_ = false;
  Bystanders bystanders_;
  CostWatch cost_;
  NodeWatch watch_;
};

}  // namespace raftperf::run
