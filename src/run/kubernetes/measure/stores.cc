// SPDX-License-Identifier: Apache-2.0
#include "kubernetes/measure/stores.h"

#include <algorithm>

#include "drivers/protocol.h"

namespace raftperf::run {

std::vector<std::uint32_t> serving_nodes(const SessionContext& context) {
  std::vector<std::uint32_t> nodes;
  const std::vector<cluster::NodeView> views = context.monitor->nodes();
  for (std::uint32_t node = 0; node < views.size(); ++node) {
    if (views[node].is_voter() && views[node].contact == cluster::NodeView::Contact::kAnswers) {
      nodes.push_back(node);
    }
  }
  return nodes;
}

Result<std::unique_ptr<drivers::ObjectStore>> open_store(const SessionContext& context,
                                                         std::uint32_t node) {
  cluster::StatusSource source = context.plan.status_protocol;
  source.prefix = context.load.driver.key_prefix;
  return drivers::protocol_named(source.protocol)
      .make_store(source, context.monitor->addresses().at(node));
}

Result<std::unique_ptr<drivers::ObjectStore>> open_store(const SessionContext& context) {
  const std::vector<std::uint32_t> nodes = serving_nodes(context);
  if (nodes.empty()) {
    return Error::unavailable("no member responds");
  }
  const auto leader = static_cast<std::uint32_t>(context.monitor->current_leader().leader);
  return open_store(context, std::ranges::count(nodes, leader) > 0 ? leader : nodes.front());
}

}  // namespace raftperf::run
