// SPDX-License-Identifier: Apache-2.0
#include "cluster/cluster.h"

#include <fmt/chrono.h>
#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <ctime>

#include "cluster/push.h"
#include "cluster/queries.h"
#include "host/directories.h"
#include "host/job.h"
#include "host/volatile_disk.h"

namespace raftperf::cluster {
namespace {

namespace fs = std::filesystem;
using Clock = std::chrono::steady_clock;
using namespace std::chrono_literals;
using std::chrono::milliseconds;

constexpr int kNodesMax = 99;
constexpr milliseconds kTransferTimeout = 5s;
constexpr milliseconds kCommitTimeout = 1s;  // Of one look whether the nodes still run.

bool node_runs(const Result<Json>& job) {
  return job && job->is_object() && job->value("state", "") == "running";
}

/// What became of a node that was to stop.
std::string stop_line(int node, const Json& job) {
  return fmt::format("node{}  pid {:<8} {}", node, job.value("pid", -1), job.value("outcome", ""));
}

/// Whether whoever wanted a job has ended, or is this process: a connection was lost to it.
bool is_left(const std::string& owner) {
  const auto process = find_owner(owner);
  return owner == this_owner() || (process && !is_alive(*process));
}

}  // namespace

ClusterLayout layout_of(const Inventory& fleet, const SystemDescriptor& system) {
  std::vector<std::string> addresses;
  for (const Machine& node : fleet.nodes) {
    addresses.push_back(node.inside);
  }
  return ClusterLayout::on_hosts(system, addresses);
}

Result<Cluster> Cluster::open(const SystemDescriptor& system, const ClusterPlace& place,
                              Purpose purpose, Interrupted interrupted) {
  if (place.fleet) {
    TRY_ASSIGN(auto hosts,
               connect(*place.fleet, place.fleet->machines(), interrupted,
                       purpose == Purpose::kStart ? Unreached::kIsAnError : Unreached::kIsLeftOut));
    Cluster cluster(system, place, std::move(interrupted), std::move(hosts));
    cluster.layout_ = layout_of(*place.fleet, system);
    return cluster;
  }
  TRY_ASSIGN(auto jobs, Jobs::here(place.program));
  Hosts hosts;
  hosts.push_back(Host::here(std::move(jobs)));
  Cluster cluster(system, place, std::move(interrupted), std::move(hosts));
  TRY(purpose == Purpose::kUse ? cluster.find_nodes() : Result<void>());
  return cluster;
}

Result<void> Cluster::find_nodes() {
  TRY_ASSIGN(const Json jobs, ask(client(), "jobs", {}, interrupted_));
  for (const Json& job : jobs) {
    if (job.value("name", "") == job_of(0)) {
      const auto spec = job_from_json(job.at("spec"));
      if (!spec) {
        return Error{fmt::format("{} was started by another version of raftperf: stop it with that",
                                 system_.name)};
      }
      const int port_base = spec->about.at("port_base");
      TRY_ASSIGN(layout_, ClusterLayout::on_loopback(system_, spec->about.at("nodes"),
                                                     static_cast<std::uint16_t>(port_base)));
      return {};
    }
  }
  return Error{fmt::format("no cluster of {0} is up; `raftperf cluster start {0}` starts one",
                           system_.name)};
}

std::vector<Result<Json>> Cluster::ask_nodes(const std::string& verb,
                                             const std::vector<Json>& requests,
                                             const Interrupted& interrupted) {
  return at_once(static_cast<std::size_t>(nodes()), [&](std::size_t i) {
    return ask_node(static_cast<int>(i), verb, requests[std::min(i, requests.size() - 1)],
                    interrupted);
  });
}

Result<Json> Cluster::ask_node(int node, const std::string& verb, Json request,
                               const Interrupted& interrupted) {
  request["name"] = job_of(node);
  return ask(host_of(node), verb, request, interrupted);
}

void Cluster::note(const StartOptions& options, std::optional<int> node, const std::string& text) {
  if (options.events != nullptr) {
    options.events->record(EventCode::kNote, node, text, EventOrigin::kPlanned);
  }
  options.notice(node ? fmt::format("node{}: {}", *node, text) : text);
}

Result<std::vector<Facts>> Cluster::facts() {
  if (!facts_) {
    TRY_ASSIGN(facts_, ask_facts(hosts_, interrupted_));
  }
  return *facts_;
}

Result<void> Cluster::prepare(const StartOptions& options) {
  if (is_here()) {
    if (options.nodes < 1 || options.nodes > kNodesMax) {
      return Error{fmt::format("nodes = {} is not allowed; use 1 to {}", options.nodes, kNodesMax)};
    }
    TRY_ASSIGN(layout_, ClusterLayout::on_loopback(system_, options.nodes, options.port_base));
    if (!options.addresses.empty()) {
      layout_ = ClusterLayout::on_hosts(system_, options.addresses);
    }
    const Availability found = find_executable(system_, place_.build);
    return found.built ? Result<void>() : Error{fmt::format("{}: {}", system_.name, found.remedy)};
  }
  TRY_ASSIGN(facts_, ask_facts(hosts_, interrupted_));
  if (const auto error = first_error(compare(*place_.fleet, *facts_))) {
    return Error{*error};
  }
  TRY(options.faults.packet_filter ? check_packet_filters() : Result<void>());
  return bring_programs(options);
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
    spec.network = options.namespaces.at(static_cast<std::size_t>(node));
    spec.listens.clear();  // Every port of a new namespace is free.
  }
  spec.faults = options.faults;
  // Allowed wherever it leaves this machine's own network alone, also for later runs.
  spec.faults.packet_filter =
      is_here() ? !spec.network.empty() : !net::is_this_machine({.host = spec.address, .port = 1});
  return spec;
}

Result<void> Cluster::bring_programs(const StartOptions& options) {
  TRY_ASSIGN(const auto bundle, make_bundle(system_, place_.build));
  auto there = check_pushed(hosts_, *facts_, system_.name, bundle);
  if (there || !options.is_for_one_run) {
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
  const Facts& found = (*facts_)[static_cast<std::size_t>(node)];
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
  const std::uint64_t run_token = new_run_token();
  // The run token is no secret: the nodes tell it to any client.
  const std::string word = token_text(new_run_token());
  const DataMedium medium = system_.durability.at(durability).medium;
  // Here several clusters may run, each for a run of its own.
  name_ = system_.name + (is_here() && options.is_for_one_run ? "-" + token_text(run_token) : "");
  std::vector<Json> jobs;
  for (int node = 0; node < nodes(); ++node) {
    SystemDescriptor system = system_;
    StartContext context{.system = system,
                         .layout = *layout_,
                         .executable = find_executable(system_, place_.build).executable,
                         .build = fs::absolute(place_.build),
                         .durability = durability,
                         .knobs = knobs,
                         .run_token = run_token};
    if (!is_here()) {
      const std::string folder = remote_folder((*facts_)[static_cast<std::size_t>(node)]);
      system.folder = fmt::format("{}/systems/{}", folder, system_.name);
      context.executable = remote_executable(system_, place_.build, folder);
      context.build = folder + "/bin";
    }
    TRY_ASSIGN(const fs::path data, data_of(node, medium, run_token, options));
    TRY_ASSIGN(
        auto command,
        start_command(context, node,
                      options.faults.volatile_disk ? VolatileDisk::mount_point(data) : data));
    std::vector<std::string> listens;
    for (const auto& [port, endpoints] : layout_->ports()) {
      listens.push_back(net::to_string(endpoints[static_cast<std::size_t>(node)]));
    }
    const net::Endpoint& client = layout_->clients()[static_cast<std::size_t>(node)];
    const JobSpec spec{.name = job_of(node),
                       .run_token = run_token,
                       .command = std::move(command.arguments),
                       .environment = std::move(command.environment),
                       .limit = options.limit,
                       .grace = options.stop_grace,
                       .patience = options.ready_timeout,
                       .listens = std::move(listens),
                       .data = data,
                       .medium = medium,
                       .address = client.host,
                       .word = word,
                       .owner = this_owner(),
                       .about = {{"system", system_.name},
                                 {"node", node},
                                 {"nodes", nodes()},
                                 {"port_base", layout_->lowest_port()},
                                 {"client", net::to_string(client)},
                                 {"durability", durability},
                                 {"knobs", knobs},
                                 {"started_utc", fmt::format("{:%Y-%m-%dT%H:%M:%SZ}",
                                                             fmt::gmtime(std::time(nullptr)))}}};
    jobs.push_back(to_json(with_fault_support(spec, node, options)));
  }
  return jobs;
}

Result<void> Cluster::make_room(const StartOptions& options) {
  const auto answers = at_once(
      hosts_.size(), [&](std::size_t i) { return ask(*hosts_[i], "tidy", {}, interrupted_); });
  TRY(first_error(answers));
  // The client first: its run ends with a record while there are nodes.
  for (std::size_t i = hosts_.size(); i-- > 0;) {
    for (const std::string line : answers[i]->at("removed")) {
      note(options, std::nullopt, line);
    }
    for (const Json& job : answers[i]->at("jobs")) {
      const auto spec = job_from_json(job.at("spec"));
      const std::string name = job.at("name");
      const bool runs = node_runs(job);
      // A fleet's machine is for one cluster; here several have room, each on its own ports.
      const bool is_in_the_way =
          spec &&
          (!is_here() || (spec->owner.empty() && spec->about.value("system", "") == system_.name));
      if (!is_in_the_way || (!runs && !spec->is_server())) {
        continue;
      }
      if (runs && !is_left(spec->owner)) {
        const int pid = job.value("pid", -1);
        const std::string system = spec->about.value("system", name);
        const std::string what =
            spec->is_server()
                ? fmt::format(
                      "{0} is already running, since {1} (pid {2}); `raftperf cluster stop "
                      "{0}{3}` ends it",
                      system, spec->about.value("started_utc", ""), pid,
                      is_here() ? "" : " --on fleet")
                : fmt::format("another run is in progress (pid {})", pid);
        return hosts_[i]->error(what);
      }
      note(options, std::nullopt, fmt::format("stopping {}, left over from an earlier run", name));
      TRY(ask(*hosts_[i], "stop", {{"name", name}}, nullptr));
    }
  }
  return {};
}

Result<RunningNodes> Cluster::start(const StartOptions& options) {
  TRY(prepare(options));
  TRY(make_room(options));
  if (is_here() && !options.port_base && options.addresses.empty()) {
    layout_->avoid_taken_ports(system_);
  }
  TRY_ASSIGN(const auto specs, describe_jobs(options));
  if (const auto started = start_jobs(options, specs); !started) {
    (void)stop();
    return Error{started.error()};
  }
  return running();
}

Result<void> Cluster::start_jobs(const StartOptions& options, const std::vector<Json>& specs) {
  // Many systems announce themselves once they have found a majority. So the first node that fails
  // ends the wait for the others, and its reason is the one to tell.
  std::atomic<bool> has_failed = false;
  std::string reason;
  const auto started = at_once(specs.size(), [&](std::size_t i) {
    auto job = ask_node(static_cast<int>(i), "start", specs[i],
                        [&] { return has_failed || (interrupted_ && interrupted_()); });
    if (!job && !has_failed.exchange(true)) {
      reason = job.error();
    }
    return job;
  });
  if (has_failed) {
    return Error{reason};
  }
  for (int node = 0; node < nodes(); ++node) {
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
  TRY(await_commit(options, specs.front().at("run_token")));
  return options.is_for_one_run
             ? Result<void>()
             : first_error(ask_nodes("order", {Json{{"order", "release"}}}, interrupted_));
}

Result<Json> Cluster::ask_about_cluster(const std::string& verb, Json request) {
  request["protocol"] = system_.status_protocol();
  request["nodes"] =
      net::to_string(status_endpoints(layout_->clients(), system_.status_port_offset()));
  return is_here() ? answer_cluster_query(verb, request, interrupted_)
                   : ask(client(), verb, request, interrupted_);
}

Result<void> Cluster::await_commit(const StartOptions& options, std::uint64_t run_token) {
  const auto deadline = Clock::now() + options.ready_timeout;
  while (true) {
    const auto left = std::chrono::ceil<milliseconds>(deadline - Clock::now());
    const milliseconds timeout = std::clamp<milliseconds>(left, 1ms, kCommitTimeout);
    TRY_ASSIGN(const auto answer, ask_about_cluster("await", {{"run_token", run_token},
                                                              {"timeout_ms", timeout.count()}}));
    if (answer.at("committed")) {
      return {};
    }
    if (interrupted_ && interrupted_()) {
      return Error{"interrupted while the cluster was starting"};
    }
    TRY(check_running());
    if (Clock::now() >= deadline) {
      return Error{
          fmt::format("{} did not become ready within {} s: {}", system_.name,
                      std::chrono::ceil<std::chrono::seconds>(options.ready_timeout).count(),
                      answer.value("problem", ""))};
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

std::vector<Result<Json>> Cluster::jobs() {
  auto answers = ask_nodes("jobs", {Json::object()}, interrupted_);
  for (int node = 0; node < nodes(); ++node) {
    Result<Json>& answer = answers[static_cast<std::size_t>(node)];
    Json found;
    for (const Json& job : answer ? *answer : Json::array()) {
      if (job.value("name", "") == job_of(node)) {
        found = job;
      }
    }
    answer = answer ? Result<Json>(std::move(found)) : answer;
  }
  return answers;
}

std::vector<Result<std::string>> Cluster::stop() {
  std::vector<Result<std::string>> lines;
  // Not to be interrupted: a second Ctrl-C must not leave half of them running.
  const auto stopped = ask_nodes("stop", {Json::object()}, nullptr);
  lines.reserve(stopped.size());
  for (const Result<Json>& answer : stopped) {
    lines.push_back(answer ? stop_line(static_cast<int>(lines.size()), *answer)
                           : Result<std::string>(Error{answer.error()}));
  }
  return lines;
}

Result<std::string> Cluster::stop_node(int node) {
  TRY_ASSIGN(const auto answer, ask_node(node, "order", {{"order", "end"}}, interrupted_));
  return stop_line(node, answer);
}

Result<void> Cluster::start_node(int node) {
  TRY(ask_node(node, "order", {{"order", "start"}}, interrupted_));
  return {};
}

Result<ClusterStatus> Cluster::status() {
  const auto all = jobs();
  TRY_ASSIGN(auto look, ask_about_cluster("look", {}));
  ClusterStatus status{.in_service = look.value("in_service", false),
                       .nodes = std::move(look.at("nodes"))};
  for (std::size_t i = 0; i < all.size(); ++i) {
    const Json job = all[i] && all[i]->is_object() ? *all[i] : Json::object();
    status.nodes.at(i).update(
        {{"node", i},
         {"process", all[i] ? job.value("state", "never started") : "unknown"},
         {"pid", job.value("pid", -1)},
         {"client", net::to_string(layout_->clients()[i])}});
    if (!all[i]) {
      status.problems.push_back(all[i].error());
    }
  }
  return status;
}

std::vector<Result<std::string>> Cluster::logs(int lines) {
  std::vector<Result<std::string>> logs;
  for (const auto& tail : ask_nodes("tail", {Json{{"lines", lines}}}, interrupted_)) {
    logs.push_back(tail ? fmt::format("=== node{}\n{}", logs.size(), tail->value("text", ""))
                        : Result<std::string>(Error{tail.error()}));
  }
  return logs;
}

Result<void> Cluster::transfer_leader(int node) {
  TRY(ask_about_cluster("transfer", {{"to", node}, {"timeout_ms", kTransferTimeout.count()}}));
  return {};
}

Result<RunningNodes> Cluster::running() {
  const auto all = jobs();
  RunningNodes running{.clients = layout_->clients()};
  for (int node = 0; node < nodes(); ++node) {
    const Result<Json>& job = all[static_cast<std::size_t>(node)];
    const auto keeper = node_runs(job) ? net::parse_endpoint(job->value("keeper", "")) : Error{};
    running.keepers.nodes.push_back(keeper ? std::optional(*keeper) : std::nullopt);
    if (node_runs(job)) {
      running.started = job->at("/spec/about"_json_pointer);
      running.keepers.word = job->at("/spec/word"_json_pointer);
    } else {
      running.missing.push_back(job ? host_of(node).error(system_.name + " is not running").message
                                    : job.error());
    }
  }
  if (2 * running.missing.size() >= all.size()) {
    return Error{fmt::format("{}; `raftperf cluster start {}{}`", running.missing.front(),
                             system_.name, is_here() ? "" : " --on fleet")};
  }
  return running;
}

std::vector<RunningNodes> find_clusters_here() {
  std::vector<RunningNodes> clusters;
  const auto jobs = Jobs::here("");
  for (const Json& job : jobs ? jobs->list() : Json::array()) {
    const auto spec = job_from_json(job.at("spec"));
    const auto client = net::parse_endpoint(spec ? spec->about.value("client", "") : "");
    const auto keeper = net::parse_endpoint(job.value("keeper", ""));
    if (!client || !keeper || !spec->owner.empty() || !node_runs(job)) {
      continue;
    }
    if (clusters.empty() || clusters.back().keepers.word != spec->word) {
      clusters.push_back({.started = spec->about, .keepers = {.word = spec->word}});
    }
    clusters.back().clients.push_back(*client);
    clusters.back().keepers.nodes.emplace_back(*keeper);
  }
  return clusters;
}

RunningNodes find_cluster_here(const std::vector<net::Endpoint>& clients) {
  RunningNodes found{.clients = clients};
  for (const RunningNodes& cluster : find_clusters_here()) {
    found.keepers.nodes.clear();
    for (const net::Endpoint& client : clients) {
      const auto node = std::ranges::find(cluster.clients, client);
      found.keepers.nodes.push_back(
          node == cluster.clients.end()
              ? std::nullopt
              : cluster.keepers.nodes[static_cast<std::size_t>(node - cluster.clients.begin())]);
    }
    if (found.keepers.any()) {
      found.started = cluster.started;
      found.keepers.word = cluster.keepers.word;
      return found;
    }
  }
  return found;
}

}  // namespace raftperf::cluster
