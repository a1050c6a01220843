// SPDX-License-Identifier: Apache-2.0
//
// Shows which replicas have caught up where the nodes list their keys, but report no leader and no
// log index: those that list a marker which was written after the load.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "cluster/cluster_probe.h"
#include "load/write_numbers.h"

namespace raftperf::run {

struct ListedCluster {
  /// Returns the keys in a node's own copy.
  std::function<Result<wire::AppliedWrites>(std::size_t node, std::chrono::milliseconds timeout)>
      list;
  /// Writes the key with this number through any node.
  std::function<Result<void>(std::uint64_t number)> write;
  std::size_t nodes = 0;
  std::uint64_t first_marker = 0;  ///< Above the numbers of all writes that were sent.
};

class MarkedReplicas {
 public:
  explicit MarkedReplicas(ListedCluster cluster) : cluster_(std::move(cluster)) {}

  /// As `ClusterProbe::look`. A node's index is its newest marker, and the first node to list the
  /// newest of all stands for the leader. It writes markers until one is listed.
  std::vector<cluster::NodeView> look(std::chrono::milliseconds timeout);
  /// The markers so far no longer show that a replica has caught up.
  void expire_markers();

  [[nodiscard]] const ListedCluster& cluster() const { return cluster_; }
  /// Any of them may be missing from a list.
  [[nodiscard]] load::SentWrites markers() const;
  /// Why no node lists a marker.
  [[nodiscard]] const std::string& problem() const { return problem_; }

 private:
  void write_marker();
  [[nodiscard]] cluster::NodeView view_of(std::size_t node, std::chrono::milliseconds timeout);

  ListedCluster cluster_;
  std::uint64_t written_ = 0;
  std::uint64_t expired_ = 0;
  std::chrono::steady_clock::time_point marker_due_{};
  std::optional<std::size_t> foremost_;
  std::string problem_ = "no node applied a write after the run";
};

}  // namespace raftperf::run
