// SPDX-License-Identifier: Apache-2.0
//
// What a run does with the cluster that it measures: finds it and injects faults.
#pragma once

#include <condition_variable>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include "base/result.h"
#include "cluster/monitor.h"
#include "engine/worker_thread.h"
#include "host/host.h"
#include "host/keeper.h"
#include "load/time.h"
#include "record/run_record.h"

namespace raftperf::run {

struct Plan;

/// A cluster that runs, as it is found just before a run.
struct FoundCluster {
  std::shared_ptr<cluster::Monitor> monitor;  ///< None where the nodes do not tell their state.
  cluster::LeaderView leader;                 ///< Nobody where they do not tell.
  std::uint32_t nodes_down = 0;               ///< Did not answer: the run does without them.
  std::vector<std::string> members;  ///< Addresses of all voting members; empty if unknown.
};

/// Called once there is a leader and before anything is changed. An Error refuses the run.
using Admission = std::function<Result<void>(const std::shared_ptr<cluster::Monitor>&)>;

/// Waits until one of `nodes` leads, moves the leader to where `options` want it, and finds out
/// which nodes are missing. Nodes that do not tell their state only have to accept connections.
/// Blocks for seconds; `signals` shorten it. What a person should know goes to `notice`. The
/// error says why each node is not known to lead. `events` must outlive the result.
Result<FoundCluster> find_cluster(const Plan& options, const std::vector<net::Endpoint>& nodes,
                                  cluster::EventLog& events, const Signals& signals,
                                  const cluster::Notice& notice, const Admission& admit);

/// A fault that a run plans.
struct Fault {
  enum class Kind : std::uint8_t {
    kStop,  ///< SIGSTOP, and SIGCONT after `length`.
    kKill,  ///< SIGKILL, and a new start on its data after `length`, if there is one.
  };
  enum class Victim : std::uint8_t { kLeader, kFollower };

  Kind kind = Kind::kStop;
  Victim victim = Victim::kLeader;
  load::Duration after{0};  ///< The start of the window.
  std::optional<load::Duration> length;

  /// `kill-leader@5s`, `stop-leader@5s+500ms`: what, when, and for how long.
  static Result<Fault> parse(std::string_view text);

  /// Whether it can happen in a window of this length, to a cluster of so many nodes.
  [[nodiscard]] Result<void> check(load::Duration window, int nodes) const;
};

/// Does it in a thread of its own, at its time, or as soon after it as there is a leader. It hits
/// the node that leads or follows then. What is done is a planned event, and so is what follows
/// from it, until this object is destroyed. Whatever ends the run early, a stopped node is
/// continued, and a killed one started again where the cluster is used after the run.
class FaultInjector {
 public:
  /// What of the cluster is used after the run.
  enum class Afterwards : std::uint8_t { kNothing, kAllNodes };

  /// Nodes, monitor and log must outlive it. Thread-safe, as they are.
  FaultInjector(const Fault& fault, cluster::NodeControl& nodes, Afterwards afterwards,
                const cluster::Monitor& monitor, cluster::EventLog& log);
  FaultInjector(const FaultInjector&) = delete;
  FaultInjector& operator=(const FaultInjector&) = delete;
  ~FaultInjector();

  /// The time runs from now on. Does not block.
  void window_started();

  /// What became of the fault.
  struct Outcome {
    bool happened = false;
    std::uint64_t leader_changes_before = 0;  ///< As the monitor counts them.
    std::string problem;                      ///< Why it did not happen.
  };
  /// To be called once the load is over: a fault that has not begun by now never does.
  Outcome settle();

 private:
  void run();
  /// Waits for a leader to choose by; none if the run ended first.
  std::optional<int> choose_victim();
  void relieve(int node);
  /// Whether there is nothing more to wait for. REQUIRES: mutex_ held.
  [[nodiscard]] bool is_over() const { return ending_ || (settled_ && !outcome_.happened); }
  /// False if the run ended first.
  bool wait_until(std::chrono::steady_clock::time_point time);

  const Fault fault_;
  cluster::NodeControl& nodes_;
  const Afterwards afterwards_;
  const cluster::Monitor& monitor_;
  cluster::EventLog& log_;

  std::mutex mutex_;
  std::condition_variable changed_;
  std::optional<std::chrono::steady_clock::time_point> window_start_;  // GUARDED_BY mutex_
  Outcome outcome_{.problem = "the run ended first"};                  // GUARDED_BY mutex_
  bool settled_ = false;                                               // GUARDED_BY mutex_
  bool ending_ = false;                                                // GUARDED_BY mutex_
  std::thread thread_;
};

}  // namespace raftperf::run
