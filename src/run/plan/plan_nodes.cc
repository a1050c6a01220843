// SPDX-License-Identifier: Apache-2.0
#include "plan/plan_nodes.h"

#include <limits>

#include "base/prefixed.h"
#include "cluster/local_clusters.h"
#include "drivers/protocol.h"
#include "fault/kind.h"
#include "net/socket.h"
#include "plan/run_keys.h"

namespace raftperf::run {
namespace {

/// A port given by hand may leave no room for the status port that lies beside it.
Result<void> check_status_ports(const Plan& plan) {
  for (const net::Endpoint& node : plan.load.driver.nodes) {
    const int port = node.port + plan.status_port_offset;
    if (port < 1 || port > std::numeric_limits<std::uint16_t>::max()) {
      return Error::invalid("--nodes '{}': {} reports its status on port {}, which does not exist",
                            net::to_string(node), plan.system, port);
    }
  }
  return {};
}

/// Reads `--nodes` in the syntax of the system's own client.
Result<void> plan_addresses(std::string_view list, Plan& plan) {
  if (list.find('@') != std::string_view::npos) {
    const auto& knobs = plan.servers->knobs;
    return Error::invalid("an address cannot contain credentials")
        .advise(knobs.contains("password_file")  ? "use --user NAME --password-file FILE"
                : knobs.contains("headers_file") ? "use --set headers_file=FILE"
                                                 : "this system's driver has no login");
  }
  TRY_ASSIGN(auto addresses, drivers::protocol_named(plan.protocol).parse_addresses(list));
  plan.load.driver.nodes = std::move(addresses.nodes);
  plan.load.driver.settings.merge(addresses.settings);
  if (!addresses.key_root.empty()) {
    plan.key_root =
        addresses.key_root + (plan.key_root.starts_with('/') ? "" : "/") + plan.key_root;
    return check_key_root(plan.key_root);
  }
  return {};
}

}  // namespace

Result<void> plan_nodes(Options& options, Plan& plan) {
  if (const OptionSpec* local = options.first_stray(
          [](const OptionSpec& spec) { return spec.scope == OptionSpec::Scope::kLocalCluster; },
          "for a running cluster")) {
    return Error::invalid("--{} applies to a local cluster", local->name)
        .advise("omit it or --nodes");
  }
  TRY(prefixed("--nodes: ", plan_addresses(options.text("nodes"), plan)));
  TRY(prefixed("--nodes: ", net::check_distinct(plan.load.driver.nodes)));
  plan.running = cluster::find_cluster_here(plan.load.driver.nodes);
  plan.is_external = !plan.running.keepers.any();
  const auto faults = fault::parse_schedule(options.text("fault"));
  const bool as_given = options.text("send-to") == "given" && faults &&
                        !needs(*faults, &fault::Needs::leader) &&
                        !needs(*faults, &fault::Needs::supervisors);
  if (plan.is_external || as_given) {
    options.set_default("leader", "any", "system");
    plan.status_protocol.via_proxy = as_given && options.text("leader") == "any";
  }
  if (!options.given("durability")) {
    const auto& started = plan.running.started;
    plan.durability = started.is_object() ? started.value("durability", "unknown") : "unknown";
    options.replace("durability", plan.durability == "unknown" ? "" : plan.durability);
  }
  return check_status_ports(plan);
}

}  // namespace raftperf::run
