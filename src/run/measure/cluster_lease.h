// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <optional>
#include <utility>

#include "cluster/cluster.h"
#include "measure/session.h"
#include "plan/place.h"

namespace raftperf::fault {
class EmulatedNetwork;
}

namespace raftperf::run {

/// The longest that one run of the plan may take on a fleet.
std::chrono::seconds limit_of(const Plan& plan);

/// Owns the nodes that measurements start and the connections to their machines. The nodes stop
/// with this object at the latest. One thread.
class ClusterLease {
 public:
  /// Both are borrowed.
  ClusterLease(const Place& place, const Signals& signals) : place_(place), signals_(signals) {}
  ClusterLease(const ClusterLease&) = delete;
  ClusterLease& operator=(const ClusterLease&) = delete;
  ~ClusterLease() { release(); }

  /// Connects to the machines. The connections stay open as long as the system stays the same.
  Result<void> open(const Plan& plan);
  /// Opens, and creates the network that the plan's nodes will start in, or gives the existing one
  /// the plan's round trips. It lasts until `release`.
  Result<std::shared_ptr<fault::EmulatedNetwork>> emulate_network(const Plan& plan);
  /// Opens, and starts the plan's nodes unless this object holds some. `events` may be null.
  Result<cluster::RunningNodes> start_nodes(const Plan& plan, const SessionCallbacks& callbacks,
                                            cluster::EventLog* events);
  /// Once after `start_nodes` has failed: what the nodes did, if the cause may be theirs.
  std::optional<cluster::FailedStart> take_failed_start() {
    return std::exchange(failed_start_, std::nullopt);
  }
  /// Stops the nodes, if there are any.
  void release();
  /// Once after that: the nodes that crashed at it.
  cluster::FailedStop take_failed_stop() { return std::exchange(failed_stop_, {}); }
  /// Also drops the connections.
  void close() {
    release();
    cluster_.reset();
  }

  [[nodiscard]] bool has_nodes() const noexcept { return started_.has_value(); }
  /// Empty unless it `has_nodes`.
  [[nodiscard]] cluster::RunningNodes nodes() const {
    return started_.value_or(cluster::RunningNodes());
  }
  /// Null unless `emulate_network` has created one.
  [[nodiscard]] fault::EmulatedNetwork* network() const noexcept { return network_.get(); }
  /// Shared ownership of `network()`, for a thread that may outlast `release`.
  [[nodiscard]] std::shared_ptr<fault::EmulatedNetwork> shared_network() const { return network_; }
  /// REQUIRES: `open` has succeeded.
  cluster::Cluster& opened() { return *cluster_; }
  [[nodiscard]] const Place& place() const noexcept { return place_; }
  [[nodiscard]] cluster::Interrupted interrupted() const {
    return [this] { return signals_.stopping(); };
  }

 private:
  const Place& place_;
  const Signals& signals_;
  std::optional<cluster::Cluster> cluster_;
  std::optional<cluster::RunningNodes> started_;
  std::optional<cluster::FailedStart> failed_start_;
  cluster::FailedStop failed_stop_;
  std::shared_ptr<fault::EmulatedNetwork> network_;
};

}  // namespace raftperf::run
