// SPDX-License-Identifier: Apache-2.0
#include "plan/plan_placement.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/cpu_quota.h"
#include "base/prefixed.h"
#include "cluster/push.h"
#include "config/server_choice.h"
#include "net/socket.h"

namespace raftperf::run {
namespace {

using Descriptor = cluster::SystemDescriptor;

/// Servers that share this machine with the client.
std::uint64_t servers_here(const Plan& plan) {
  const auto& nodes = plan.load.driver.nodes;
  return static_cast<std::uint64_t>(
      plan.starts_here() ? plan.nodes()
                         : std::count_if(nodes.begin(), nodes.end(), net::is_this_machine));
}

}  // namespace

cluster::Availability availability(const Descriptor& system, const Options& options,
                                   const Place& place) {
  if (options.has_value("executable") && system.can_start()) {
    Descriptor chosen = system;
    const auto found = cluster::choose_executable(chosen, options.text("executable"));
    return found ? cluster::find_executable(chosen, place.build)
                 : cluster::Availability{.remedy = "--executable " + found.error()};
  }
  return options.text("on") == "fleet" ? cluster::find_for_fleet(system, place.build)
                                       : cluster::find_executable(system, place.build);
}

Result<void> check_built(const Descriptor& system, const Options& options, const Place& place) {
  const auto available = availability(system, options, place);
  return available.built
             ? Result<void>()
             : Error::not_found("{} cannot be started: {}", system.name, available.remedy);
}

Result<void> plan_cluster(Options& options, const Descriptor& system, const Place& place,
                          Plan& plan) {
  TRY(check_built(system, options, place));
  plan.starts_nodes = true;
  plan.version = system.version;
  plan.start.nodes = static_cast<int>(options.count("cluster-size"));
  if (options.has_value("port-base")) {
    plan.start.port_base = static_cast<std::uint16_t>(options.count("port-base"));
  }
  return {};
}

Result<void> plan_fleet(Options& options, const Descriptor& system, const Place& place,
                        Plan& plan) {
  if (const OptionSpec* stray = options.first_stray(
          [](const OptionSpec& spec) {
            return spec.scope == OptionSpec::Scope::kLocalCluster || spec.name == "nodes";
          },
          "on a fleet")) {
    return Error::invalid("--{}: --on fleet measures the machines of .env", stray->name);
  }
  if (place.is_dry_run && system.can_start()) {
    TRY_ASSIGN(plan.fleet, cluster::read_or_plan_inventory(place.env, place.root));
  } else {
    TRY(check_built(system, options, place));
    TRY_ASSIGN(plan.fleet, cluster::read_inventory(place.env, place.root));
  }
  if (!plan.fleet->more_clients.empty()) {
    std::string clients = plan.fleet->client.inside;
    for (const cluster::Machine& machine : plan.fleet->more_clients) {
      clients += "," + machine.inside;
    }
    options.set_default("client-hosts", clients, "file");
  }
  const auto layout = cluster::layout_of(*plan.fleet, system);
  plan.load.driver.nodes = layout.clients();
  plan.starts_nodes = !options.has_value("nodes");
  return {};
}

Result<void> plan_clients(const Options& options, const Place& place, Plan& plan) {
  if (!options.has_value("client-hosts")) {
    return {};
  }
  if (plan.fleet && plan.fleet->more_clients.empty()) {
    return Error::invalid("--client-hosts: on the fleet they are CLIENT, CLIENT2, ... of .env");
  }
  TRY_ASSIGN(auto hosts,
             prefixed("--client-hosts: ", ClientHosts::parse(options.text("client-hosts"))));
  hosts.program = place.executable;
  if (!can_have_clients(place.executable)) {
    return Error::invalid("--client-hosts: this raftperf was built without Open MPI")
        .advise("in its source directory, run: make mpi");
  }
  if (!plan.fleet) {
    TRY(prefixed("--client-hosts: ", cluster::find_program("mpirun")));
  }
  plan.load.clients = hosts.count;
  plan.stub_program.clear();  // The floor is that of one client.
  plan.client_hosts = std::move(hosts);
  return {};
}

void plan_cores(Plan& plan) {
  plan.servers_here = servers_here(plan);
  const auto quota = cpu_quota();
  share_cores(plan.load, plan.servers_here, quota ? std::optional(quota->cores) : std::nullopt);
}

}  // namespace raftperf::run
