// SPDX-License-Identifier: Apache-2.0
#include "measure/hooks/discovery_hook.h"

#include <fmt/format.h>

#include <algorithm>

#include "cluster/advertised_member.h"
#include "drivers/protocol.h"
#include "record/secrets.h"

namespace raftperf::run {
namespace {

constexpr std::chrono::milliseconds kTimeout{3000};

class DiscoveryHook final : public SessionHook {
 public:
  explicit DiscoveryHook(SessionState& state)
      : state_(state), source_(state.plan.status_protocol), nodes_(state.load.driver.nodes) {}

  Result<void> nodes_known() override {
    const auto probes = cluster::make_probes(
        source_, cluster::status_endpoints(nodes_, state_.plan.status_port_offset));
    std::vector<std::string> members;
    for (std::size_t i = 0;
         probes && i < probes->size() && members.empty() && !state_.signals.stopping(); ++i) {
      if (const auto access = (*probes)[i]->check_access(kTimeout); !access) {
        state_.refuse();
        return Error{record::without_credentials(access.error(), source_.settings)};
      }
      members = voter_addresses((*probes)[i]->members(kTimeout));
    }
    if (members.size() > nodes_.size() && state_.load.send_to != load::SendTo::kGiven) {
      add_members(members);
    }
    return {};
  }

 private:
  /// With ids of 0 if it does not respond.
  [[nodiscard]] cluster::NodeStatus identify(const net::Endpoint& node) const {
    const auto probes = cluster::make_probes(source_, {node});
    const auto status =
        probes && !state_.signals.stopping() ? probes->front()->status(kTimeout) : Error{};
    return status ? *status : cluster::NodeStatus{};
  }

  void add_members(const std::vector<std::string>& members) {
    const cluster::Endpoints given = nodes_;
    std::vector<std::uint64_t> ids;
    std::uint64_t cluster_id = 0;
    for (const net::Endpoint& node : given) {
      const cluster::NodeStatus status = identify(node);
      ids.push_back(status.member_id);
      cluster_id = cluster_id == 0 ? status.cluster_id : cluster_id;
    }
    for (const std::string& member : members) {
      const auto parsed = drivers::protocol_named(source_.protocol).parse_addresses(member);
      if (!parsed || std::ranges::count(nodes_, parsed->nodes.front()) > 0) {
        continue;
      }
      const auto reached =
          state_.signals.stopping() ? std::nullopt : reach_member(member, source_, cluster_id);
      if (!reached) {
        continue;
      }
      const auto index =
          static_cast<std::size_t>(std::ranges::find(ids, reached->member_id) - ids.begin());
      if (index < ids.size()) {
        nodes_[index] = reached->address;  // The given one may be a load balancer's.
      } else {
        nodes_.push_back(reached->address);
        ids.push_back(reached->member_id);
      }
    }
    if (nodes_ != given) {
      state_.callbacks.step(
          fmt::format("discovered members {}; --send-to given uses only the given addresses",
                      net::to_string(nodes_)));
    }
  }

  SessionState& state_;
  const cluster::StatusSource& source_;
  cluster::Endpoints& nodes_;
};

}  // namespace

std::unique_ptr<SessionHook> make_discovery_hook(SessionState& state) {
  return state.plan.is_external ? std::make_unique<DiscoveryHook>(state) : nullptr;
}

}  // namespace raftperf::run
