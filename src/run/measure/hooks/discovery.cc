// SPDX-License-Identifier: Apache-2.0
#include "measure/hooks/discovery.h"

#include <fmt/format.h>

#include <algorithm>

#include "cluster/advertised_member.h"
#include "drivers/protocol.h"
#include "record/secrets.h"

namespace raftperf::run {
namespace {

constexpr std::chrono::milliseconds kTimeout{3000};

/// The status of a node, with ids of 0 if it does not respond.
cluster::NodeStatus identify(const SessionContext& context, const net::Endpoint& node) {
  const auto probes = cluster::make_probes(context.plan.status_protocol, {node});
  const auto status =
      probes && !context.signals.stopping() ? probes->front()->status(kTimeout) : Error{};
  return status ? *status : cluster::NodeStatus{};
}

cluster::Endpoints with_members(const SessionContext& context,
                                const std::vector<std::string>& members) {
  const cluster::Endpoints& given = context.load.driver.nodes;
  cluster::Endpoints nodes = given;
  std::vector<std::uint64_t> ids;
  std::uint64_t cluster_id = 0;
  for (const net::Endpoint& node : given) {
    const cluster::NodeStatus status = identify(context, node);
    ids.push_back(status.member_id);
    cluster_id = cluster_id == 0 ? status.cluster_id : cluster_id;
  }
  for (const std::string& member : members) {
    const auto parsed =
        drivers::protocol_named(context.plan.status_protocol.protocol).parse_addresses(member);
    if (!parsed || std::ranges::count(nodes, parsed->nodes.front()) > 0) {
      continue;
    }
    const auto reached = context.signals.stopping()
                             ? std::nullopt
                             : reach_member(member, context.plan.status_protocol, cluster_id);
    if (!reached) {
      continue;
    }
    const auto index =
        static_cast<std::size_t>(std::ranges::find(ids, reached->member_id) - ids.begin());
    if (index < ids.size()) {
      nodes[index] = reached->address;  // The given one may be a load balancer's.
    } else {
      nodes.push_back(reached->address);
      ids.push_back(reached->member_id);
    }
  }
  if (nodes != given) {
    context.callbacks.step(
        fmt::format("discovered members {}; --send-to given uses only the given addresses",
                    net::to_string(nodes)));
  }
  return nodes;
}

}  // namespace

Result<cluster::Endpoints> discover_nodes(const SessionContext& context) {
  const cluster::Endpoints& nodes = context.load.driver.nodes;
  const auto probes =
      cluster::make_probes(context.plan.status_protocol,
                           cluster::status_endpoints(nodes, context.plan.status_port_offset));
  std::vector<std::string> members;
  for (std::size_t i = 0;
       probes && i < probes->size() && members.empty() && !context.signals.stopping(); ++i) {
    if (const auto access = (*probes)[i]->check_access(kTimeout); !access) {
      return Error::refused(
          record::without_credentials(access.error(), context.plan.status_protocol.settings));
    }
    members = voter_addresses((*probes)[i]->members(kTimeout));
  }
  const bool lacks_members =
      members.size() > nodes.size() && context.load.send_to != load::SendTo::kGiven;
  return lacks_members ? with_members(context, members) : nodes;
}

}  // namespace raftperf::run
