// SPDX-License-Identifier: Apache-2.0
#include "measure/bystanders.h"

#include <fmt/format.h>

#include <algorithm>

#include "cluster/local_clusters.h"
#include "host/system_argument.h"
#include "measure/node_watch.h"
#include "net/socket.h"

namespace raftperf::run {

Bystanders::Bystanders(const std::vector<net::Endpoint>& measured) {
  for (cluster::RunningNodes& nodes : cluster::find_clusters_here()) {
    const bool is_measured = std::ranges::any_of(nodes.clients, [&](const net::Endpoint& client) {
      return std::ranges::any_of(measured, [&](const net::Endpoint& node) {
        return node.port == client.port && net::is_this_machine(node);
      });
    });
    if (!is_measured) {
      all_.push_back({.nodes = std::move(nodes), .readings = {}});
    }
  }
}

void Bystanders::read_usage() {
  for (Bystander& each : all_) {
    each.readings.push_back(cluster::read_usage(each.nodes.keepers));
  }
}

std::vector<std::string> Bystanders::describe() {
  std::vector<std::string> lines;
  for (Bystander& each : all_) {
    double cores = 0;
    if (each.readings.size() == 2) {
      const auto from = each.readings.front().get();
      for (const auto& node : activities_between(from, each.readings.back().get())) {
        cores += node.value_or(load::NodeActivity{}).cpu_share;
      }
    }
    const std::size_t count = each.nodes.clients.size();
    const std::string system = each.nodes.started.value("system", "");
    lines.push_back(fmt::format(
        "{} of {} since {}, which took {:.2f} cores; end it with `raftperf cluster stop {}`",
        count == 1 ? "a node" : fmt::format("{} nodes", count), system,
        each.nodes.started.value("started_utc", ""), cores,
        cluster::system_argument(each.nodes.started)));
  }
  return lines;
}

}  // namespace raftperf::run
