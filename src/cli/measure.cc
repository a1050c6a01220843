// SPDX-License-Identifier: Apache-2.0
#include "cli/measure.h"

#include <fmt/format.h>

#include <fstream>
#include <nlohmann/json.hpp>

#include "config/secrets.h"
#include "host/fleet.h"
#include "host/job.h"
#include "host/push.h"
#include "load/steady_state.h"
#include "record/results_folder.h"

namespace raftperf::cli {
namespace {

using namespace std::chrono_literals;
using record::Json;

constexpr const char* kPings = "200";  // Where nobody has measured at length.
constexpr std::chrono::seconds kPingTimeout = 120s;
constexpr std::chrono::seconds kAroundTheRun = 120s;  // Floor, leader, verification, record.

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

std::chrono::seconds limit_of(const Plan& session) {
  const run::RunPlan& plan = session.plan;
  return std::chrono::ceil<std::chrono::seconds>(plan.schedule.warmup + plan.schedule.measure +
                                                 plan.drain + plan.timeout) +
         kAroundTheRun + (session.auto_warmup ? load::kWarmupMax : 0s);
}

}  // namespace

Result<void> Measurer::open(const Plan& plan) {
  if (!cluster_ || cluster_->system().name != plan.system) {
    release();
    cluster_.reset();  // First: both would have the same names for their connections.
    TRY_ASSIGN(
        auto opened,
        cluster::Cluster::open(
            *plan.servers,
            {.program = place_.executable, .build = place_.build, .fleet = plan.fleet},
            plan.starts_nodes ? cluster::Cluster::Purpose::kStart : cluster::Cluster::Purpose::kUse,
            interrupted()));
    cluster_.emplace(std::move(opened));
  }
  return {};
}

Result<cluster::RunningNodes> Measurer::start_nodes(const Plan& plan,
                                                    const run::SessionCallbacks& callbacks,
                                                    cluster::EventLog* events) {
  TRY(open(plan));
  if (started_) {
    return *started_;
  }
  callbacks.step(fmt::format("starting {} node{} of {} on {}", plan.nodes(),
                             plan.nodes() == 1 ? "" : "s", plan.system,
                             plan.fleet ? "the fleet" : "this machine"));
  cluster::StartOptions start = plan.start;
  if (plan.fleet) {  // Here the nodes end with this process.
    start.limit += limit_of(plan) + kAroundTheRun;
  }
  start.is_for_one_run = true;
  start.notice = callbacks.notice;
  start.step = callbacks.step;
  start.events = events;
  TRY_ASSIGN(started_, cluster_->start(start));
  return *started_;
}

void Measurer::release() {
  if (!std::exchange(started_, std::nullopt)) {
    return;
  }
  for (const Result<std::string>& line : cluster_->stop()) {
    if (!line) {
      say(stderr, "raftperf: clean-up: {}\n", line.error());
    }
  }
}

run::SessionResult Measurer::measure(const Plan& plan, const run::SessionCallbacks& callbacks) {
  run::SessionResult result =
      plan.fleet ? measure_on_fleet(plan, callbacks) : measure_here(plan, callbacks);
  if (!plan.reuses_nodes || result.error) {
    release();
  }
  return result;
}

run::SessionResult Measurer::measure_here(const Plan& plan,
                                          const run::SessionCallbacks& callbacks) {
  auto session = static_cast<const run::SessionOptions&>(plan);
  if (plan.starts_nodes) {
    session.start_nodes = [&](cluster::EventLog& events) {
      return start_nodes(plan, callbacks, &events);
    };
  }
  return run::run_session(session, signals_, callbacks);
}

run::SessionResult Measurer::measure_on_fleet(const Plan& plan,
                                              const run::SessionCallbacks& callbacks) {
  run::SessionResult result;
  std::optional<record::ResultsFolder> place;
  if (plan.out) {  // Which must be new or empty, as for any run.
    auto made =
        record::ResultsFolder::create(plan.out, plan.system, "", std::chrono::system_clock::now());
    if (!made) {
      result.error = {run::SessionFailure::kUsage, "--out: " + made.error()};
      return result;
    }
    place = *std::move(made);
  }
  const auto done = run_on_fleet(plan, callbacks);
  const auto record = done && !done->folder.empty()
                          ? record::read_record(done->folder / "run.json")
                          : Result<record::RunRecord>(Error{done ? done->error : done.error()});
  if (!done) {
    release();
    cluster_.reset();  // The connection may be what was lost.
  }
  if (!record) {
    if (place) {
      place->discard();
    }
    result.error = {done && done->exit_status == kUsage ? run::SessionFailure::kUsage
                                                        : run::SessionFailure::kCluster,
                    record.error()};
    return result;
  }
  result.record = *record;
  result.folder = done->folder;
  return result;
}

Result<cluster::ClientRunResult> Measurer::run_on_fleet(const Plan& plan,
                                                        const run::SessionCallbacks& callbacks) {
  TRY(open(plan));
  TRY_ASSIGN(const auto running,
             plan.starts_nodes ? start_nodes(plan, callbacks, nullptr) : cluster_->running());
  const cluster::Hosts& hosts = cluster_->hosts();
  std::vector<cluster::Host*> others;
  for (std::size_t i = plan.fleet->nodes.size(); i + 1 < hosts.size(); ++i) {
    others.push_back(hosts[i].get());
  }
  if (!others.empty()) {
    TRY(cluster::let_start(cluster_->client(), others));
  }
  TRY_ASSIGN(const auto run, describe_run(plan, running, callbacks.notice));
  return cluster::run_client(cluster_->client(), run);
}

Result<cluster::ClientRunOptions> Measurer::describe_run(const Plan& plan,
                                                         const cluster::RunningNodes& running,
                                                         const cluster::Notice& notice) {
  for (const std::string& problem : running.missing) {
    notice(problem + "; the others are measured");
  }
  TRY_ASSIGN(const auto facts, cluster_->facts());
  if (!plan.starts_nodes) {  // Else this was checked at their start.
    TRY_ASSIGN(const auto bundle, cluster::make_bundle(*plan.servers, place_.build));
    if (const auto error = cluster::first_error(
            cluster::compare(*plan.fleet, facts, *plan.servers, bundle, true))) {
      return Error{*error + "; `raftperf fleet check` has it all"};
    }
  }
  Json started = running.started;
  if (started.contains("knobs")) {
    record::redact_knobs(started["knobs"]);
  }
  Json fleet{{"topology", plan.fleet->topology},
             {"machines", Json::array()},
             {"started", started},
             {"missing", running.missing},
             {"node_rtt", round_trips(*plan.fleet, place_, interrupted())}};
  const std::vector<cluster::Machine> machines = plan.fleet->machines();
  for (std::size_t i = 0; i < machines.size(); ++i) {
    fleet["machines"].push_back(machine_json(machines[i], facts[i]));
  }
  record::RunRecord chosen;
  chosen.options = plan.options;
  return cluster::ClientRunOptions{
      .arguments = plan.words,
      .environment = {{"RAFTPERF_KEEPERS", running.keepers.to_text()}},
      .limit = limit_of(plan),
      .owner = plan.starts_nodes ? cluster::this_owner() : "",
      .results = "results",
      .out = plan.out,
      .hdr_out = plan.hdr_out,
      .known = {{"/environment/fleet", fleet},
                {"/environment/settings/cluster", started.value("knobs", Json::object())},
                {"/cluster/version", plan.servers->version},
                {"/options", record::to_json(chosen)["options"]}},
      .notice = notice,
      .interruptions = [this] { return signals_.abandoning() ? 2
                                       : signals_.stopping() ? 1
                                                             : 0; }};
}

}  // namespace raftperf::cli
