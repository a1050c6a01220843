// SPDX-License-Identifier: Apache-2.0
#include "measure/session_record.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "base/units.h"
#include "measure/client_record.h"
#include "plan/configuration.h"
#include "record/environment.h"
#include "record/secrets.h"

namespace raftperf::run {
namespace {

std::string placement(const SessionContext& context) {
  if (!context.has_cluster) {
    return "in this process";
  }
  // Member discovery can add nodes to those of the plan.
  const auto here = context.plan.is_external ? static_cast<std::uint64_t>(std::ranges::count_if(
                                                   context.load.driver.nodes, net::is_this_machine))
                                             : context.plan.servers_here;
  if (here == 0) {
    return "on other machines than the client";
  }
  if (here >= context.first_nodes()) {
    return std::string(record::kAllBesideClient);
  }
  return fmt::format("{} of them sharing this machine with the client", here);
}

/// What the nodes report, or else the version of the build that they were started from. Only the
/// build knows which checkout it was made of, and adds that in parentheses.
std::string version_measured(const SessionContext& context) {
  const auto& started = context.running.started;
  const std::string built =
      started.is_object() ? started.value("version", context.plan.version) : context.plan.version;
  std::string version = built;
  for (const cluster::NodeView& node :
       context.monitor ? context.monitor->nodes() : std::vector<cluster::NodeView>()) {
    if (node.last && !node.last->version.empty()) {
      version = node.last->version + built.substr(std::min(built.find(" ("), built.size()));
    }
  }
  return version;
}

/// Whether the admission limit rejected requests, or left no room for more clients.
bool has_reached(const std::string& limit, const SessionContext& context,
                 const record::RunRecord& record) {
  const auto count = parse_count(limit);
  return context.plan.protocol == "wire" &&
         (record.counts.rejected_by.at(static_cast<std::size_t>(load::Reason::kBusy)) > 0 ||
          (count && context.load.mode == load::LoadMode::kClosed &&
           context.load.outstanding < *count && context.load.outstanding > *count / 10 * 9));
}

void describe_settings(const SessionContext& context, record::RunRecord& record) {
  const cluster::Json& started = context.running.started;
  if (!started.is_object()) {
    return;
  }
  const auto entries = parse_count(started.at("knobs").value(context.plan.snapshot_knob, ""));
  if (entries && *entries > 0) {  // 0 turns the knob off.
    record.cluster.snapshot_entries = *entries;
  }
  record.cluster.limitations = context.plan.limitations;
  const load::Duration p50(record.response.at(load::kP50).value_or(0));
  for (const auto& [name, value] : started.at("knobs").get<std::map<std::string, std::string>>()) {
    const std::string setting = fmt::format("{}={}", name, value);
    const auto deciding = context.plan.deciding_settings.find(setting);
    if (deciding != context.plan.deciding_settings.end() && deciding->second.can_explain(p50)) {
      record.cluster.deciding_settings.push_back(
          fmt::format("{} ({})", deciding->second.effect, setting));
    } else if (name == record::kAdmissionKnob && has_reached(value, context, record)) {
      record.cluster.deciding_settings.push_back(
          fmt::format("the leader admitted no more requests ({})", setting));
    }
  }
}

}  // namespace

load::Surroundings planned_surroundings(const SessionContext& context) {
  const ClientPlan& plan = context.plan;
  load::Surroundings surroundings;
  surroundings.core_of_its_own = context.load.core_of_its_own;
  surroundings.nodes_down = context.load.nodes_down;
  surroundings.misses_expected = context.load.history != nullptr;
  surroundings.circumstances =
      (plan.auto_warmup ? conclude::kAutoWarmup : 0) |
      (plan.is_external ? conclude::kExternal : 0) |
      (plan.durability == "fsync" && !plan.is_external ? conclude::kSynced : 0);
  for (const auto& [name, limit] : analysis::kTargetPercentiles) {
    if (plan.target.*limit && limit != &analysis::Target::p99_max_ns) {
      surroundings.judged.push_back(
          *std::ranges::find(load::kQuantiles, std::string_view(name), &load::Quantile::name));
    }
  }
  return surroundings;
}

void describe_leader(const SessionContext& context, record::RunRecord& record,
                     load::Surroundings& surroundings) {
  if (!context.monitor) {
    return;
  }
  const cluster::LeaderView leader = context.monitor->current_leader();
  if (leader.leader >= 0) {
    record.cluster.leader_at_end = leader.leader;
  }
  record.cluster.term_at_end = leader.term;
  record.cluster.leader_changes = context.monitor->leader_changes() - context.changes_before;
  surroundings.leader_changes_unplanned = record.cluster.leader_changes;
  if (record.cluster.leader_changes == 0) {
    surroundings.leader = record.cluster.leader_at_start;
  }
  surroundings.leader_elsewhere =
      context.plan.leader_wanted && record.cluster.leader_at_start != context.plan.leader_wanted;
}

void describe_events(const SessionContext& context, record::RunRecord& record,
                     const RunResult& result) {
  // Events are dated by the measurement's clock, since the wall clock may be set during a run.
  const load::TimePoint window_start = result.start + result.summary.window.start;
  for (const cluster::Event& event : context.dated_events()) {
    const bool planned = event.origin == cluster::EventOrigin::kPlanned;
    record.cluster.events.push_back(
        {.at_s = load::seconds(event.time - window_start),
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

void describe_run(const Plan& plan, const SessionContext& context, record::RunRecord& record,
                  const RunResult& result) {
  record.raftperf_version = RAFTPERF_VERSION;
  record.system = plan.system;
  record.driver = plan.protocol;
  record.profile = plan.profile;
  record.durability = plan.durability;
  record.options = plan.options;
  for (record::OptionRecord& option : record.options) {
    if (option.name == "max_inflight" && context.load.outstanding != plan.load.outstanding) {
      option = {option.name, std::to_string(context.load.outstanding),
                "system"};  // The server's limit has lowered it.
    }
  }
  record.target = plan.target;
  if (result.request_bytes > 0 && context.load.workload.mix.empty()) {
    record.request_bytes = result.request_bytes;
  }
  record.window.start_utc = record::utc_text(result.window_start_utc);
  record.window.drain_s = load::seconds(std::max(context.load.drain, context.load.timeout));
  run::describe(result, record.client);
  if (context.has_cluster) {
    for (const net::Endpoint& node : context.load.driver.nodes) {
      record.cluster.nodes.push_back(to_string(node));
    }
    record.cluster.nodes.resize(context.first_nodes());
  }
  record.cluster.placement = placement(context);
  if (context.members.size() > context.load.driver.nodes.size()) {
    record.cluster.events.push_back(
        {.at_s = 0,
         .node = std::nullopt,
         .code = "members",
         .detail = fmt::format("--nodes names {} of {} voting members: {}",
                               context.load.driver.nodes.size(), context.members.size(),
                               fmt::join(context.members, ", "))});
  }
  record.cluster.version = version_measured(context);
  describe_settings(context, record);
  record::Json environment = record::capture_environment();
  // Nodes that failed at their start had the same configuration as the others of their series.
  const record::Json started = context.running.started.is_object()
                                   ? record::Json(context.running.started)
                                   : expected_start(plan);
  if (started.is_object()) {
    environment["settings"]["cluster"] = started.at("knobs");
    record.cluster.server_checksum = started.value("server", "");
    record.cluster.description_checksum = started.value("description", "");
  }
  if (plan.servers) {
    record.cluster.description_checksum = plan.servers->checksum;
  }
  environment["settings"]["driver"] = plan.load.driver.settings;
  for (record::Json& settings : environment["settings"]) {
    record::redact_knobs(settings, record.option(record::kPublicKnobsOption));
  }
  environment["client_runtime"] = result.transport.runtime;
  if (!plan.fleet_facts.is_null()) {
    environment["fleet"] = plan.fleet_facts;
  }
  record.environment = std::make_shared<const record::Json>(std::move(environment));
}

void describe_failure_before_load(const Plan& plan, const SessionContext& context,
                                  record::RunRecord& record) {
  RunResult result{.summary = load::Summary(std::chrono::seconds{1}),
                   .start = context.clock.now(),
                   .window_start_utc = std::chrono::system_clock::now()};
  result.summary.mode = context.load.mode;
  if (context.load.mode == load::LoadMode::kOpen) {
    result.summary.offered = context.load.schedule.rate;
  }
  load::RigJudgement verdict;
  verdict.add({"few_scheduled", 0}, conclude::kAlways);
  verdict.add({record.failures.front().code, 1}, conclude::kAlways);
  record.take(result.summary, verdict, {.status = LoadStatus::kNone, .reasons = {}});
  record.safety = {SafetyStatus::kUndecided, "not checked: the load did not begin"};
  describe_events(context, record, result);
  describe_run(plan, context, record, result);
}

void describe_clients(const SessionContext& context, record::RunRecord& record,
                      const std::vector<ClientReport>& clients, load::Surroundings& surroundings) {
  RigStatus worst = RigStatus::kValid;
  for (const ClientReport& client : clients) {
    record.client.machines.push_back(
        {.name = client.machine,
         .start_error_us = std::chrono::duration<double, std::micro>(client.start_error).count(),
         .rig = client.status,
         .reasons = client.reasons});
    worst = std::max(worst, client.status);
  }
  if (context.client_lost) {
    surroundings.observed.push_back({"client_lost", 1});
  } else if (worst != RigStatus::kValid) {
    surroundings.observed.push_back(
        {"client", 1, 0, "",
         worst == RigStatus::kInvalid ? load::Weight::kSevere : load::Weight::kFull});
  }
}

}  // namespace raftperf::run
