// SPDX-License-Identifier: Apache-2.0
#include "record/cost.h"

#include <utility>

namespace raftperf::record {
namespace {

template <typename T>
std::optional<T> mean_of(const std::vector<NodeCostRecord>& nodes, std::string_view role,
                         std::optional<T> NodeCostRecord::*number) {
  T sum = 0;
  T count = 0;
  for (const NodeCostRecord& node : nodes) {
    if (const std::optional<T>& value = node.*number; value && node.role == role) {
      sum += *value;
      ++count;
    }
  }
  return count > 0 ? std::optional(sum / count) : std::nullopt;
}

}  // namespace

std::optional<double> per_operation(std::optional<double> per_s, const WindowRecord& window) {
  return per_s && window.achieved_per_s > 0 ? std::optional(*per_s / window.achieved_per_s)
                                            : std::nullopt;
}

std::vector<NodeCostRecord> derive_cost(const RunRecord& record) {
  const ClusterRecord& cluster = record.cluster;
  std::vector<NodeCostRecord> nodes(
      std::max(cluster.nodes.size(), cluster.server_cpu_share.size()));
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    if (cluster.leader_at_start && cluster.leader_changes == 0) {
      nodes[i].role = std::cmp_equal(i, *cluster.leader_at_start) ? kLeaderRole : kFollowerRole;
    }
    if (i >= cluster.server_cpu_share.size()) {
      continue;
    }
    if (const auto& share = cluster.server_cpu_share[i]) {
      nodes[i].cpu_us_per_operation = per_operation(*share * 1e6, record.window);
    }
  }
  return nodes;
}

NodeCostRecord mean_cost(const std::vector<NodeCostRecord>& nodes, std::string_view role) {
  using Node = NodeCostRecord;
  Node mean;
  mean.role = role;
  for (const auto number : {&Node::cpu_us_per_operation, &Node::disk_bytes_per_operation,
                            &Node::network_bytes_per_operation, &Node::packets_per_operation,
                            &Node::entries_per_sync, &Node::sync_mean_us}) {
    mean.*number = mean_of(nodes, role, number);
  }
  for (const auto number : {&Node::resident_start_bytes, &Node::resident_end_bytes}) {
    mean.*number = mean_of(nodes, role, number);
  }
  return mean;
}

bool has_slow_disk(const NodeCostRecord& node) {
  return node.sync_mean_us >= kSlowSyncUs && node.disk_bytes_per_operation != 0.0;
}

}  // namespace raftperf::record
