// SPDX-License-Identifier: Apache-2.0
#include "cluster/local_clusters.h"

#include <algorithm>

#include "cluster/node_job.h"

namespace raftperf::cluster {

std::vector<RunningNodes> find_clusters_here() {
  std::vector<RunningNodes> clusters;
  const auto jobs = Jobs::here("");
  for (const Json& job : jobs ? jobs->list() : Json::array()) {
    const auto spec = job_from_json(job.at("spec"));
    const auto client = net::parse_endpoint(spec ? spec->about.value("client", "") : "");
    const auto keeper = net::parse_endpoint(job.value("keeper", ""));
    if (!client || !keeper || !spec->owner.empty() || !node_runs(job)) {
      continue;
    }
    if (clusters.empty() || clusters.back().keepers.word != spec->word) {
      clusters.push_back({.started = spec->about, .keepers = {.word = spec->word}});
    }
    clusters.back().clients.push_back(*client);
    clusters.back().keepers.nodes.emplace_back(*keeper);
  }
  return clusters;
}

RunningNodes find_cluster_here(const std::vector<net::Endpoint>& clients) {
  RunningNodes found{.clients = clients};
  for (const RunningNodes& cluster : find_clusters_here()) {
    found.keepers.nodes.clear();
    for (const net::Endpoint& client : clients) {
      const auto node = std::ranges::find(cluster.clients, client);
      found.keepers.nodes.push_back(
          node == cluster.clients.end()
              ? std::nullopt
              : cluster.keepers.nodes[static_cast<std::size_t>(node - cluster.clients.begin())]);
    }
    if (found.keepers.any()) {
      found.started = cluster.started;
      found.keepers.word = cluster.keepers.word;
      return found;
    }
  }
  return found;
}

}  // namespace raftperf::cluster
