// SPDX-License-Identifier: Apache-2.0
#include "cluster/cluster.h"

#include <fmt/format.h>

#include <algorithm>

#include "cluster/node_job.h"
#include "cluster/queries.h"
#include "config/server_secrets.h"
#include "host/job.h"
#include "host/shell_text.h"

namespace raftperf::cluster {
namespace {

using namespace std::chrono_literals;
using std::chrono::milliseconds;

constexpr milliseconds kTransferTimeout = 5s;

/// What became of a node that was to stop.
std::string stop_line(int node, const Json& job) {
  return fmt::format("node{}  pid {:<8} {}", node, job.value("pid", -1), job.value("outcome", ""));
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
    const auto spec = job_from_json(job.at("spec"));
    if (!spec && job.value("name", "") == job_of(0)) {
      return Error::conflict("{} was started by another version of raftperf: stop it with that",
                             system_.name);
    }
    if (spec && is_lasting_node(*spec)) {  // Any of them: a killed supervisor's job is removed.
      const int port_base = spec->about.at("port_base");
      TRY_ASSIGN(layout_, ClusterLayout::on_loopback(system_, spec->about.at("nodes"),
                                                     static_cast<std::uint16_t>(port_base)));
      return {};
    }
  }
  return Error::not_found("no cluster of {} is up", system_.name)
      .advise("`raftperf cluster start {}` starts one", shell_word(system_.argument));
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

Result<std::vector<Facts>> Cluster::facts() {
  if (!facts_) {
    TRY_ASSIGN(facts_, ask_facts(hosts_, interrupted_));
  }
  return *facts_;
}

Result<Json> Cluster::ask_about_cluster(const std::string& verb, Json request) {
  request["protocol"] = system_.status_protocol();
  request["nodes"] = net::to_string(
      status_endpoints(layout_->first(members()).clients(), system_.status_port_offset()));
  return is_here() ? answer_cluster_query(verb, request, interrupted_)
                   : ask(client(), verb, request, interrupted_);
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
  const Json request = run_token_ ? Json{{"run_token", *run_token_}} : Json::object();
  const auto stopped = ask_nodes("stop", std::vector<Json>(1, request), nullptr);
  ports_ = {};
  last_stop_ = {};
  lines.reserve(stopped.size());
  for (const Result<Json>& answer : stopped) {
    const auto node = static_cast<int>(lines.size());
    if (answer && answer->contains("crash_log")) {
      last_stop_.exits.push_back({node, answer->value("how", ""), node_exit_from(*answer)});
      last_stop_.logs[node] = answer->value("crash_log", "");
    }
    lines.push_back(answer ? stop_line(node, *answer) : Result<std::string>(answer.failure()));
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
  const auto nodes = running();
  const auto settings = nodes && nodes->started.is_object()
                            ? nodes->started.value("server_settings", record::ServerSettings())
                            : record::server_settings(system_, {});
  const auto filtered = [&settings](std::string text) {
    for (const auto& [name, value] : settings) {
      text = record::redact_echo(std::move(text), name, value);
    }
    return record::server_text(text);
  };
  std::vector<Result<std::string>> logs;
  for (const auto& tail : ask_nodes("tail", {Json{{"lines", lines}}}, interrupted_)) {
    logs.push_back(
        tail ? fmt::format("=== node{}\n{}", logs.size(), filtered(tail->value("text", "")))
             : Result<std::string>(tail.failure()));
  }
  return logs;
}

Result<void> Cluster::transfer_leader(int node) {
  TRY(ask_about_cluster("transfer", {{"to", node}, {"timeout_ms", kTransferTimeout.count()}}));
  return {};
}

Result<RunningNodes> Cluster::running() {
  const auto all = jobs();
  RunningNodes running{.clients = layout_->first(members()).clients()};
  running.spares.assign(layout_->clients().begin() + members(), layout_->clients().end());
  if (!system_.join.port.empty()) {
    for (const net::Endpoint& peer : layout_->ports().at(system_.join.port)) {
      running.peers.push_back(net::to_string(peer));
    }
  }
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
    return Error::unavailable("{}", running.missing.front())
        .advise("`raftperf cluster start {}{}`", shell_word(system_.argument),
                is_here() ? "" : " --on fleet");
  }
  return running;
}

}  // namespace raftperf::cluster
