// SPDX-License-Identifier: Apache-2.0
#include "plan/plan_system.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <array>

#include "base/nearest.h"
#include "base/prefixed.h"
#include "base/units.h"
#include "config/built_version.h"
#include "drivers/protocol.h"
#include "drivers/sim/sim_driver.h"
#include "plan/plan_access.h"
#include "plan/plan_conditions.h"
#include "plan/plan_nodes.h"
#include "plan/plan_placement.h"
#include "plan/plan_profile.h"
#include "plan/plan_server.h"
#include "plan/plan_write_check.h"
#include "plan/run_keys.h"
#include "plan/settings.h"

namespace raftperf::run {
namespace {

using Descriptor = cluster::SystemDescriptor;

/// Shares out what `--set` gives: a knob without a flag is a setting of the driver, and may
/// be chosen for a cluster that runs already.
Result<void> plan_settings(const Options& options, const Descriptor& system, Plan& plan) {
  TRY_ASSIGN(const auto given, chosen_settings(options, system));
  for (const auto& [name, knob] : system.knobs) {
    if (knob.is_access && !options.has_value("nodes") && given.contains(name)) {
      return Error::invalid("--set {}: requires --nodes", name)
          .advise("example: --nodes 10.0.0.1:2379");
    }
    if (!knob.flag.empty() && !knob.for_driver && options.has_value("nodes") &&
        given.contains(name)) {
      return Error::invalid("--set {}: configures a local cluster's servers", name)
          .advise("omit it or --nodes");
    }
  }
  TRY_ASSIGN(const auto knobs, prefixed("--set: ", cluster::resolve_knobs(system, given)));
  for (const auto& [name, knob] : system.knobs) {
    if (!knob.decides.empty()) {
      plan.deciding_settings[name + "=" + knob.default_value] = {knob.decides, knob.adds_at_most};
    }
    if (knob.is_window) {
      plan.window_knob = name;
    }
    const auto chosen = knobs.find(name);
    if ((!knob.flag.empty() && !knob.for_driver) || chosen == knobs.end()) {
      continue;
    }
    plan.load.driver.settings[name] = chosen->second;
  }
  plan.start.knobs = given;
  return {};
}

/// Leaves --connections out of a run in which it means nothing.
Result<void> plan_connections(Options& options, const drivers::DriverFactory& driver) {
  if (driver.connections == drivers::Connections::kAsAsked) {
    return {};
  }
  if (options.first_stray([](const OptionSpec& spec) { return spec.name == "connections"; },
                          fmt::format("by the {} driver", driver.protocol)) != nullptr) {
    return Error::invalid("--connections: the {} driver has {}", driver.protocol,
                          driver.connections == drivers::Connections::kOnePerSlot
                              ? "as many as operations may be in flight"
                              : "its own");
  }
  options.set_default("connections", "", "system");
  return {};
}

Result<void> plan_described(Options& options, const Descriptor& system, const Place& place,
                            Plan& plan) {
  const bool is_on_fleet = options.text("on") == "fleet";
  if (!system.nodes.empty() && !is_on_fleet) {
    options.set_default("nodes", system.nodes, "system");
  }
  plan.system = system.name;
  plan.servers = system;
  plan.protocol = system.protocol;
  plan.status_protocol = system.status_protocol();
  plan.status_port_offset = system.status_port_offset();
  plan.log_patterns = system.log_patterns;
  plan.components = system.components;
  plan.metrics = system.metrics;
  // Where the leader cannot be moved, any will do among nodes that are equally near.
  if (system.leader_find == Descriptor::LeaderControl::kNone ||
      (system.leader_move == Descriptor::LeaderControl::kNone &&
       (system.is_floor ||
        !(is_on_fleet || options.has_value("nodes") || options.has_value("deployment"))))) {
    options.set_default("leader", "any", "system");
  }
  options.set_default("durability", system.default_durability, "system");
  TRY_ASSIGN(plan.start.durability,
             prefixed("--", cluster::resolve_durability(system, options.text("durability"))));
  plan.durability = system.durability.at(plan.start.durability).forgets_log ? record::kNoLog
                                                                            : plan.start.durability;
  plan.snapshot_knob = system.snapshots.interval;
  plan.snapshot_file = system.snapshots.file;
  plan.connections_known_to_fit = static_cast<std::uint32_t>(system.in_flight_max.value_or(0));
  for (const auto& [name, limitation] : system.limitations) {
    plan.limitations.push_back(limitation.text());
  }
  plan.can_move_leader = system.leader_move != Descriptor::LeaderControl::kNone;
  const auto profile = system.profiles.find(plan.profile);
  if (profile == system.profiles.end()) {
    return Error::invalid("--profile '{}': {} has no such profile", plan.profile, system.name)
        .advise("allowed: {}", fmt::join(keys_of(system.profiles), ", "));
  }
  if (!is_available(options, system, profile->second)) {
    return Error::invalid("--profile {}: {} has it only on nodes that are started for the run",
                          plan.profile, system.name)
        .advise("omit --nodes, or use --profile native");
  }
  plan.load.workload.kind = profile->second.operation;
  plan.reads_may_be_stale = profile->second.consistency != "linearizable";
  plan.load.driver.settings = profile->second.request;
  plan.load.has_ledger = has_ledger(system.protocol, profile->second.request);
  const auto baseline = drivers::protocol_named(system.protocol).baseline(profile->second.request);
  if (!baseline.program.empty()) {
    plan.stub_program = place.build / baseline.program;
    plan.stub_arguments = baseline.arguments;
  }
  if (system.in_flight_max && *system.in_flight_max > 0 &&
      plan.load.mode == load::LoadMode::kOpen && !options.given("max-inflight")) {
    options.set_default("max-inflight", std::to_string(*system.in_flight_max), "system");
    plan.load.outstanding = static_cast<std::uint32_t>(*system.in_flight_max);
  }
  TRY(plan_settings(options, system, plan));
  return is_on_fleet                  ? plan_fleet(options, system, place, plan)
         : options.has_value("nodes") ? plan_nodes(options, plan)
                                      : plan_cluster(options, system, place, plan);
}

Result<void> plan_leader(const Options& options, Plan& plan) {
  const std::string& leader = options.text("leader");
  if (!plan.servers || leader == "any") {
    return {};
  }
  if (plan.status_protocol.is_unreported()) {
    return Error::invalid("--leader {}: {} does not report its leader ([leader] find = \"none\")",
                          leader, plan.system);
  }
  const auto node = leader.starts_with("node") ? parse_count(leader.substr(4)) : Error{};
  if (!node || *node >= static_cast<std::uint64_t>(plan.nodes())) {
    return Error::invalid("--leader {}: any, or one of node0 to node{}", in_quotes(leader),
                          plan.nodes() - 1)
        .advise("example: node0");
  }
  plan.leader_wanted = static_cast<int>(*node);
  return {};
}

Result<void> plan_keys(const Options& options, Plan& plan) {
  const auto has_prefix = [&plan](const std::string& protocol) {
    drivers::DriverConfig driver = plan.load.driver;
    return !assign_key_prefix(protocol, plan.key_root, driver).empty();
  };
  const bool is_confined = has_prefix(key_source(plan.status_protocol, plan.protocol).protocol);
  if (plan.is_external && plan.load.workload.has_keys() && !is_confined &&
      !has_prefix(plan.protocol) && !plan.servers->is_floor &&
      !drivers::protocol_named(plan.protocol).is_for_measuring &&
      options.text("overwrite-keys") != "on") {
    const char* other_way = plan.protocol == "http"   ? "put {prefix} before its {key}, or "
                            : plan.protocol == "grpc" ? "begin its key with raftperf/, or "
                                                      : "";
    return Error::invalid(
               "--nodes: profile {} of {} has no key prefix, and would overwrite data of this "
               "cluster",
               plan.profile, plan.system)
        .advise("{}allow that with --overwrite-keys on", other_way);
  }
  if (options.given("key-root") && !is_confined) {
    return Error::invalid("--key-root: the keys of {} are fixed by its profile", plan.system)
        .advise("omit the option");
  }
  return {};
}

/// The simulated server is no cluster: what only a cluster understands would be ignored.
Result<void> plan_sim(Options& options, Plan& plan) {
  if (const OptionSpec* stray = options.first_stray(
          [](const OptionSpec& spec) {
            return spec.scope != OptionSpec::Scope::kLoad && spec.concerns_run() &&
                   spec.name != "set";
          },
          "for sim")) {
    return Error::invalid("--{}: needs a cluster, but sim is a simulated server", stray->name);
  }
  plan.protocol = kSim;
  options.set_default("durability", "memory", "system");
  plan.durability = "memory";
  TRY_ASSIGN(const auto settings, parse_settings(options.text("set")));
  plan.load.driver.settings = settings;
  TRY(prefixed("--set: ", drivers::SimDriver::read_settings(settings)));
  return {};
}

}  // namespace

Result<void> plan_system(Options& options, const Place& place, Plan& plan) {
  const std::string system = plan.system;
  plan.preflight = options.text("preflight") == "on";
  plan.key_root = options.text("key-root");
  TRY(prefixed(fmt::format("--key-root {}: ", in_quotes(plan.key_root)),
               check_key_root(plan.key_root)));
  if (const std::string root = plan.key_root + "/"; root.starts_with("/registry/")) {
    return Error::invalid("--key-root: Kubernetes keeps its objects below /registry")
        .advise("choose another root");
  }
  if (system == kSim) {
    TRY(plan_sim(options, plan));
  } else {
    auto descriptor = cluster::find_system(place.root, system);
    if (!descriptor) {
      // The catalogue does not know of the one system that is no folder.
      return ErrorFactory{descriptor.code()}(descriptor.error() +
                                             did_you_mean(system, std::array{kSim}));
    }
    migrate_stored_lists(options, *descriptor);
    if (std::string chosen = choose_profile(options, *descriptor); chosen != plan.profile) {
      options.set_default("profile", chosen, "system");
      plan.profile = std::move(chosen);
    }
    const bool is_running = runs_already(options, *descriptor);
    TRY(is_running ? Result<void>() : choose_server(options, place.build, *descriptor));
    if (!is_running && !options.has_value("nodes")) {
      cluster::use_started_protocol(*descriptor, plan.profile);
    }
    select_synced_path(options, *descriptor);
    descriptor->version = cluster::built_version(*descriptor, place.build);
    TRY(plan_described(options, *descriptor, place, plan));
    if (is_running) {
      TRY(adopt_server(options, plan.running.started));
      describe_started_server(plan.running.started, *plan.servers);
    }
    TRY(plan_access(options, plan));
  }
  // A plug-in of ours that is missing is told by the run, with what to do about it.
  if (const auto driver = drivers::find_driver(plan.protocol, place.build)) {
    TRY(plan_connections(options, **driver));
  } else if (drivers::protocol_named(plan.protocol).name.empty()) {
    return driver.failure().prefixed("{}: protocol: ", system);
  } else if (cluster::is_system_path(system) && !place.is_dry_run) {
    // Make knows the shipped system that has this plug-in, but not the user's system definition.
    return driver.failure().advise("make build SYSTEMS={} builds it", plan.protocol);
  }
  TRY(plan_leader(options, plan));
  TRY(plan_keys(options, plan));
  return {};
}

}  // namespace raftperf::run
