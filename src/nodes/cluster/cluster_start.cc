// SPDX-License-Identifier: Apache-2.0
//
// Cluster::start: prepares the machines, launches the nodes and waits for the first commit.
#include <fmt/chrono.h>
#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <ctime>

#include "cluster/cluster.h"
#include "cluster/node_job.h"
#include "cluster/provision.h"
#include "cluster/push.h"
#include "cluster/server_checksum.h"
#include "config/built_version.h"
#include "config/server_secrets.h"
#include "host/directories.h"
#include "host/system_argument.h"

namespace raftperf::cluster {
namespace {

namespace fs = std::filesystem;
using Clock = std::chrono::steady_clock;
using namespace std::chrono_literals;
using std::chrono::milliseconds;

constexpr int kNodesMax = 99;
// The longest wait for the first commit between two checks that the nodes still run.
constexpr milliseconds kFirstCommitTimeout = 1s;

std::string utc_now_text() {
  return fmt::format("{:%Y-%m-%dT%H:%M:%SZ}", fmt::gmtime(std::time(nullptr)));
}

Error refusal(const Json& job, const JobSpec& spec, const char* where) {
  const int pid = job.value("pid", -1);
  if (!spec.is_server()) {
    return Error::conflict("another run is in progress (pid {})", pid);
  }
  return Error::conflict("{} is already running, since {}{}", spec.about.value("system", spec.name),
                         spec.about.value("started_utc", ""),
                         node_runs(job) ? fmt::format(" (pid {})", pid) : "")
      .advise("`raftperf cluster stop {}{}` ends it", system_argument(spec.about), where);
}

/// A system's name, or the absolute path of its definition.
std::string from_anywhere(const std::string& argument) {
  std::error_code ignored;
  return is_system_path(argument) ? fs::absolute(argument, ignored).lexically_normal().string()
                                  : argument;
}

std::vector<std::string> listens_of(const ClusterLayout& layout, int node) {
  std::vector<std::string> listens;
  for (const auto& [port, endpoints] : layout.ports()) {
    listens.push_back(net::to_string(endpoints[static_cast<std::size_t>(node)]));
  }
  return listens;
}

/// The likely mistake in a system definition whose server answers, but not on raftperf's status
/// route.
const char* advice_for(const std::string& problem) {
  return problem.find("status returned 404") == std::string::npos
             ? ""
             : "; for a server without a status page, set [leader] find = \"none\" in its "
               "description";
}

}  // namespace

void Cluster::note(const StartOptions& options, std::optional<int> node, const std::string& said) {
  const std::string text = record::server_line(said);
  if (options.events != nullptr) {
    options.events->record(EventCode::kNote, node, text, EventOrigin::kPlanned);
  }
  options.notice(node ? fmt::format("node{}: {}", *node, text) : text);
}

Result<void> Cluster::prepare(const StartOptions& options) {
  spares_ = 0;
  if (is_here()) {
    if (options.nodes < 1 || options.nodes > kNodesMax) {
      return Error::invalid("nodes = {} is not allowed", options.nodes)
          .advise("use 1 to {}", kNodesMax);
    }
    TRY_ASSIGN(layout_, ClusterLayout::on_loopback(system_, options.nodes, options.port_base));
    if (!options.addresses.empty()) {
      layout_ = ClusterLayout::on_hosts(system_, options.addresses);
    }
    const Availability found = find_executable(system_, place_.build);
    return found.built ? Result<void>() : Error::not_found("{}: {}", system_.name, found.remedy);
  }
  layout_ = layout_of(*place_.fleet, system_);
  TRY_ASSIGN(facts_, ask_facts(hosts_, interrupted_));
  if (const auto error = first_error(compare(*place_.fleet, *facts_))) {
    return Error::unavailable(*error);
  }
  TRY(provision(options));
  TRY(options.faults.packet_filter ? check_packet_filters() : Result<void>());
  return bring_programs(options);
}

Result<void> Cluster::provision(const StartOptions& options) {
  for (std::size_t i = 0; i < hosts_.size(); ++i) {
    if (const std::string& problem = (*facts_)[i].boot_problem; !problem.empty()) {
      options.notice(fmt::format("{}: cloud-init {}; see /var/log/cloud-init-output.log there",
                                 hosts_[i]->machine().name, problem));
    }
    if (lacks_shutdown_timer(*place_.fleet, hosts_[i]->machine(), (*facts_)[i])) {
      options.notice(fmt::format(
          "{}: no shutdown timer is set, so it is billed until `make destroy`; to set one, run "
          "`sudo shutdown -h +MINUTES` there",
          hosts_[i]->machine().name));
    }
  }
  // Later runs on a persistent cluster may use any feature.
  const bool prepares_all = !options.is_for_one_run && place_.fleet->is_managed;
  const FleetFeatures features{.network_faults = options.faults.packet_filter || prepares_all,
                               .several_clients = !place_.fleet->more_clients.empty() &&
                                                  (options.is_for_one_run || prepares_all)};
  TRY_ASSIGN(installed_executables_,
             Provisioner(*this, place_, features, interrupted_).prepare(options.notice));
  return {};
}

Result<void> Cluster::check_packet_filters() {
  return first_error(at_once(static_cast<std::size_t>(nodes()), [&](std::size_t i) {
    return hosts_[i]->output_of(
        "nft=$(PATH=$PATH:/usr/sbin:/sbin; command -v nft) && "
        "{ $nft list tables || sudo -n $nft list tables; } || { echo 'network faults need nft and "
        "passwordless sudo: apt-get install nftables sudo' >&2; exit 1; }",
        {.interrupted = interrupted_});
  }));
}

JobSpec Cluster::with_fault_support(JobSpec spec, int node, const StartOptions& options) const {
  if (!options.namespaces.empty()) {
    spec.network = options.namespaces.at(machine_of(node));
    spec.listens.clear();  // Every port of a new namespace is free.
  }
  if (node >= members()) {  // A supervisor needs a program.
    spec.command = {"/bin/sh", "-c", "exec sleep 2147483647"};
    spec.patience = {};
  }
  spec.faults = options.faults;
  // Allowed wherever it leaves this machine's own network alone, also for later runs.
  spec.faults.packet_filter =
      is_here() ? !spec.network.empty() : !net::is_this_machine({.host = spec.address, .port = 1});
  return spec;
}

Result<void> Cluster::bring_programs(const StartOptions& options) {
  TRY_ASSIGN(const auto bundle, make_bundle(system_, place_.build));
  auto there = check_pushed(hosts_, *facts_, system_, bundle);
  if (there || !(options.is_for_one_run || system_.has_own_build)) {
    return there;
  }
  options.notice(fmt::format("copying {} to {} machines", system_.name, hosts_.size()));
  return push(hosts_, *facts_, bundle,
              {.system = system_.name,
               .archive = place_.fleet->directory / "bundle.tgz",
               .notice = options.notice,
               .interrupted = interrupted_});
}

Result<fs::path> Cluster::data_of(int node, DataMedium medium, std::uint64_t run_token,
                                  const StartOptions& options) {
  const std::string name = fmt::format("raftperf-node{}-{}", node, token_text(run_token));
  if (medium == DataMedium::kTmpfs) {
    return fs::path("/dev/shm") / name;
  }
  if (is_here()) {
    TRY_ASSIGN(const fs::path state, state_directory());
    return state / "data" / name;
  }
  const Facts& found = (*facts_)[machine_of(node)];
  if (const auto problem = disk_problem(found)) {
    return host_of(node).error(*problem);
  }
  if (!found.disk.empty()) {
    options.notice(fmt::format("node{}: data on {}", node, found.disk));
  }
  return fs::path(found.has_data_disk ? "/data/raftperf" : remote_folder(found) + "/data") / name;
}

Result<std::vector<Json>> Cluster::describe_jobs(const StartOptions& options) {
  TRY_ASSIGN(const std::string durability, resolve_durability(system_, options.durability));
  TRY_ASSIGN(const auto knobs, resolve_knobs(system_, options.knobs));
  const std::string server = server_checksum(system_, knobs, place_.build, !is_here()).value;
  const std::uint64_t run_token = run_token_.value_or(0);
  const std::string word = token_text(new_run_token());  // Nodes tell the run token to any client.
  const DataMedium medium = system_.durability.at(durability).medium;
  // Here several clusters may run, each for a run of its own.
  name_ = system_.name + (is_here() && options.is_for_one_run ? "-" + token_text(run_token) : "");
  std::vector<Json> jobs;
  for (int node = 0; node < nodes(); ++node) {
    SystemDescriptor system = system_;
    const bool tells_of_spares = spares_ > 0 && !system.join.spare_arguments.empty();
    const ClusterLayout layout =
        layout_->first(tells_of_spares ? nodes() : std::max(members(), node + 1));
    StartContext context{.system = system,
                         .layout = layout,
                         .executable = find_executable(system_, place_.build).executable,
                         .build = fs::absolute(place_.build),
                         .durability = durability,
                         .knobs = knobs,
                         .run_token = run_token,
                         .founders = tells_of_spares ? members() : 0};
    if (!is_here()) {
      const std::string folder = remote_folder((*facts_)[machine_of(node)]);
      system.folder = fmt::format("{}/systems/{}", folder, system_.name);
      for (auto& [placeholder, base] : system.base_folders) {
        base = system.folder / placeholder;
      }
      const std::string& own = installed_executables_[machine_of(node)];
      context.executable = own.empty() ? remote_executable(system_, place_.build, folder) : own;
      context.build = folder + "/bin";
    }
    TRY_ASSIGN(const fs::path data, data_of(node, medium, run_token, options));
    TRY_ASSIGN(auto command, start_command(context, node, options.faults.server_directory(data)));
    const net::Endpoint& client = layout.clients()[static_cast<std::size_t>(node)];
    const JobSpec spec{.name = job_of(node),
                       .run_token = run_token,
                       .command = std::move(command.arguments),
                       .environment = std::move(command.environment),
                       .limit = options.limit,
                       .grace = options.stop_grace,
                       .patience = options.ready_timeout,
                       .listens = listens_of(*layout_, node),
                       .data = data,
                       .medium = medium,
                       .address = client.host,
                       .word = word,
                       .owner = this_owner(),
                       .about = {{"system", system_.name},
                                 {"argument", from_anywhere(system_.argument)},
                                 {"node", node},
                                 {"nodes", nodes()},
                                 {"port_base", layout_->lowest_port()},
                                 {"client", net::to_string(client)},
                                 {"durability", durability},
                                 {"knobs", knobs},
                                 {"executable", system_.choice.executable},
                                 {"executable_checksum", system_.choice.checksum},
                                 {"server", server},
                                 {"description", system_.checksum},
                                 {"version", built_version(system_, place_.build)},
                                 {"server_flags", system_.choice.flags},
                                 {"server_settings", record::server_settings(system_, knobs)},
                                 {"started_utc", utc_now_text()}},
                       .executable = context.executable,
                       .join_command = std::move(command.to_join)};
    jobs.push_back(to_json(with_fault_support(spec, node, options)));
  }
  return jobs;
}

bool Cluster::is_in_the_way(const JobSpec& spec, const StartOptions& options) const {
  // A fleet's machine is for one cluster; here several have room, each on its own ports.
  return !is_here() || (is_lasting_node(spec) && (spec.owner.empty() || !options.is_for_one_run));
}

bool Cluster::is_in_use(const Json& job, const JobSpec& spec) const {
  if (spec.owner.empty()) {  // A client's fault may have taken all nodes down for a while.
    const auto node = net::parse_endpoint(is_here() ? spec.about.value("client", "") : "");
    return node_runs(job) || (node && port_has_client(node->port));
  }
  const auto owner = find_owner(spec.owner);
  // A job of this process on a fleet was left there when the connection was lost.
  const bool is_left = (owner && !is_alive(*owner)) || (!is_here() && spec.owner == this_owner());
  return !is_left && (node_runs(job) || spec.is_server());
}

Result<void> Cluster::make_room(const StartOptions& options) {
  const auto answers = at_once(
      hosts_.size(), [&](std::size_t i) { return ask(*hosts_[i], "tidy", {}, interrupted_); });
  TRY(first_error(answers));
  std::vector<std::pair<Host*, JobSpec>> left_over;
  // The client first: its run ends with a record while there are nodes.
  for (std::size_t i = hosts_.size(); i-- > 0;) {
    for (const std::string line : answers[i]->at("removed")) {
      note(options, std::nullopt, line);
    }
    for (const Json& job : answers[i]->at("jobs")) {
      const auto spec = job_from_json(job.at("spec"));
      if (!spec || !is_in_the_way(*spec, options)) {
        continue;
      }
      if (is_in_use(job, *spec)) {
        return hosts_[i]->error(refusal(job, *spec, is_here() ? "" : " --on fleet").message);
      }
      // A run here needs neither the names nor the ports of nodes that may be started again.
      if ((node_runs(job) || spec->is_server()) && !(is_here() && options.is_for_one_run)) {
        left_over.emplace_back(hosts_[i].get(), *spec);
      }
    }
  }
  for (const auto& [host, spec] : left_over) {
    note(options, std::nullopt,
         fmt::format("stopping {}, left over from an earlier run", spec.name));
    TRY(ask(*host, "stop", {{"name", spec.name}, {"run_token", spec.run_token}}, nullptr));
  }
  return {};
}

Result<RunningNodes> Cluster::start(const StartOptions& options) {
  run_token_ = new_run_token();
  TRY(prepare(options));
  TRY(make_room(options));
  for (; spares_ < options.spares; ++spares_) {
    layout_->add_spare();
  }
  PortReservation reserved;
  if (is_here() && options.addresses.empty()) {  // Else the nodes have a network of their own.
    TRY_ASSIGN(reserved, options.port_base && !options.may_move_ports ? reserve_given_ports()
                                                                      : reserve_free_ports());
  }
  TRY_ASSIGN(const auto specs, describe_jobs(options));
  ports_ = std::move(reserved);
  const auto begin = Clock::now();
  if (const auto started = start_jobs(options, specs); !started) {
    failed_start_ = examine_start(options, Clock::now() - begin >= options.ready_timeout);
    (void)stop();
    return Error::unavailable(record::server_text(
        record::without_server_credentials(started.error(), system_, options.knobs)));
  }
  auto nodes = running();
  if (!nodes) {
    (void)stop();
  }
  if (!options.is_for_one_run) {
    ports_ = {};  // Any process may end this cluster.
  }
  return nodes;
}

Result<Json> Cluster::launch(int node, const Json& spec) {
  const auto& here = host_of(node).jobs();
  const auto parsed = job_from_json(spec);
  // It is never abandoned: it would go on at the other machine, after our stop.
  return here && parsed ? here->launch(*parsed, ports_.descriptors())
                        : ask_node(node, "launch", spec, nullptr);
}

Result<void> Cluster::start_jobs(const StartOptions& options, const std::vector<Json>& specs) {
  // If two starts need the same names, the one that gets the first name gets all.
  const Result<Json> first = launch(0, specs.front());
  if (!first) {
    return first.failure();
  }
  // Many systems announce themselves once they have found a majority. So the first node that fails
  // ends the wait for the others, and its reason is the one to tell.
  std::atomic<bool> has_failed = false;
  std::string reason;
  const auto started = at_once(specs.size(), [&](std::size_t i) {
    auto job = i == 0 ? first : launch(static_cast<int>(i), specs[i]);
    if (job) {
      job = ask_node(static_cast<int>(i), "ready", specs[i],
                     [&] { return has_failed || (interrupted_ && interrupted_()); });
    }
    if (!job && !has_failed.exchange(true)) {
      reason = job.error();
    }
    return job;
  });
  if (has_failed) {
    return Error::unavailable(reason);
  }
  for (int node = 0; node < members(); ++node) {
    const Json& job = *started[static_cast<std::size_t>(node)];
    const std::string pid = fmt::format("pid {}", job.value("pid", -1));
    if (options.events != nullptr) {
      options.events->record(EventCode::kNodeStarted, node, pid, EventOrigin::kPlanned);
    }
    if (const std::string notice = job.value("notice", ""); !notice.empty()) {
      note(options, node, notice);
    }
    options.step(fmt::format("node{} is {} on {}", node, pid,
                             job.at("/spec/about/client"_json_pointer).get<std::string>()));
  }
  TRY(await_commit(options));
  return options.is_for_one_run
             ? Result<void>()
             : first_error(ask_nodes("order", {Json{{"order", "release"}}}, interrupted_));
}

Result<void> Cluster::await_commit(const StartOptions& options) {
  const std::uint64_t run_token = run_token_.value_or(0);
  const auto deadline = Clock::now() + options.ready_timeout;
  while (true) {
    const auto left = std::chrono::ceil<milliseconds>(deadline - Clock::now());
    const milliseconds timeout = std::clamp<milliseconds>(left, 1ms, kFirstCommitTimeout);
    TRY_ASSIGN(const auto answer, ask_about_cluster("await", {{"run_token", run_token},
                                                              {"timeout_ms", timeout.count()}}));
    if (answer.at("committed")) {
      return {};
    }
    if (interrupted_ && interrupted_()) {
      return Error::interrupted("interrupted while the cluster was starting");
    }
    TRY(check_running());
    if (Clock::now() >= deadline) {
      return Error::unavailable(
          "{} did not become ready within {} s: {}{}", system_.name,
          std::chrono::ceil<std::chrono::seconds>(options.ready_timeout).count(),
          answer.value("problem", ""), advice_for(answer.value("problem", "")));
    }
  }
}

Result<void> Cluster::check_running() {
  const auto all = jobs();
  for (int node = 0; node < nodes(); ++node) {
    const auto& job = all[static_cast<std::size_t>(node)];
    if (job && job->is_object() && job->at("state") == "ended") {
      return host_of(node).error(fmt::format("{} {} while the cluster was starting{}", job_of(node),
                                             job->value("how", ""), job->value("said", "")));
    }
  }
  return {};
}

}  // namespace raftperf::cluster
