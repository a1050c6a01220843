// SPDX-License-Identifier: Apache-2.0
#include "kubernetes/measure/stores.h"

#include <algorithm>

#include "drivers/protocol.h"

namespace raftperf::run {

std::vector<std::uint32_t> serving_nodes(const SessionState& state) {
  std::vector<std::uint32_t> nodes;
  const std::vector<cluster::NodeView> views = state.monitor->nodes();
  for (std::uint32_t node = 0; node < views.size(); ++node) {
    if (views[node].is_voter() && views[node].contact == cluster::NodeView::Contact::kAnswers) {
      nodes.push_back(node);
    }
  }
  return nodes;
}

Result<std::unique_ptr<drivers::ObjectStore>> open_store(const SessionState& state,
                                                         std::uint32_t node) {
  cluster::StatusSource source = state.plan.status_protocol;
  source.prefix = state.load.driver.key_prefix;
  return drivers::protocol_named(source.protocol)
      .make_store(source, state.monitor->addresses().at(node));
}

Result<std::unique_ptr<drivers::ObjectStore>> open_store(const SessionState& state) {
  const std::vector<std::uint32_t> nodes = serving_nodes(state);
  if (nodes.empty()) {
    return Error{"no member responds"};
  }
  const auto leader = static_cast<std::uint32_t>(state.monitor->current_leader().leader);
  return open_store(state, std::ranges::count(nodes, leader) > 0 ? leader : nodes.front());
}

}  // namespace raftperf::run
