// SPDX-License-Identifier: Apache-2.0
#include "measure/measure_on_fleet.h"

#include <fstream>
#include <nlohmann/json.hpp>
#include <utility>

#include "cluster/push.h"
#include "host/client_access.h"
#include "host/client_run.h"
#include "host/fleet.h"
#include "host/job.h"
#include "measure/plan_codec.h"
#include "plan/plan_workers.h"
#include "record/results_folder.h"
#include "record/secrets.h"

namespace raftperf::run {
namespace {

using namespace std::chrono_literals;

using record::Json;

constexpr const char* kPings = "200";  // Where nobody has measured at length.
constexpr std::chrono::seconds kPingTimeout = 120s;

Json machine_json(const cluster::Machine& machine, const cluster::Facts& facts) {
  if (!facts.problem.empty()) {
    return {{"name", machine.name}, {"address", machine.inside}, {"problem", facts.problem}};
  }
  return {{"name", machine.name},         {"address", machine.inside},
          {"instance", facts.instance},   {"zone", facts.zone},
          {"processor", facts.processor}, {"processors", facts.processors},
          {"kernel", facts.kernel},       {"clock_source", facts.clock_source},
          {"c_library", facts.c_library}, {"disk", facts.disk}};
}

/// The last round trips between the nodes; null where they cannot ping.
Json round_trips(const cluster::Inventory& inventory, const Place& place,
                 const cluster::Interrupted& interrupted) {
  const std::filesystem::path file = inventory.directory / "node-rtt.json";
  if (!std::filesystem::exists(file)) {
    (void)cluster::output_of({place.root / "tools" / "node-rtt", place.env, kPings},
                             {.timeout = kPingTimeout, .interrupted = interrupted});
  }
  std::ifstream input(file);
  return input ? Json::parse(input, nullptr, false) : Json();
}

/// The record's `environment.fleet`. An error if the machines do not have this build.
Result<Json> describe_fleet(const Plan& plan, ClusterLease& lease,
                            const cluster::RunningNodes& running, const cluster::Notice& notice) {
  for (const std::string& problem : running.missing) {
    notice(problem + "; the others are measured");
  }
  // Nodes that serve several runs use up memory and space, so their machines are asked each time.
  const bool watches_space =
      plan.starts_nodes &&
      (plan.reuses_nodes || plan.load.state_bytes > 0 ||
       plan.node_bytes.state + plan.node_bytes.log > 0 || !plan.load.workload.mix.empty());
  TRY_ASSIGN(const auto facts, watches_space
                                   ? cluster::ask_facts(lease.opened().hosts(), lease.interrupted())
                                   : lease.opened().facts());
  if (!plan.starts_nodes) {  // Else this was checked at their start.
    TRY_ASSIGN(const auto bundle, cluster::make_bundle(*plan.servers, lease.place().build));
    if (const auto error = cluster::first_error(
            cluster::compare(*plan.fleet, facts, *plan.servers, bundle, true))) {
      return Error::unavailable(*error).advise("run `raftperf fleet check` for details");
    }
  }
  Json started = running.started;
  if (started.contains("server_settings")) {
    started.erase("server_settings");  // They hold the credentials that are to be redacted.
  }
  if (started.contains("knobs")) {
    record::redact_knobs(started["knobs"]);
  }
  if (started.contains("server_flags")) {
    started["server_flags"] =
        record::redact_option("server_flags", started.value("server_flags", ""));
  }
  Json fleet{{"topology", plan.fleet->topology},
             {"machines", Json::array()},
             {"started", started},
             {"missing", running.missing},
             {"node_rtt", round_trips(*plan.fleet, lease.place(), lease.interrupted())}};
  const std::vector<cluster::Machine> machines = plan.fleet->machines();
  for (std::size_t i = 0; i < machines.size(); ++i) {
    fleet["machines"].push_back(machine_json(machines[i], facts[i]));
    if (watches_space && i < plan.fleet->nodes.size()) {
      fleet["machines"].back()["free_bytes"] = facts[i].free_bytes;
    }
  }
  return fleet;
}

/// The plan as the client's machine sees it: a cluster that is running.
Plan plan_for_client(Plan plan, const cluster::RunningNodes& running, Json fleet) {
  plan.running = running;
  plan.running.started["knobs"] = running.started.value("knobs", Json::object());
  plan.version = plan.servers->version;
  fit_workers(fleet["machines"].back().value("processors", 1U), plan);
  plan.fleet_facts = std::move(fleet);
  if (plan.starts_nodes && !plan.reuses_nodes) {
    plan.idle_p50.reset();  // New nodes have no earlier load to drain.
  }
  return plan;
}

/// Moves the files that the user named into the job's results, and returns where each is downloaded
/// to.
cluster::Places redirect_outputs(Plan& plan) {
  const std::string name = "client-" + cluster::token_text(cluster::new_run_token());
  cluster::Places places;
  for (const auto& [path, suffix] : {std::pair(&plan.out, ""), {&plan.hdr_out, ".hdr"}}) {
    if (*path) {
      places[name + suffix] = std::exchange(**path, "results/" + name + suffix);
    }
  }
  return places;
}

Result<cluster::ClientRunResult> run_on_fleet(const Plan& plan, ClusterLease& lease,
                                              Signals& signals, const SessionCallbacks& callbacks) {
  TRY(lease.open(plan));
  TRY_ASSIGN(const auto running, plan.starts_nodes ? lease.start_nodes(plan, callbacks, nullptr)
                                                   : lease.opened().running());
  const cluster::Hosts& hosts = lease.opened().hosts();
  std::vector<cluster::Host*> others;
  for (std::size_t i = plan.fleet->nodes.size(); i + 1 < hosts.size(); ++i) {
    others.push_back(hosts[i].get());
  }
  TRY_ASSIGN(Json fleet, describe_fleet(plan, lease, running, callbacks.notice));
  Plan remote = plan_for_client(plan, running, std::move(fleet));
  cluster::ClientRunOptions run{.limit = limit_of(plan),
                                .owner = plan.starts_nodes ? cluster::this_owner() : "",
                                .results = "results",
                                .places = redirect_outputs(remote),
                                .notice = callbacks.notice};
  cluster::ClientAccess access(lease.opened().client(), std::move(others));
  TRY(access.grant(run.limit));
  run.prelude = access.job_prelude();
  run.plan = encode_plan(remote);
  run.interruptions = [&signals] { return signals.abandoning() ? 2 : signals.stopping() ? 1 : 0; };
  return cluster::run_client(lease.opened().client(), run);
}

}  // namespace

SessionResult measure_on_fleet(const Plan& plan, ClusterLease& lease, Signals& signals,
                               const SessionCallbacks& callbacks) {
  SessionResult result;
  std::optional<record::ResultsFolder> place;
  if (plan.out) {  // The directory must be new or empty, as for any run.
    auto made =
        record::ResultsFolder::create(plan.out, plan.system, "", std::chrono::system_clock::now());
    if (!made) {
      result.error = {SessionFailure::kUsage, "--out: " + made.error()};
      return result;
    }
    place = *std::move(made);
  }
  const auto done = run_on_fleet(plan, lease, signals, callbacks);
  const auto record =
      done && !done->folder.empty()
          ? record::read_record(done->folder / "run.json")
          : Result<record::RunRecord>(Error::unavailable(done ? done->error : done.error()));
  if (!done) {
    lease.close();  // The connection may be what was lost.
  }
  if (!record) {
    if (place) {
      place->discard();
    }
    result.error = {done ? failure_of(done->exit_status) : SessionFailure::kCluster,
                    record.error()};
    return result;
  }
  result.record = *record;
  result.folder = done->folder;
  return result;
}

}  // namespace raftperf::run
