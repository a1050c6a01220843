// SPDX-License-Identifier: Apache-2.0
#include "cluster/queries.h"

#include <fmt/format.h>

#include <thread>

#include "cluster/cluster_probe.h"

namespace raftperf::cluster {
namespace {

using Clock = std::chrono::steady_clock;
using std::chrono::milliseconds;

constexpr milliseconds kAskTimeout{1500};  // Of one node.

Json view_json(const NodeView& view, const std::string& problem) {
  if (view.contact != NodeView::Contact::kAnswers || !view.last) {
    return {{"answers", false}, {"problem", problem}};
  }
  Json json{{"answers", true},
            {"state", describe(*view.last)},
            {"role", std::string(to_string(view.last->role))},
            {"term", view.last->term},
            {"applied_index", view.last->applied_index}};
  for (const auto& [name, value] :
       {std::pair("operation_count", view.last->operation_count),
        std::pair("checksum", view.last->checksum), std::pair("run_token", view.last->run_token)}) {
    if (value) {
      json[name] = *value;
    }
  }
  return json;
}

Json look(ClusterProbe& probe) {
  const auto views = probe.look(kAskTimeout);
  Json nodes = Json::array();
  for (std::size_t i = 0; i < views.size(); ++i) {
    nodes.push_back(view_json(views[i], probe.problem(static_cast<int>(i))));
  }
  return {{"in_service", is_in_service(views)}, {"nodes", std::move(nodes)}};
}

Result<Json> await_commit(ClusterProbe& probe, std::uint64_t run_token, milliseconds timeout,
                          const Interrupted& interrupted) {
  const auto deadline = Clock::now() + timeout;
  while (true) {
    const std::vector<NodeView> views = probe.look(kAskTimeout);
    std::string problem;
    for (std::size_t node = 0; node < views.size(); ++node) {
      const auto& last = views[node].last;
      if (last && last->run_token && *last->run_token != run_token) {
        return Error::conflict("another server is listening on the port of node{}", node);
      }
      problem = last ? problem : probe.problem(static_cast<int>(node));
      // A majority commits without it, but it may still refuse the clients' connections.
      if (last && last->role == NodeStatus::Role::kCandidate && is_in_service(views)) {
        problem = fmt::format("node{} has not joined the leader", node);
      }
    }
    // The write looks again, and could find a leader that not all nodes have joined yet.
    if (problem.empty() && !is_in_service(views)) {
      problem = "no leader is known";
    }
    if (problem.empty()) {
      const auto written = probe.write(kAskTimeout);
      if (written) {
        return Json{{"committed", true}};
      }
      problem = written.error();
    }
    if (Clock::now() >= deadline || (interrupted && interrupted())) {
      return Json{{"committed", false}, {"problem", problem}};
    }
    // An election has no event to wait for: the nodes are asked again until one leads.
    std::this_thread::sleep_for(milliseconds(20));
  }
}

/// Questions to a cluster: {protocol, nodes: "host:port,...", timeout_ms, ...}.
Result<Json> ask_cluster(const std::string& verb, const Json& request,
                         const Interrupted& interrupted) {
  TRY_ASSIGN(const auto nodes, net::parse_endpoints(request.value("nodes", "")));
  TRY_ASSIGN(auto probe, ClusterProbe::create(request.value("protocol", StatusSource()), nodes));
  const milliseconds timeout(request.value("timeout_ms", 1000));
  if (verb == "look") {
    return look(probe);
  }
  if (verb == "await") {
    return await_commit(probe, request.at("run_token"), timeout, interrupted);
  }
  TRY(probe.transfer_leader(request.value("to", 0), timeout));
  return Json::object();
}

}  // namespace

bool is_cluster_query(const std::string& verb) {
  return verb == "look" || verb == "await" || verb == "transfer";
}

Result<Json> answer_cluster_query(const std::string& verb, const Json& request,
                                  const Interrupted& interrupted) {
  try {
    return ask_cluster(verb, request, interrupted);
  } catch (const Json::exception& error) {
    return Error::unsupported("the request was sent by another version: {}", error.what());
  }
}

}  // namespace raftperf::cluster
