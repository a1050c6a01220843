// SPDX-License-Identifier: Apache-2.0
#include "measure/session_record.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "base/units.h"
#include "measure/client_record.h"
#include "plan/set_up.h"
#include "record/environment.h"
#include "record/secrets.h"

namespace raftperf::run {
namespace {

std::string placement(const SessionState& state) {
  if (!state.has_cluster) {
    return "in this process";
  }
  // Member discovery can add nodes to those of the plan.
  const auto here = state.plan.is_external ? static_cast<std::uint64_t>(std::ranges::count_if(
                                                 state.load.driver.nodes, net::is_this_machine))
                                           : state.plan.servers_here;
  if (here == 0) {
    return "on other machines than the client";
  }
  if (here >= state.first_nodes()) {
    return std::string(record::kAllBesideClient);
  }
  return fmt::format("{} of them sharing this machine with the client", here);
}

/// What the nodes report, or else the version of the build that they were started from. Only the
/// build knows which checkout it was made of, and adds that in parentheses.
std::string version_measured(const SessionState& state) {
  const auto& started = state.running.started;
  const std::string built =
      started.is_object() ? started.value("version", state.plan.version) : state.plan.version;
  std::string version = built;
  for (const cluster::NodeView& node :
       state.monitor ? state.monitor->nodes() : std::vector<cluster::NodeView>()) {
    if (node.last && !node.last->version.empty()) {
      version = node.last->version + built.substr(std::min(built.find(" ("), built.size()));
    }
  }
  return version;
}

/// Whether the admission limit rejected requests, or left no room for more clients.
bool has_reached(const std::string& limit, const SessionState& state) {
  const auto count = parse_count(limit);
  return state.plan.protocol == "wire" &&
         (state.record.counts.rejected_by.at(static_cast<std::size_t>(load::Reason::kBusy)) > 0 ||
          (count && state.load.mode == load::LoadMode::kClosed && state.load.outstanding < *count &&
           state.load.outstanding > *count / 10 * 9));
}

void describe_set_up(SessionState& state) {
  const cluster::Json& started = state.running.started;
  if (!started.is_object()) {
    return;
  }
  const auto entries = parse_count(started.at("knobs").value(state.plan.snapshot_knob, ""));
  if (entries && *entries > 0) {  // 0 turns the knob off.
    state.record.cluster.snapshot_entries = *entries;
  }
  state.record.cluster.limitations = state.plan.limitations;
  const load::Duration p50(state.record.response.at(load::kP50).value_or(0));
  for (const auto& [name, value] : started.at("knobs").get<std::map<std::string, std::string>>()) {
    const std::string setting = fmt::format("{}={}", name, value);
    const auto deciding = state.plan.deciding_settings.find(setting);
    if (deciding != state.plan.deciding_settings.end() && deciding->second.can_explain(p50)) {
      state.record.cluster.deciding_settings.push_back(
          fmt::format("{} ({})", deciding->second.effect, setting));
    } else if (name == record::kAdmissionKnob && has_reached(value, state)) {
      state.record.cluster.deciding_settings.push_back(
          fmt::format("the leader admitted no more requests ({})", setting));
    }
  }
}

}  // namespace

void describe_leader(SessionState& state, load::Surroundings& surroundings) {
  if (!state.monitor) {
    return;
  }
  const cluster::LeaderView leader = state.monitor->current_leader();
  if (leader.leader >= 0) {
    state.record.cluster.leader_at_end = leader.leader;
  }
  state.record.cluster.term_at_end = leader.term;
  state.record.cluster.leader_changes = state.monitor->leader_changes() - state.changes_before;
  surroundings.leader_changes_unplanned = state.record.cluster.leader_changes;
  if (state.record.cluster.leader_changes == 0) {
    surroundings.leader = state.record.cluster.leader_at_start;
  }
  surroundings.leader_elsewhere =
      state.plan.leader_wanted && state.record.cluster.leader_at_start != state.plan.leader_wanted;
}

void describe_events(SessionState& state, const RunResult& result) {
  // By the clock of the measurement: that of the wall may be set while a run lasts.
  const load::TimePoint window_start = result.start + result.summary.window.start;
  for (const cluster::Event& event : state.dated_events()) {
    const bool planned = event.origin == cluster::EventOrigin::kPlanned;
    state.record.cluster.events.push_back(
        {.at_s = std::chrono::duration<double>(event.time - window_start).count(),
         .node = event.node,
         .code = std::string(to_string(event.code)),
         .detail = event.detail,
         .planned = planned,
         .fault_id = event.fault.id,
         .fault_nature = std::string(event.fault.id == 0 ? "" : to_string(event.fault.nature)),
         .exit_status = event.exit.status,
         .signal = event.exit.signal});
  }
}

void describe_run(SessionState& state, const RunResult& result) {
  state.record.raftperf_version = RAFTPERF_VERSION;
  state.record.system = state.plan.system;
  state.record.driver = state.plan.protocol;
  state.record.profile = state.plan.profile;
  state.record.durability = state.plan.durability;
  state.record.options = state.plan.options;
  state.record.target = state.plan.target;
  if (result.request_bytes > 0 && state.load.workload.mix.empty()) {
    state.record.request_bytes = result.request_bytes;
  }
  state.record.window.start_utc = record::utc_text(result.window_start_utc);
  state.record.window.drain_s =
      std::chrono::duration<double>(std::max(state.load.drain, state.load.timeout)).count();
  run::describe(result, state.record.client);
  if (state.has_cluster) {
    for (const net::Endpoint& node : state.load.driver.nodes) {
      state.record.cluster.nodes.push_back(to_string(node));
    }
    state.record.cluster.nodes.resize(state.first_nodes());
  }
  state.record.cluster.placement = placement(state);
  if (state.members.size() > state.load.driver.nodes.size()) {
    state.record.cluster.events.push_back(
        {.at_s = 0,
         .node = std::nullopt,
         .code = "members",
         .detail = fmt::format("--nodes names {} of {} voting members: {}",
                               state.load.driver.nodes.size(), state.members.size(),
                               fmt::join(state.members, ", "))});
  }
  state.record.cluster.version = version_measured(state);
  describe_set_up(state);
  record::Json environment = record::capture_environment();
  // Nodes that failed at their start were of the same set-up as the others of their series.
  const record::Json started = state.running.started.is_object()
                                   ? record::Json(state.running.started)
                                   : expected_start(state.plan);
  if (started.is_object()) {
    environment["settings"]["cluster"] = started.at("knobs");
    state.record.cluster.server_checksum = started.value("server", "");
    state.record.cluster.description_checksum = started.value("description", "");
  }
  if (state.plan.servers) {
    state.record.cluster.description_checksum = state.plan.servers->checksum;
  }
  environment["settings"]["driver"] = state.plan.load.driver.settings;
  for (record::Json& settings : environment["settings"]) {
    record::redact_knobs(settings, state.record.option(record::kPublicKnobsOption));
  }
  environment["client_runtime"] = result.transport.runtime;
  if (!state.plan.fleet_facts.is_null()) {
    environment["fleet"] = state.plan.fleet_facts;
  }
  state.record.environment = std::make_shared<const record::Json>(std::move(environment));
}

void describe_failure_before_load(SessionState& state) {
  RunResult result{.summary = load::Summary(std::chrono::seconds{1}),
                   .start = state.clock.now(),
                   .window_start_utc = std::chrono::system_clock::now()};
  result.summary.mode = state.load.mode;
  if (state.load.mode == load::LoadMode::kOpen) {
    result.summary.offered = state.load.schedule.rate;
  }
  load::RigJudgement judgement;
  judgement.add({"few_scheduled", 0}, conclude::kAlways);
  judgement.add({state.record.failures.front().code, 1}, conclude::kAlways);
  state.record.take(result.summary, judgement, {.status = LoadStatus::kNone, .reasons = {}});
  state.record.safety = {SafetyStatus::kUndecided, "not checked: the load did not begin"};
  describe_events(state, result);
  describe_run(state, result);
}

void describe_clients(SessionState& state, const std::vector<ClientReport>& clients,
                      load::Surroundings& surroundings) {
  RigStatus worst = RigStatus::kValid;
  for (const ClientReport& client : clients) {
    state.record.client.machines.push_back(
        {.name = client.machine,
         .start_error_us = std::chrono::duration<double, std::micro>(client.start_error).count(),
         .rig = client.status,
         .reasons = client.reasons});
    worst = std::max(worst, client.status);
  }
  if (state.client_lost) {
    surroundings.observed.push_back({"client_lost", 1});
  } else if (worst != RigStatus::kValid) {
    surroundings.observed.push_back(
        {"client", 1, 0, "",
         worst == RigStatus::kInvalid ? load::Weight::kSevere : load::Weight::kFull});
  }
}

}  // namespace raftperf::run
