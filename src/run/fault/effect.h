// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "cluster/monitor.h"
#include "cluster/node_control.h"
#include "fault/fault_plan.h"
#include "fault/kind.h"
#include "fault/round_trips.h"
#include "fault/snapshot_watch.h"
#include "fault/supervised_fault.h"
#include "record/fault_record.h"

namespace raftperf::fault {

class EmulatedNetwork;

/// The means by which faults reach a cluster. Pointers and references are borrowed.
struct Controls {
  cluster::NodeControl& nodes;
  cluster::EventLog& log;
  const cluster::Monitor* monitor = nullptr;  ///< Null if the nodes do not report their leader.
  EmulatedNetwork* network = nullptr;         ///< Required for slow links.
  bool persistent = false;                    ///< The cluster is used after the run.
  std::vector<net::Endpoint> clients{};       ///< Where clients connect, for each node.
  cluster::StatusSource status{};
  std::vector<net::Endpoint> status_nodes{};
  SnapshotSource snapshots{};   ///< Its clients include the spare nodes.
  std::string snapshot_file{};  ///< SystemDescriptor::Snapshots::file.
  /// Removes the run's credentials from a text.
  std::function<std::string(std::string)> redact = std::identity();
  /// Whether the run waits for a step no longer: it was interrupted, or its load ended long ago.
  cluster::Interrupted is_overdue = [] { return false; };
  cluster::Interrupted is_interrupted = [] { return false; };
  std::vector<std::string> peers{};  ///< RunningNodes::peers.
  std::chrono::nanoseconds patience = FaultPlan().patience;
  std::uint64_t seed = 0;
  bool has_learners = true;
};

/// The injection of a fault, its removal, or a step of a procedure.
struct Step {
  std::chrono::steady_clock::time_point time;
  std::uint64_t leader_changes = 0;  ///< The monitor's count at that time.
  std::uint64_t elections = 0;       ///< The monitor's count of elections at that time.
  record::FaultRecord record;        ///< Lacks its time and the effect on the load.
  /// The step is what the fault is meant to measure, and so must fall within the load. Other steps
  /// complete it.
  bool is_event = false;

  /// `monitor` may be null.
  static Step now(const cluster::Monitor* monitor);
};

/// One fault, applied to chosen nodes. One thread at a time; the calls block.
class Effect {
 public:
  /// `targets` are a link's two ends, or the nodes to hit. `fault` and `controls` are borrowed.
  Effect(const Fault& fault, std::vector<int> targets, const Controls& controls);
  Effect(const Effect&) = delete;
  Effect& operator=(const Effect&) = delete;
  virtual ~Effect() = default;

  /// An Error means that there is no fault to remove.
  virtual Result<void> inject() = 0;
  /// REQUIRES: `inject` succeeded.
  virtual Result<void> heal() { return {}; }

  /// Whether its target takes no part in the cluster meanwhile. Any thread may ask.
  [[nodiscard]] virtual bool removes_node() const { return fault_.kind().halts; }
  /// Whether the fault is removed when the load ends before its length is over.
  [[nodiscard]] virtual bool heals_after_load() const { return true; }

  [[nodiscard]] const std::vector<int>& targets() const { return targets_; }
  /// What the kind knows of each step. `heal` may complete the injection, for example with a count
  /// of dropped packets.
  [[nodiscard]] const record::FaultRecord& injection() const { return injection_; }
  [[nodiscard]] const record::FaultRecord& healing() const { return healing_; }
  /// The steps of a procedure that `inject` has carried out; they replace `injection`.
  [[nodiscard]] const std::vector<Step>& steps() const { return steps_; }
  /// Logs an event of this injection.
  void log(cluster::EventCode code, std::optional<int> node, std::string detail);
  /// After `inject` has failed: logs the end of what it had logged as injected.
  void withdraw();

 protected:
  /// The link, or all links of the single target.
  [[nodiscard]] std::vector<Link> links() const;
  [[nodiscard]] std::map<int, std::string> for_targets(const std::string& command) const;
  /// On all targets at once.
  Result<void> act(cluster::NodeControl::Action action);
  /// Has each node's supervisor apply its command until `undo_supervised`, or until this process
  /// ends.
  Result<void> supervise(const std::map<int, std::string>& commands);
  /// The number of packets or calls affected; 0 if nothing is supervised.
  Result<std::uint64_t> undo_supervised();
  /// `undo_supervised`, whose count confirms the injection: "412 packets dropped".
  Result<void> undo_and_confirm(std::string_view counted);
  void log(cluster::EventCode code);

  const Fault& fault_;
  const std::vector<int> targets_;
  const Controls& controls_;
  const int id_;
  record::FaultRecord injection_;
  record::FaultRecord healing_;
  std::vector<Step> steps_;

 private:
  std::optional<SupervisedFault> supervised_;
  bool was_injected_ = false;
};

/// The factory function for `Kind::make`.
template <typename Derived>
std::unique_ptr<Effect> make_effect(const Fault& fault, std::vector<int> targets,
                                    const Controls& controls) {
  return std::make_unique<Derived>(fault, std::move(targets), controls);
}

}  // namespace raftperf::fault
