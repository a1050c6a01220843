// SPDX-License-Identifier: Apache-2.0
//
// What a Kubernetes cluster asks of its etcd; docs/ETCD.md explains the model.
#pragma once

#include <chrono>
#include <cstdint>

#include "kubernetes/workload/mix.h"
#include "workload/time.h"

namespace raftperf::load {

struct KubernetesModel {
  static constexpr std::uint64_t kSupportedNodes = 5000;  ///< The limit of Kubernetes itself.
  static constexpr Duration kCompactionInterval = std::chrono::minutes{5};

  double pods_per_node = 30;
  Duration pod_lifetime = std::chrono::hours{1};
  std::uint32_t pod_bytes = 10'240;  ///< As in Kubernetes' release test of 5,000 nodes.
  std::uint32_t api_servers = 3;
  /// Each API server checks its cache against etcd every 5 to 7.5 minutes.
  Duration list_every = std::chrono::seconds{375};

  /// The weights are operations per second and node.
  [[nodiscard]] Mix mix(std::uint64_t nodes) const;
  [[nodiscard]] double per_node_per_s() const { return mix(1).total_weight(); }
};

}  // namespace raftperf::load
