// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cluster/node_control.h"
#include "fault/round_trips.h"
#include "fault/schedule.h"
#include "fault/supervised_fault.h"

namespace raftperf::fault {

class EmulatedNetwork;

/// The means by which faults reach a cluster. All are borrowed.
struct Controls {
  cluster::NodeControl& nodes;
  cluster::EventLog& log;
  EmulatedNetwork* network = nullptr;  ///< Required for slow links.
  bool persistent = false;             ///< The cluster is used after the run.
};

/// Before the load: checks that the supervisors can apply the schedule, and syncs the newly formed
/// cluster's data if a power loss is planned.
Result<void> prepare_nodes(const Schedule& schedule, const cluster::Keepers& keepers);

/// One fault, applied to chosen nodes. One thread at a time; the calls block.
class Effect {
 public:
  /// `targets` are a link's two ends, or the nodes to hit. `fault` and `controls` are borrowed.
  Effect(const Fault& fault, std::vector<int> targets, const Controls& controls)
      : fault_(fault), targets_(std::move(targets)), controls_(controls) {}

  Result<void> inject();
  /// REQUIRES: `inject` succeeded.
  Result<void> heal();

  [[nodiscard]] const std::vector<int>& targets() const { return targets_; }
  /// Whether it is known to have had an effect. Dropped packets and delayed syncs are counted by
  /// `heal`.
  [[nodiscard]] bool confirmed() const { return confirmed_; }
  [[nodiscard]] const std::string& evidence() const { return evidence_; }

 private:
  [[nodiscard]] std::vector<Link> links() const;
  [[nodiscard]] std::map<int, std::string> for_targets(const std::string& command) const;
  Result<void> act(cluster::NodeControl::Action action);
  Result<void> supervise(const std::map<int, std::string>& commands);
  Result<void> halt();
  Result<void> drop_packets();
  Result<void> slow_links();
  void log(cluster::EventCode code) const;

  const Fault& fault_;
  const std::vector<int> targets_;
  const Controls& controls_;
  std::optional<SupervisedFault> supervised_;
  bool confirmed_ = false;
  std::string evidence_;
};

}  // namespace raftperf::fault
