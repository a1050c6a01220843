// SPDX-License-Identifier: Apache-2.0
#include "kubernetes/workload/model.h"

#include <algorithm>
#include <cmath>
#include <string>

namespace raftperf::load {
namespace {

// Counted on Kubernetes 1.34 with minimal pods; validation/kubernetes.mjs repeats the count.
constexpr double kPodUpdatesPerLife = 4.4;
constexpr double kOwnerUpdatesPerLife = 1.6;
constexpr double kEventsPerLife = 1.1;
constexpr double kReadsPerLife = 3.5;  // 3 of the pod, and the rest of its owners.
constexpr std::uint32_t kHeartbeatBytes = 475;
constexpr std::uint32_t kEventBytes = 590;
constexpr std::size_t kWatchedResources = 57;
constexpr std::uint32_t kListPageKeys = 10'000;

// Defaults of the kubelet and the API server.
constexpr double kHeartbeatEveryS = 10;
constexpr double kNodeStatusEveryS = 300;
constexpr double kEventsKeptS = 3600;

// Assumed.
constexpr std::uint32_t kNodeBytes = 5000;
constexpr double kPodsPerOwner = 10;

enum Resource : std::uint16_t { kLeases, kNodes, kPods, kOwners, kEvents };

std::uint64_t at_least_one(double count) {
  return static_cast<std::uint64_t>(std::max(1.0, std::round(count)));
}

}  // namespace

Mix KubernetesModel::mix(std::uint64_t nodes) const {
  const double lives_per_s = pods_per_node / std::chrono::duration<double>(pod_lifetime).count();
  const auto size = static_cast<double>(nodes);
  Mix load{
      .groups = {{"leases", nodes, kHeartbeatBytes, true},
                 {"nodes", nodes, kNodeBytes, true},
                 {"pods", at_least_one(size * pods_per_node), pod_bytes, true},
                 {"owners", at_least_one(size * pods_per_node / kPodsPerOwner), pod_bytes, true},
                 {"events", at_least_one(size * lives_per_s * kEventsPerLife * kEventsKeptS),
                  kEventBytes, false}},
      .shares = {{Verb::kUpdate, kLeases, 1 / kHeartbeatEveryS},
                 {Verb::kUpdate, kNodes, 1 / kNodeStatusEveryS},
                 {Verb::kCreate, kPods, lives_per_s},
                 {Verb::kUpdate, kPods, lives_per_s * kPodUpdatesPerLife},
                 {Verb::kDelete, kPods, lives_per_s},
                 {Verb::kGet, kPods, lives_per_s * kReadsPerLife},
                 {Verb::kUpdate, kOwners, lives_per_s * kOwnerUpdatesPerLife},
                 {Verb::kLease, kEvents, lives_per_s * kEventsPerLife}},
      .page_size = kListPageKeys,
      .watchers_per_group = api_servers};
  while (load.groups.size() <= kWatchedResources) {  // Events are the one that is not watched.
    load.groups.push_back({.name = "idle" + std::to_string(load.groups.size()), .watched = true});
  }
  return load;
}

}  // namespace raftperf::load
