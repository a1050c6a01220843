// SPDX-License-Identifier: Apache-2.0
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <limits>

#include "base/nearest.h"
#include "base/units.h"
#include "cli/measure.h"
#include "config/secrets.h"
#include "config/system_descriptor.h"
#include "drivers/driver.h"
#include "drivers/sim/sim_driver.h"
#include "drivers/status_probe.h"
#include "measure/run_keys.h"
#include "net/socket.h"
#include "record/environment.h"

namespace raftperf::cli {
namespace {

constexpr std::string_view kSim = "sim";

using Descriptor = cluster::SystemDescriptor;

/// Servers that share this machine with the client.
std::uint64_t servers_here(const Plan& session) {
  const auto& nodes = session.plan.driver.nodes;
  return static_cast<std::uint64_t>(
      session.starts_here() ? session.nodes()
                            : std::count_if(nodes.begin(), nodes.end(), net::is_this_machine));
}

Result<void> plan_cluster(Options& options, const Descriptor& system, const Place& place,
                          Plan& session) {
  TRY(check_built(system, place));
  session.starts_nodes = true;
  session.version = system.version;
  session.start.nodes = static_cast<int>(options.count("cluster-size"));
  if (options.has_value("port-base")) {
    session.start.port_base = static_cast<std::uint16_t>(options.count("port-base"));
  }
  return {};
}

/// Shares out what `--set` gives: a knob without a flag is a setting of the driver, and may
/// be chosen for a cluster that runs already.
Result<void> plan_settings(const Options& options, const Descriptor& system, Plan& session) {
  TRY_ASSIGN(const auto given, parse_settings(options.text("set")));
  for (const auto& [name, knob] : system.knobs) {
    if (knob.is_access && !options.has_value("nodes") && given.contains(name)) {
      return Error{fmt::format(
          "--set {}: belongs to a cluster that runs already; example: --nodes 10.0.0.1:2379",
          name)};
    }
    if (!knob.flag.empty() && options.has_value("nodes") && given.contains(name)) {
      return Error{fmt::format(
          "--set {}: belongs to a local cluster's servers; --nodes names one that runs", name)};
    }
  }
  TRY_ASSIGN(const auto knobs, prefixed("--set: ", cluster::resolve_knobs(system, given)));
  for (const auto& [name, knob] : system.knobs) {
    const auto chosen = knobs.find(name);
    if (!knob.flag.empty() || chosen == knobs.end()) {
      continue;
    }
    session.plan.driver.settings[name] = chosen->second;
    if (knob.is_access && session.status_protocol != cluster::kUntoldState) {
      session.status_protocol += fmt::format("\n{}={}", name, chosen->second);
    }
  }
  session.start.knobs = given;
  return {};
}

/// A port given by hand may leave no room for the status port that lies beside it.
Result<void> check_status_ports(const run::SessionOptions& session) {
  for (const net::Endpoint& node : session.plan.driver.nodes) {
    const int port = node.port + session.status_port_offset;
    if (port < 1 || port > std::numeric_limits<std::uint16_t>::max()) {
      return Error{fmt::format("--nodes '{}': {} tells its state at port {}, which does not exist",
                               net::to_string(node), session.system, port)};
    }
  }
  return {};
}

/// Reads `--nodes`, which may list URLs as etcdctl takes them. https:// selects TLS.
Result<void> plan_addresses(std::string_view list, run::SessionOptions& session) {
  if (list.find('@') != std::string_view::npos) {
    return Error{
        "an address cannot contain credentials; use --set user=NAME,password_file=FILE "
        "or --set headers_file=FILE"};
  }
  std::string addresses(list);
  if (session.protocol == "http" || session.protocol == "grpc") {
    const bool is_secure = list.find("https://") != std::string_view::npos;
    if (is_secure && list.find("http://") != std::string_view::npos) {
      return Error{"http:// and https:// are mixed; use one scheme for all nodes"};
    }
    const std::string_view scheme = is_secure ? "https://" : "http://";
    for (auto at = addresses.find(scheme); at != std::string::npos;
         at = addresses.find(scheme, at)) {
      addresses.erase(at, scheme.size());
    }
    if (is_secure && session.plan.driver.settings.emplace("tls_ca", "system").second &&
        session.status_protocol != cluster::kUntoldState) {
      session.status_protocol += "\ntls_ca=system";
    }
  }
  TRY_ASSIGN(session.plan.driver.nodes, net::parse_endpoints(addresses));
  return {};
}

/// A cluster that runs already.
Result<void> plan_nodes(Options& options, run::SessionOptions& session) {
  if (const OptionSpec* local = options.first_given(
          [](const OptionSpec& spec) { return spec.scope == OptionSpec::Scope::kLocalCluster; })) {
    return Error{
        fmt::format("--{} belongs to a local cluster; --nodes names one that runs", local->name)};
  }
  TRY(prefixed("--nodes: ", plan_addresses(options.text("nodes"), session)));
  TRY(prefixed("--nodes: ", net::check_distinct(session.plan.driver.nodes)));
  // On a fleet cli::Measurer says where the keepers of the nodes take requests.
  const char* keepers = std::getenv("RAFTPERF_KEEPERS");
  session.running = keepers == nullptr
                        ? cluster::find_cluster_here(session.plan.driver.nodes)
                        : cluster::RunningNodes{.clients = session.plan.driver.nodes,
                                                .keepers = cluster::Keepers::parse(keepers)};
  session.is_external = keepers == nullptr && !session.running.keepers.any();
  if (session.is_external) {
    options.set_default("leader", "any", "system");
  }
  if (!options.given("durability")) {
    const auto& started = session.running.started;
    session.durability = started.is_object() ? started.value("durability", "unknown") : "unknown";
    options.replace("durability", session.durability == "unknown" ? "" : session.durability);
  }
  return check_status_ports(session);
}

/// The machines of .env. With --nodes, which `raftperf cluster client` sets, the nodes run already.
Result<void> plan_fleet(Options& options, const Descriptor& system, const Place& place,
                        Plan& plan) {
  if (const OptionSpec* stray = options.first_given([](const OptionSpec& spec) {
        return spec.scope == OptionSpec::Scope::kLocalCluster || spec.name == "nodes";
      })) {
    return Error{fmt::format("--{}: --on fleet measures the machines of .env", stray->name)};
  }
  if (plan.plan.schedule.recorded) {
    return Error{
        "--arrival: the client of a fleet does not have this file; example: --rate 1k..5k"};
  }
  TRY(check_built(system, place));
  TRY_ASSIGN(plan.fleet, cluster::read_inventory(place.env, place.root));
  if (!plan.fleet->more_clients.empty()) {
    std::string clients = plan.fleet->client.inside;
    for (const cluster::Machine& machine : plan.fleet->more_clients) {
      clients += "," + machine.inside;
    }
    options.set_default("client-hosts", clients, "file");
  }
  const auto layout = cluster::layout_of(*plan.fleet, system);
  plan.plan.driver.nodes = layout.clients();
  Settings settings;  // Of the driver: the servers got theirs when they were started.
  for (const auto& [name, value] : plan.start.knobs) {
    if (system.knobs.at(name).flag.empty()) {
      settings[name] = value;
    }
  }
  plan.words = {system.name, "--nodes", net::to_string(layout.clients()), "--durability",
                plan.durability};
  const auto others = options.words([](const OptionSpec& spec) {
    return spec.scope == OptionSpec::Scope::kLoad || spec.scope == OptionSpec::Scope::kCluster;
  });
  plan.words.insert(plan.words.end(), others.begin(), others.end());
  if (!settings.empty()) {
    plan.words.insert(plan.words.end(), {"--set", to_text(settings)});
  }
  plan.starts_nodes = !options.has_value("nodes");
  return {};
}

/// Leaves --connections out of a run in which it means nothing.
Result<void> plan_connections(Options& options, const drivers::DriverFactory& driver) {
  if (driver.connections == drivers::Connections::kAsAsked) {
    return {};
  }
  if (options.given("connections")) {
    return Error{fmt::format("--connections: the {} driver has {}", driver.protocol,
                             driver.connections == drivers::Connections::kOnePerSlot
                                 ? "as many as operations may be in flight"
                                 : "its own")};
  }
  options.set_default("connections", "", "system");
  return {};
}

/// Refuses --value-size where no request would become longer by it.
Result<void> check_value_size(const Options& options, const run::SessionOptions& session,
                              const drivers::DriverFactory& factory) {
  if (!options.given("value-size")) {
    return {};
  }
  const auto driver = run::make_driver(session.plan, factory);
  if (!driver) {
    return {};  // told by the run, or true of this machine only and not of a fleet's client
  }
  const load::Operation small{.kind = session.plan.workload.kind, .value_size = 64};
  load::Operation large = small;
  large.value_size = 4096;
  return (*driver)->request_bytes(small) != (*driver)->request_bytes(large)
             ? Result<void>()
             : Error{fmt::format("--value-size: the operation of {} in profile {} has no payload; "
                                 "example: --profile uniform --value-size 5000",
                                 session.system, session.profile)};
}

/// Refuses reads where there is nothing to read.
Result<void> check_reads(const run::RunPlan& plan, const Descriptor& system,
                         const std::string& profile) {
  if (plan.workload.read_percent == 0 || system.profiles.at(profile).has_reads) {
    return {};
  }
  const auto other = std::find_if(system.profiles.begin(), system.profiles.end(),
                                  [](const auto& each) { return each.second.has_reads; });
  return Error{fmt::format("--reads: {} has no reads{}", system.name,
                           other == system.profiles.end()
                               ? ""
                               : fmt::format(" in profile {}; example: --profile {} --reads 80%",
                                             profile, other->first))};
}

Result<void> plan_system(Options& options, const Descriptor& system, const Place& place,
                         Plan& session) {
  const bool is_on_fleet = options.text("on") == "fleet";
  session.servers = system;
  session.protocol = system.protocol;
  session.status_protocol = system.status_protocol();
  session.status_port_offset = system.status_port_offset();
  const bool is_described = system.protocol == "http" || system.protocol == "grpc";
  if (system.protocol == "wire" || system.protocol == "baidu" || is_described) {
    session.stub_program = place.build / "raftperf-stub";
    if (system.protocol == "http") {  // it recognises the others
      session.stub_arguments = {"--protocol", "http"};
    }
  } else if (system.protocol == "aeron") {
    session.stub_program = place.build / "raftperf-aeron-echo";
  }
  // Where the leader cannot be moved, any will do among nodes that are equally near.
  if (system.leader_find == Descriptor::LeaderControl::kNone ||
      (system.leader_move == Descriptor::LeaderControl::kNone &&
       (system.is_floor || !(is_on_fleet || options.has_value("nodes"))))) {
    options.set_default("leader", "any", "system");
  }
  options.set_default("durability", system.default_durability, "system");
  TRY_ASSIGN(session.durability,
             prefixed("--", cluster::resolve_durability(system, options.text("durability"))));
  const auto profile = system.profiles.find(session.profile);
  if (profile == system.profiles.end()) {
    return Error{
        fmt::format("--profile '{}': {} has no such profile", session.profile, system.name)};
  }
  TRY(check_reads(session.plan, system, session.profile));
  session.plan.workload.kind = profile->second.operation;
  session.plan.driver.settings = profile->second.request;
  if (is_described) {
    if (const auto ok = profile->second.request.find("ok");
        system.protocol == "http" && ok != profile->second.request.end()) {
      session.stub_arguments.insert(session.stub_arguments.end(), {"--reply", ok->second});
    }
    // A mistake in [profiles.NAME.http] or .grpc is told before anything is started.
    const auto driver = drivers::find_driver(system.protocol, place.build);
    TRY(prefixed(fmt::format("{}: profile {}: ", system.name, session.profile),
                 run::make_driver(session.plan, **driver)));
  }
  if (system.in_flight_max && *system.in_flight_max > 0 &&
      session.plan.mode == load::LoadMode::kOpen && !options.given("max-inflight")) {
    options.set_default("max-inflight", std::to_string(*system.in_flight_max), "system");
    session.plan.outstanding = static_cast<std::uint32_t>(*system.in_flight_max);
  }
  session.start.durability = session.durability;
  TRY(plan_settings(options, system, session));
  return is_on_fleet                  ? plan_fleet(options, system, place, session)
         : options.has_value("nodes") ? plan_nodes(options, session)
                                      : plan_cluster(options, system, place, session);
}

Result<void> plan_leader(const Options& options, Plan& session) {
  const std::string& leader = options.text("leader");
  if (session.system == kSim || leader == "any") {
    return {};
  }
  if (session.status_protocol == cluster::kUntoldState) {
    return Error{fmt::format("--leader {}: {} does not tell who leads ([leader] find = \"none\")",
                             leader, session.system)};
  }
  const auto node = leader.starts_with("node") ? parse_count(leader.substr(4)) : Error{};
  if (!node || *node >= static_cast<std::uint64_t>(session.nodes())) {
    return Error{fmt::format("--leader {}: any, or one of node0 to node{}; example: node0",
                             in_quotes(leader), session.nodes() - 1)};
  }
  session.leader_wanted = static_cast<int>(*node);
  return {};
}

Result<void> plan_keys(const Options& options, run::SessionOptions& session) {
  session.key_root = options.text("key-root");
  TRY(prefixed(fmt::format("--key-root {}: ", in_quotes(session.key_root)),
               run::check_key_root(session.key_root)));
  drivers::DriverConfig driver = session.plan.driver;
  if (options.given("key-root") &&
      run::assign_key_prefix(session.status_protocol, session.key_root, driver).empty()) {
    return Error{fmt::format("--key-root: the keys of {} are fixed by its profile; omit the option",
                             session.system)};
  }
  return {};
}

/// A fault needs somebody who has the nodes in hand.
Result<void> plan_fault(const Options& options, Plan& session) {
  if (!options.has_value("fault")) {
    return {};
  }
  const std::string& text = options.text("fault");
  TRY_ASSIGN(const auto fault,
             prefixed(fmt::format("--fault {}: ", in_quotes(text)), run::Fault::parse(text)));
  if (!session.starts_nodes && !session.fleet && !session.running.keepers.any()) {
    return Error{
        "--fault: the nodes of --nodes cannot be stopped: raftperf has not started them on this "
        "machine"};
  }
  if (session.status_protocol == cluster::kUntoldState) {
    return Error{fmt::format(
        "--fault: {} does not tell which node leads ([leader] find = \"none\")", session.system)};
  }
  TRY(prefixed(fmt::format("--fault {}: ", text),
               fault.check(session.plan.schedule.measure, session.nodes())));
  session.fault = fault;
  return {};
}

/// Several processes that share the load.
Result<void> plan_clients(const Options& options, const Place& place, Plan& session) {
  if (!options.has_value("client-hosts")) {
    return {};
  }
  if (session.fleet && session.fleet->more_clients.empty()) {
    return Error{"--client-hosts: on the fleet they are CLIENT, CLIENT2, ... of .env"};
  }
  TRY_ASSIGN(auto hosts,
             prefixed("--client-hosts: ", run::ClientHosts::parse(options.text("client-hosts"))));
  hosts.program = place.executable;
  if (!run::can_have_clients(place.executable)) {
    return Error{
        "--client-hosts: this raftperf was built without Open MPI; `apt-get install "
        "libopenmpi-dev`, then build it again"};
  }
  session.plan.clients = hosts.count;
  session.stub_program.clear();  // The floor is that of one client.
  session.client_hosts = std::move(hosts);
  return {};
}

/// The simulated server is no cluster: what only a cluster understands would be ignored.
Result<void> plan_sim(Options& options, run::SessionOptions& session) {
  if (const OptionSpec* stray = options.first_given([](const OptionSpec& spec) {
        return spec.scope != OptionSpec::Scope::kLoad && spec.concerns_run() && spec.name != "set";
      })) {
    return Error{fmt::format("--{}: sim is a simulated server, and no cluster", stray->name)};
  }
  session.protocol = kSim;
  options.set_default("durability", "memory", "system");
  session.durability = "memory";
  TRY_ASSIGN(const auto settings, parse_settings(options.text("set")));
  session.plan.driver.settings = settings;
  TRY(prefixed("--set: ", drivers::SimDriver::read_settings(settings)));
  return {};
}

}  // namespace

Result<void> check_built(const Descriptor& system, const Place& place) {
  const auto available = cluster::find_executable(system, place.build);
  return available.built
             ? Result<void>()
             : Error{fmt::format("{} cannot be started: {}", system.name, available.remedy)};
}

Result<Plan> plan_session(Options& options, const std::string& system, const Place& place) {
  Plan session;
  session.system = system;
  session.plugin_dir = place.build;
  session.profile = options.text("profile");
  TRY(plan_load(options, session.plan));
  if (system == kSim) {
    TRY(plan_sim(options, session));
  } else {
    const auto descriptor = cluster::find_system(place.root, system);
    if (!descriptor) {
      // The catalogue does not know of the one system that is no folder.
      return Error{descriptor.error() + did_you_mean(system, std::array{kSim})};
    }
    TRY(plan_system(options, *descriptor, place, session));
  }
  // One that is missing is told by the run, with what to do about it.
  if (const auto driver = drivers::find_driver(session.protocol, place.build)) {
    TRY(plan_connections(options, **driver));
    TRY(check_value_size(options, session, **driver));
  }
  TRY(plan_leader(options, session));
  TRY(plan_keys(options, session));
  TRY(plan_fault(options, session));
  TRY(plan_clients(options, place, session));
  session.servers_here = servers_here(session);
  const auto quota = record::cpu_quota();
  run::share_cores(session.plan, session.servers_here,
                   quota ? std::optional(quota->cores) : std::nullopt);
  session.auto_warmup = options.text("warmup") == "auto";
  session.verify = options.text("verify") == "on";
  if (options.has_value("out")) {
    session.out = options.text("out");
  }
  if (options.has_value("hdr-out")) {
    session.hdr_out = options.text("hdr-out");
  }
  session.options = options.records();
  for (record::OptionRecord& option : session.options) {
    if (option.name == "set") {
      option.value = record::redact_settings(option.value);
    }
  }
  return session;
}

Result<Plan> plan_words(const std::string& system, const std::vector<std::string>& words,
                        const Place& place) {
  Options options;
  TRY(options.take_words(words));
  return plan_session(options, system, place);
}

}  // namespace raftperf::cli
