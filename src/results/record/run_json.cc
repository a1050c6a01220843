// SPDX-License-Identifier: Apache-2.0
//
// run.json. The functions `list` name the fields of each part of it, and both directions go through
// them: a new field is a member of its struct, a line here, and a line in docs/RECORD_FORMAT.md.
#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>
#include <utility>

#include "base/json_fields.h"
#include "base/units.h"
#include "record/cost.h"
#include "record/run_record.h"
#include "record/safety.h"
#include "record/secrets.h"

namespace raftperf {
inline namespace {

using namespace record;

/// Counts that have one field for each enumerator. Records of this version lack `not_yet`.
template <typename Enum, std::size_t N>
void list_by(const Fields& fields, std::array<std::uint64_t, N>& counts,
             std::optional<Enum> not_yet = std::nullopt) {
  for (std::size_t i = 0; i < N; ++i) {
    if (const auto kind = static_cast<Enum>(i); kind != not_yet) {
      fields(std::string(load::to_string(kind)), counts[i]);
    }
  }
}

void list(const Fields& fields, load::Books& books) {
  fields("scheduled", books.scheduled);
  fields("sent", books.sent);
  list_by<load::Drop>(fields.at("dropped"), books.dropped);
  fields("ok", books.ok);
  fields("rejected", books.rejected);
  list_by(fields.at("unknown"), books.unknown,
          fields.version() == 1 ? std::optional(load::Unknown::kAmbiguousReply) : std::nullopt);
}

void list_counts(const Fields& fields, RunRecord& record) {
  load::Counts& counts = record.counts;
  fields("attempts", counts.attempts);
  fields("redirects", counts.redirects);
  fields("mismatches", counts.mismatches);
  fields.later("misses", counts.misses);
  fields("late_replies", record.late_replies);
  fields("at_cap", counts.at_cap);
  if (fields.writes()) {
    const auto due = static_cast<double>(record.books.scheduled);
    double share = due > 0 ? static_cast<double>(counts.at_cap) / due : 0;
    fields("at_cap_share", share);
  }
  fields.later("resent", counts.resent);
  fields.later("resent_unproven", counts.resent_unproven);
  if (fields.writes() || fields.has("waited_ns")) {
    list_by<load::Wait>(fields.at("waited_ns"), counts.waited_ns);
  }
  const Fields by = fields.at("rejected_by");
  for (std::size_t i = 0; i < load::kReasonCount; ++i) {
    const std::string reason(to_string(static_cast<load::Reason>(i)));
    if (counts.rejected_by[i] > 0 || by.has(reason)) {
      by(reason, counts.rejected_by[i]);
    }
  }
}

/// Records that were written before there was a p95 are read without it.
bool is_lacking(const Fields& fields, const std::string& quantile) {
  return !fields.writes() && quantile == "p95" && !fields.has(quantile);
}

void list(const Fields& fields, LatencyRecord& latency) {
  for (std::size_t i = 0; i < load::kQuantiles.size(); ++i) {
    if (const std::string name(load::kQuantiles[i].field); !is_lacking(fields, name)) {
      fields(name, latency.quantiles[i]);
    }
  }
  fields("max", latency.max);
  fields("mean", latency.mean);
  fields("count", latency.count);
  fields("thin", latency.thin);
}

/// Null where nothing was measured.
void list_latency(const Fields& fields, const char* name, LatencyRecord& latency) {
  auto measured = latency.count > 0 ? std::optional(latency) : std::nullopt;
  fields(name, measured);
  latency = measured.value_or(LatencyRecord{});
}

/// Null where nothing was lost.
void list_infinite(const Fields& fields, RunRecord& record) {
  constexpr const char* kName = "response_if_lost_were_infinite_ns";
  const bool lost = record.books.scheduled != record.books.ok;
  if (fields.writes() ? !lost : fields.reads(kName, nullptr)) {
    Json nothing;
    fields(kName, nothing);
    record.if_lost_were_infinite = record.response.quantiles;
    return;
  }
  const Fields quantiles = fields.at(kName);
  for (std::size_t i = 0; i < load::kQuantiles.size(); ++i) {
    const std::string name(load::kQuantiles[i].field);
    auto& value = record.if_lost_were_infinite[i];
    if (is_lacking(quantiles, name)) {
      continue;
    }
    if (fields.writes() ? !value : quantiles.reads(name, "infinite")) {
      std::string infinite = "infinite";
      quantiles(name, infinite);
    } else {
      quantiles(name, value ? *value : value.emplace());
    }
  }
}

void list(const Fields& fields, PartRecord& part) {
  fields("books", part.books);
  list_latency(fields, "response_ns", part.response);
  list_latency(fields, "service_ns", part.service);
}

void list(const Fields& fields, VerbRecord& verb) {
  fields("kind", verb.verb);
  list(fields, verb.part);
}

void list(const Fields& fields, CheckPerfRecord& check) {
  fields("size", check.size);
  fields("passed", check.passed);
  fields("detail", check.detail);
}

void list(const Fields& fields, JoinRecord& joined) {
  fields("promoted_s", joined.promoted_s);
  fields("exposed_s", joined.exposed_s);
}

void list(const Fields& fields, OptionRecord& option) {
  fields("value", option.value);
  fields("source", option.source);
}

void list_options(const Fields& fields, std::vector<OptionRecord>& options) {
  for (const std::string& name : fields.names()) {
    options.push_back({.name = name});
  }
  for (OptionRecord& option : options) {
    fields(option.name, option);
  }
}

void list(const Fields& fields, OutageRecord& outage) {
  fields("at_s", outage.at_s);
  fields("length_s", outage.length_s);
  fields.later("ended_by_timeout", outage.ended_by_timeout);
}

void list(const Fields& fields, WindowRecord& window) {
  fields("start_utc", window.start_utc);
  fields("warmup_s", window.warmup_s);
  fields("measure_s", window.measure_s);
  fields("drain_s", window.drain_s);
  fields("offered_per_s", window.offered_per_s);
  fields("achieved_per_s", window.achieved_per_s);
  fields("interrupted", window.interrupted);
  fields.later("outage", window.outage);
  fields.later("busiest_per_s", window.busiest_per_s);
  fields.later("turns", window.turns);
}

void list(const Fields& fields, FloorRecord& floor) {
  fields("service_p50_ns", floor.service_p50_ns);
  fields("rate_max_per_s", floor.rate_max_per_s);
  fields.later("response_ns", floor.response);
}

void list(const Fields& fields, ClientMachineRecord& machine) {
  fields("name", machine.name);
  fields("start_error_us", machine.start_error_us);
  fields("rig", machine.rig);
  fields("reasons", machine.reasons);
}

void list(const Fields& fields, ClientRecord& client) {
  fields("workers", client.workers);
  fields("pace", client.pace);
  fields("busy_share", client.busy_share);
  fields.later("cpu_wait_share", client.cpu_wait_share);
  fields.later("overslept_share", client.overslept_share);
  fields("cpu_us_per_operation", client.cpu_us_per_operation);
  fields("connections_asked", client.connections_asked);
  fields("connections_at_start", client.connections_at_start);
  fields("connections_at_end", client.connections_at_end);
  fields("frames_per_send", client.frames_per_send);
  fields("frames_per_receive", client.frames_per_receive);
  fields("protocol_errors", client.protocol_errors);
  fields.later("answers_dated_by", client.answers_dated_by);
  if (!client.machines.empty() || fields.has("machines")) {
    fields("machines", client.machines);
  }
}

void list(const Fields& fields, FindingRecord& finding) {
  fields("code", finding.code);
  fields("measured", finding.measured);
  fields("limit", finding.limit);
  fields("unit", finding.unit);
  fields("remedy", finding.remedy);
  if (!finding.effect.empty() || fields.has("effect")) {
    fields("effect", finding.effect);
  }
}

void list(const Fields& fields, load::Change& change) {
  fields("quantity", change.quantity);
  fields("before", change.before);
  fields("after", change.after);
  fields("from_s", change.from_s);
  fields("to_s", change.to_s);
}

template <typename Status>
void list(const Fields& fields, JudgementRecord<Status>& judgement) {
  fields("status", judgement.status);
  fields("reasons", judgement.reasons);
  if (!judgement.notes.empty() || fields.has("notes")) {
    fields("notes", judgement.notes);
  }
}

void list(const Fields& fields, CheckRecord& check) {
  fields("name", check.name);
  fields("status", check.status);
  fields("detail", check.detail);
  fields("writes", check.writes);
  fields("values", check.values);
  fields("nodes", check.nodes);
  fields("sample", check.is_sample);
  fields("failed", check.has_failed);
}

void list(const Fields& fields, SafetyRecord& safety) {
  fields("status", safety.status);
  fields("detail", safety.detail);
  fields.later("checks", safety.checks);
  fields.later("not_checked", safety.not_checked);
}

void list(const Fields& fields, AutoWarmupRecord& warmup) {
  fields("status", warmup.status);
  fields("length_s", warmup.length_s);
  fields("operations", warmup.operations);
  fields("achieved_per_s", warmup.achieved_per_s);
  fields("cpu_us_per_operation", warmup.cpu_us_per_operation);
  fields.later("compiler_share", warmup.compiler_share);
  fields.later("unmet", warmup.unmet);
}

void list(const Fields& fields, BottleneckRecord& bottleneck) {
  fields("code", bottleneck.code);
  fields("detail", bottleneck.detail);
}

void list(const Fields& fields, StallRecord& stall) {
  fields("at_s", stall.at_s);
  fields("length_ms", stall.length_ms);
  fields("operations", stall.operations);
  fields("cause", stall.cause);
}

void list(const Fields& fields, CauseRecord& cause) {
  fields("cause", cause.cause);
  fields("share", cause.share);
  fields("detail", cause.detail);
  fields("count", cause.count);
  fields("length_ms", cause.length_ms);
  fields("period_s", cause.period_s);
  fields("period_operations", cause.period_operations);
}

void list(const Fields& fields, StallsRecord& stalls) {
  fields("count", stalls.count);
  fields("period_s", stalls.period_s);
  fields("period_operations", stalls.period_operations);
  fields("length_ms", stalls.length_ms);
  fields("tail_share", stalls.tail_share);
  fields("p99_without_ns", stalls.p99_without_ns);
  fields("causes", stalls.causes);
  fields("list", stalls.list);
  fields.later("time_share", stalls.time_share);
}

void list(const Fields& fields, PausesRecord& pauses) {
  fields("machine", pauses.machine);
  fields("count", pauses.count);
  fields("paused_ms", pauses.paused_ms);
  fields("longest_ms", pauses.longest_ms);
  fields("period_ms", pauses.period_ms);
  fields("quota_cores", pauses.quota_cores);
}

void list(const Fields& fields, EventRecord& event) {
  fields("at_s", event.at_s);
  fields("node", event.node);
  fields("code", event.code);
  fields("detail", event.detail);
  fields("planned", event.planned);
  if (event.length_s || fields.has("length_s")) {
    fields("length_s", event.length_s);
  }
  if (event.uncertainty_s || fields.has("uncertainty_s")) {
    fields("uncertainty_s", event.uncertainty_s);
  }
  if (event.fault_id != 0 || fields.has("fault_id")) {
    fields("fault_id", event.fault_id);
    fields("fault_nature", event.fault_nature);
  }
  if (event.exit_status || event.signal || fields.has("signal")) {
    fields("exit_status", event.exit_status);
    fields("signal", event.signal);
  }
}

void list(const Fields& fields, FailureRecord& failure) {
  fields("code", failure.code);
  fields("node", failure.node);
  fields("at_s", failure.at_s);
  fields("detail", failure.detail);
  fields("log", failure.log);
  fields.later("exit_status", failure.exit_status);
  fields.later("signal", failure.signal);
}

void list(const Fields& fields, ComponentRecord& component) {
  fields("name", component.name);
  fields("samples", component.samples);
}

void list(const Fields& fields, FlamegraphRecord& flamegraph) {
  fields("role", flamegraph.role);
  fields("node", flamegraph.node);
  fields("file", flamegraph.file);
  fields("tool", flamegraph.tool);
  fields("interval_us", flamegraph.interval_us);
  fields("samples", flamegraph.samples);
  fields("kernel", flamegraph.kernel);
  fields("note", flamegraph.note);
  fields.later("components", flamegraph.components);
  fields.later("wall_file", flamegraph.wall_file);
  fields.later("wall_tool", flamegraph.wall_tool);
  fields.later("wall_note", flamegraph.wall_note);
}

void list(const Fields& fields, OperationSpan& span) {
  fields("from_s", span.from_s);
  fields("to_s", span.to_s);
  fields("node", span.node);
  fields("text", span.text);
}

void list(const Fields& fields, EvidenceRecord& evidence) {
  fields("node", evidence.node);
  fields("stack", evidence.stack);
  fields("directory", evidence.directory);
  fields("data_bytes", evidence.data_bytes);
  fields("has_core", evidence.has_core);
  fields("left_out", evidence.left_out);
}

void list(const Fields& fields, FollowerLagRecord& lag) {
  fields("node", lag.node);
  fields("mean_us", lag.mean_us);
  fields("resolution_us", lag.resolution_us);
  fields("longest_us", lag.longest_us);
}

void list(const Fields& fields, ClusterRecord& cluster) {
  fields("nodes", cluster.nodes);
  fields.later("version", cluster.version);
  fields.later("idle_p50_ns", cluster.idle_p50_ns);
  fields("leader_at_start", cluster.leader_at_start);
  fields("leader_at_end", cluster.leader_at_end);
  fields("term_at_start", cluster.term_at_start);
  fields("term_at_end", cluster.term_at_end);
  fields("leader_changes", cluster.leader_changes);
  fields("placement", cluster.placement);
  fields("server_cpu_share", cluster.server_cpu_share);
  fields("events", cluster.events);
  fields.later("snapshot_entries", cluster.snapshot_entries);
  fields.later("limitations", cluster.limitations);
  fields.later("joined", cluster.joined);
  fields.later("deciding_settings", cluster.deciding_settings);
  fields.later("follower_lag", cluster.follower_lag);
  fields.later("server_checksum", cluster.server_checksum);
  fields.later("description_checksum", cluster.description_checksum);
}

void list(const Fields& fields, WriteViolationRecord& violation) {
  fields("kind", violation.kind);
  fields("nodes", violation.nodes);
  fields("count", violation.count);
  fields("numbers", violation.numbers);
  fields("sent_at_s", violation.sent_at_s);
  fields("nearest_fault", violation.nearest_fault);
  fields.later("spans", violation.spans);
}

void list(const Fields& fields, VerificationRecord& verification) {
  fields("status", verification.status);
  fields("detail", verification.detail);
  fields("applied", verification.applied);
  fields("acknowledged", verification.acknowledged);
  fields("unknown", verification.unknown);
  fields("missing", verification.missing);
  fields.later("equal_checksums", verification.equal_checksums);
  fields.later("replicas_differ", verification.replicas_differ);
  fields.later("differing_nodes", verification.differing_nodes);
  fields.later("checked_writes", verification.checked_writes);
  fields.later("violations", verification.violations);
  fields.later("lagging_nodes", verification.lagging_nodes);
}

void list(const Fields& fields, StepRecord& step) {
  fields("at_s", step.at_s);
  fields("length_s", step.length_s);
  fields("from_per_s", step.from_per_s);
  fields("to_per_s", step.to_per_s);
  fields("achieved_per_s", step.achieved_per_s);
  fields("books", step.books);
  list_latency(fields, "response_ns", step.response);
  fields("load", step.load);
  fields.later("rig", step.rig);
}

void list(const Fields& fields, WorkloadRecord& workload) {
  fields("operation", workload.operation);
  fields("read_percent", workload.read_percent);
  fields("keys", workload.keys);
  fields("key_distribution", workload.key_distribution);
  fields("key_size", workload.key_size);
  fields("value_size", workload.value_size);
  fields("preloaded", workload.preloaded);
  fields("send_to", workload.send_to);
  fields.later("state_bytes", workload.state_bytes);
  fields.later("kubernetes", workload.kubernetes);
  fields.later("read_mode", workload.read_mode);
}

void list(const Fields& fields, LinearizabilityRecord& check) {
  fields("status", check.status);
  fields("operations", check.operations);
  fields("keys", check.keys);
  fields("check_s", check.check_s);
  fields("witness", check.witness);
  fields("visualization", check.visualization);
  fields.later("stale_read", check.stale_read);
  fields.later("stale_read_at_s", check.stale_read_at_s);
  fields.later("spans", check.spans);
}

void list(const Fields& fields, ReturnRecord& returned) {
  fields("snapshots", returned.snapshots);
  fields("snapshots_unknown", returned.snapshots_unknown);
  fields("p99_us", returned.p99_us);
  fields("p99_before_us", returned.p99_before_us);
}

void list(const Fields& fields, PhaseRecord& phase) {
  fields("p50_us", phase.p50_us);
  fields("failed_share", phase.failed_share);
  fields("worst_failed_share", phase.worst_failed_share);
}

void list(const Fields& fields, FaultRecord& fault) {
  fields("fault", fault.fault);
  fields("healing", fault.healing);
  fields("at_s", fault.at_s);
  fields("nodes", fault.nodes);
  fields("confirmed", fault.confirmed);
  fields("evidence", fault.evidence);
  fields("outage_s", fault.outage_s);
  fields("unavailable_s", fault.unavailable_s);
  fields("outage_open", fault.outage_open);
  fields("recovery_s", fault.recovery_s);
  fields("elections", fault.elections);
  fields("failed", fault.failed);
  fields("catch_up_s", fault.catch_up_s);
  fields.later("catch_up_unknown", fault.catch_up_unknown);
  fields.later("outage_ended_by_timeout", fault.outage_ended_by_timeout);
  fields.later("outcome", fault.outcome);
  fields.later("returned", fault.returned);
  fields.later("action", fault.action);
  fields.later("exit_status", fault.exit_status);
  fields.later("output", fault.output);
  fields.later("affected", fault.affected);
  fields.later("nodes_with_snapshot", fault.nodes_with_snapshot);
  fields.later("joined", fault.joined);
  fields.later("backlog_s", fault.backlog_s);
  fields.later("overloaded_s", fault.overloaded_s);
  fields.later("reaction", fault.reaction);
  fields.later("id", fault.id);
  fields.later("instant", fault.is_instant);
  fields.later("episode", fault.episode);
  fields.later("before", fault.before);
  fields.later("during", fault.during);
  fields.later("knows_elections", fault.knows_elections);
}

void list(const Fields& fields, LinkRecord& link) {
  fields("from", link.from);
  fields("to", link.to);
  fields("requested_rtt_us", link.requested_rtt_us);
  fields("measured_rtt_us", link.measured_rtt_us);
}

void list(const Fields& fields, SyncTimeRecord& sync_time) {
  fields("requested_us", sync_time.requested_us);
  fields("measured_us", sync_time.measured_us);
  fields("syncs", sync_time.syncs);
  fields.later("first_write", sync_time.first_write);
  fields.later("unseen_syncs", sync_time.has_unseen_syncs);
  fields.later("concurrency", sync_time.concurrency);
}

void list(const Fields& fields, GroupFailoverRecord& failover) {
  fields("fault", failover.fault);
  fields("at_s", failover.at_s);
  fields("nodes", failover.nodes);
  fields("groups", failover.groups);
  fields("kept_leader", failover.kept_leader);
  fields("without_leader", failover.without_leader);
  fields("watched_s", failover.watched_s);
  fields("half_s", failover.half_s);
  fields("p99_s", failover.p99_s);
  fields("all_s", failover.all_s);
}

void list(const Fields& fields, GroupsRecord& groups) {
  fields("count", groups.count);
  fields("active", groups.active);
  fields("started", groups.started);
  fields("last_step", groups.last_step);
  fields("election_s", groups.election_s);
  fields("room", groups.room);
  fields("scarcest", groups.scarcest);
  fields("leaders", groups.leaders);
  fields("changed_leader", groups.changed_leader);
  fields("without_leader", groups.without_leader);
  fields("failovers", groups.failovers);
  fields("memory_bytes", groups.memory_bytes);
  fields("cores", groups.cores);
  fields("threads", groups.threads);
  fields("descriptors", groups.descriptors);
  fields("packets_per_s", groups.packets_per_s);
  fields("entries_per_sync", groups.entries_per_sync);
  fields("machine_busy_share", groups.machine_busy_share);
}

void list(const Fields& fields, RelayRecord& relay) {
  fields("cpu_s", relay.cpu_s);
  fields("cpu_share", relay.cpu_share);
  fields("packets", relay.packets);
  fields("dropped", relay.dropped);
  fields("lateness_p50_us", relay.lateness_p50_us);
  fields("lateness_p99_us", relay.lateness_p99_us);
}

void list(const Fields& fields, NetworkRecord& network) {
  fields("mechanism", network.mechanism);
  fields("links", network.links);
  fields("relay", network.relay);
}

void list(const Fields& fields, MemberLatencyRecord& latency) {
  fields("count", latency.count);
  fields("p50", latency.p50);
  fields("p99", latency.p99);
  fields("max", latency.max);
}

void list(const Fields& fields, SlowestSyncsRecord& syncs) {
  fields("count", syncs.count);
  fields("over_us", syncs.over_us);
}

void list(const Fields& fields, UnknownCostRecord& unknown) {
  fields("figures", unknown.figures);
  fields("reason", unknown.reason);
}

void list(const Fields& fields, NodeCostRecord& node) {
  fields("role", node.role);
  fields("cpu_us_per_operation", node.cpu_us_per_operation);
  fields("disk_bytes_per_operation", node.disk_bytes_per_operation);
  fields("network_bytes_per_operation", node.network_bytes_per_operation);
  fields("packets_per_operation", node.packets_per_operation);
  fields("entries_per_sync", node.entries_per_sync);
  fields("sync_mean_us", node.sync_mean_us);
  fields.later("slowest_syncs", node.slowest_syncs);
  fields("resident_start_bytes", node.resident_start_bytes);
  fields("resident_end_bytes", node.resident_end_bytes);
  fields("compactions", node.compactions);
  fields("defragmentations", node.defragmentations);
  fields.later("sync_p99_us", node.sync_p99_us);
  fields.later("commit_p99_us", node.commit_p99_us);
  fields.later("resident_peak_bytes", node.resident_peak_bytes);
  fields.later("disk_read_bytes", node.disk_read_bytes);
  fields.later("database_bytes", node.database_bytes);
  fields.later("quota_bytes", node.quota_bytes);
  fields("response_ns", node.response);
  fields("unknown", node.unknown);
}

/// In us, as wherever else a target is printed.
void list(const Fields& fields, analysis::Target& target) {
  for (const auto& [name, ns] :
       {std::pair("p95_us", &target.p95_max_ns), std::pair("p99_us", &target.p99_max_ns),
        std::pair("p99_9_us", &target.p99_9_max_ns)}) {
    constexpr double kLongestUs = 9e15;
    auto us = *ns ? std::optional(static_cast<double>(**ns) / 1000) : std::nullopt;
    fields(name, us);
    *ns = us ? std::optional<std::int64_t>(std::llround(1000 * std::clamp(*us, 0.0, kLongestUs)))
             : std::nullopt;
  }
  fields("p99_over_p50", target.p99_over_p50_max);
  std::string parts = to_text(target.p99_of_max_ns);
  fields.later("p99_of", parts);  // `run --json` printed a target before records had one.
  target.p99_of_max_ns = stored_part_latencies(parts);
  std::string given = target.given_names();
  fields.later("given", given);
  target.mark_given(given);
}

/// Records before 0.5.0 have their target only in their options. None if nobody chose one.
std::optional<analysis::Target> target_in_options(const std::vector<OptionRecord>& options) {
  analysis::Target target;
  for (const OptionRecord& option : options) {
    if (option.source == "default") {
      continue;
    }
    for (const auto& [name, limit] : analysis::kTargetPercentiles) {
      std::string key = name;
      std::ranges::replace(key, '.', '_');
      if (const auto value = parse_duration(option.value); value && option.name == key) {
        target.*limit = value->count();
      }
    }
    if (const auto parts = option.name == "p99_of" ? parse_part_latencies(option.value) : Error{}) {
      target.p99_of_max_ns = *parts;
    }
  }
  return target == analysis::Target() ? std::nullopt : std::optional(target);
}

/// What is timed apart from the whole.
void list_parts(const Fields& fields, RunRecord& record) {
  for (const auto& [name, part] :
       {std::pair("reads", &record.reads), std::pair("writes", &record.writes)}) {
    if (*part || fields.has(name)) {
      fields(name, *part);
    }
  }
  fields.later("operations", record.verbs);
  fields.later("leases", record.leases);
  fields.later("watch", record.watch);
  if (fields.writes() || fields.has("watch_lag_ns")) {
    list_latency(fields, "watch_lag_ns", record.watch_lag);
  }
}

void list_cost(const Fields& fields, RunRecord& record) {
  if (fields.writes() || fields.has("cost")) {
    fields("cost", record.cost);
  } else {
    record.cost = derive_cost(record);
  }
}

void list(const Fields& fields, RunRecord& record) {
  fields("measurement_version", record.measurement_version);
  fields("raftperf_version", record.raftperf_version);
  fields("system", record.system);
  fields("driver", record.driver);
  fields("mode", record.mode);
  fields("profile", record.profile);
  fields("durability", record.durability);
  fields("request_bytes", record.request_bytes);
  list_options(fields.at("options"), record.options);
  fields.later("target", record.target);
  if (!fields.writes() && !fields.has("target")) {
    record.target = target_in_options(record.options);
  }
  fields("window", record.window);
  fields("warmup", record.warmup_books);
  fields("books", record.books);
  list_counts(fields.at("counts"), record);
  list_latency(fields, "response_ns", record.response);
  list_latency(fields, "service_ns", record.service);
  if (fields.version() < 3 && record.mode == "closed") {
    record.response = record.service;  // which was what a closed loop reported
  }
  list_latency(fields, "lag_ns", record.lag);
  list_latency(fields, "burst_lag_ns", record.burst_lag);
  list_latency(fields, "held_ns", record.held);
  if (fields.writes() || fields.has("read_delay_ns")) {
    list_latency(fields, "read_delay_ns", record.read_delay);
  }
  list_latency(fields, "turn_gap_ns", record.turn_gap);
  list_infinite(fields, record);
  list_parts(fields, record);
  if (!record.steps.empty() || fields.has("steps")) {
    fields("steps", record.steps);
  }
  fields("little_ratio", record.little_ratio);
  fields("in_flight_mean", record.in_flight_mean);
  fields("floor", record.floor);
  fields("client", record.client);
  fields("rig", record.rig);
  fields("load", record.load);
  fields.later("findings", record.findings);
  fields.later("change", record.change);
  fields.later("bottleneck", record.bottleneck);
  fields.later("stalls", record.stalls);
  fields.later("pauses", record.pauses);
  fields("cluster", record.cluster);
  fields("verification", record.verification);
  if (fields.writes() || fields.has("safety")) {
    fields("safety", record.safety);
  } else {
    record.safety = derive_safety(record);
  }
  fields.later("auto_warmup", record.auto_warmup);
  fields.later("workload", record.workload);
  fields.later("linearizability", record.linearizability);
  fields.later("check_perf", record.check_perf);
  fields.later("faults", record.faults);
  fields.later("failures", record.failures);
  fields.later("undisturbed_response_ns", record.undisturbed);
  fields.later("fault_is_condition", record.fault_is_condition);
  fields.later("evidence", record.evidence);
  fields.later("flamegraphs", record.flamegraphs);
  fields.later("network", record.network);
  fields.later("sync_time", record.sync_time);
  fields.later("groups", record.groups);
  list_cost(fields, record);
  Json environment = record.environment ? *record.environment : Json();
  fields("environment", environment);
  record.environment = std::make_shared<const Json>(std::move(environment));
}

}  // namespace
}  // namespace raftperf

namespace raftperf::record {

Json to_json(const RunRecord& record) {
  Json json;
  std::string error;
  int version = kRecordVersion;
  RunRecord copy = record;
  const Fields fields(Fields::Way::kWrite, version, json, error);
  fields("record_version", version);
  list(fields, copy);
  redact_record(json);
  return json;
}

Result<RunRecord> from_json(const Json& json) {
  Json copy = json;
  redact_record(copy);
  std::string error;
  int version = 0;
  Fields(Fields::Way::kRead, version, copy, error)("record_version", version);
  if (error.empty() && (version < 1 || version > kRecordVersion)) {
    return Error::invalid("record_version {} is not one that this raftperf reads (1 to {})",
                          version, kRecordVersion);
  }
  RunRecord record;
  const Fields fields(Fields::Way::kRead, version, copy, error);
  list(fields, record);
  return error.empty() ? Result<RunRecord>(std::move(record))
                       : Result<RunRecord>(Error::invalid(error));
}

}  // namespace raftperf::record
