// SPDX-License-Identifier: Apache-2.0
#include "record/sweep_row.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>
#include <sstream>
#include <string_view>
#include <variant>

#include "base/units.h"
#include "kubernetes/record/sizing.h"
#include "metrics/judgement.h"
#include "record/cost.h"
#include "record/part_latencies.h"
#include "record/sweep_columns.h"

namespace raftperf::analysis {
namespace {

using namespace sweep_columns;

void store(const record::Json& value, std::string& to) { to = value.get<std::string>(); }

template <typename T>
void store(const record::Json& value, std::optional<T>& to) {
  to = value.get<T>();
}

/// Fills a member with a value of a record. Null is absent.
void take_value(const record::Json& value, const Member& member, SweepRow& row) {
  if (value.is_null()) {
    return;
  }
  std::visit(
      [&](const auto& at) {
        if constexpr (std::is_same_v<decltype(at), const Micros&>) {
          store(value, row.*at.member);
        } else if constexpr (std::is_same_v<decltype(at), const Word&> ||
                             std::is_same_v<decltype(at), const Listing&>) {
          at.set(row, value.get<std::string>());
        } else {
          store(value, row.*at);
        }
      },
      member);
}

std::optional<std::uint64_t> number(const record::RunRecord& record, std::string_view name) {
  const auto value = parse_count(record.option(name));
  return value ? std::optional(*value) : std::nullopt;
}

std::optional<double> measured(const record::JudgementRecord<RigStatus>& rig,
                               std::string_view code) {
  for (const auto* findings : {&rig.reasons, &rig.notes}) {
    const auto found = std::ranges::find(*findings, code, &record::FindingRecord::code);
    if (found != findings->end()) {
      return found->measured;
    }
  }
  return std::nullopt;
}

conclude::Codes codes(const std::vector<record::FindingRecord>& findings) {
  conclude::Codes all;
  for (const record::FindingRecord& reason : findings) {
    all.add(reason.code);
  }
  return all;
}

void take_cluster(const record::RunRecord& record, SweepRow& row) {
  row.limitations = fmt::format("{}", fmt::join(record.cluster.limitations, kLogSeparator));
  row.deciding_settings =
      fmt::format("{}", fmt::join(record.cluster.deciding_settings, kLogSeparator));
  for (const record::FollowerLagRecord& lag : record.cluster.follower_lag) {
    row.follower_lag_us = std::max(row.follower_lag_us.value_or(0), lag.mean_us);
  }
}

void take_costs(const record::RunRecord& record, SweepRow& row) {
  const record::ClientRecord& client = record.client;
  if (record.window.achieved_per_s > 0 && client.cpu_us_per_operation > 0 &&
      !client.pace.starts_with("spin")) {
    row.client_cpu_us = client.cpu_us_per_operation;
  }
  const record::NodeCostRecord leader = record::mean_cost(record.cost, record::kLeaderRole);
  const record::NodeCostRecord follower = record::mean_cost(record.cost, record::kFollowerRole);
  row.leader_cpu_us = leader.cpu_us_per_operation;
  row.follower_cpu_us = follower.cpu_us_per_operation;
  row.leader_disk_bytes = leader.disk_bytes_per_operation;
  row.follower_disk_bytes = follower.disk_bytes_per_operation;
  row.leader_network_bytes = leader.network_bytes_per_operation;
  row.follower_network_bytes = follower.network_bytes_per_operation;
  row.leader_packets = leader.packets_per_operation;
  row.follower_packets = follower.packets_per_operation;
  row.leader_entries_per_sync = leader.entries_per_sync;
  row.follower_entries_per_sync = follower.entries_per_sync;
  row.leader_sync_us = leader.sync_mean_us;
  row.follower_sync_us = follower.sync_mean_us;
  row.leader_resident_bytes = leader.resident_end_bytes;
  row.follower_resident_bytes = follower.resident_end_bytes;
  for (const record::NodeCostRecord& node : record.cost) {
    if (const auto growth = node.resident_growth_bytes()) {
      row.resident_growth_bytes = std::max(row.resident_growth_bytes.value_or(0), *growth);
    }
    if (node.compactions) {
      row.compactions = row.compactions.value_or(0) + *node.compactions;
    }
    if (node.defragmentations) {
      row.defragmentations = row.defragmentations.value_or(0) + *node.defragmentations;
    }
    if (const auto p99 = node.response ? node.response->p99 : std::nullopt) {
      row.fastest_member_p99_ns = std::min(row.fastest_member_p99_ns.value_or(*p99), *p99);
      row.slowest_member_p99_ns = std::max(row.slowest_member_p99_ns, p99);
    }
  }
}

bool timeout_ended_outage(const record::RunRecord& record) {
  if (record.faults.empty()) {
    return record.window.outage && record.window.outage->ended_by_timeout;
  }
  return std::ranges::max_element(record.faults, {}, &record::FaultRecord::outage_s)
      ->outage_ended_by_timeout;
}

void take_faults(const std::vector<record::FaultRecord>& faults, SweepRow& row) {
  if (faults.empty()) {
    return;
  }
  bool unavailable = false;
  for (const record::FaultRecord& fault : faults) {
    row.faults_unconfirmed = row.faults_unconfirmed.value_or(0) + (fault.confirmed ? 0 : 1);
    row.fault_outage_s = std::max(row.fault_outage_s.value_or(0), fault.outage_s);
    row.recovery_s = std::max(row.recovery_s, fault.recovery_s);
    row.catch_up_s = std::max(row.catch_up_s, fault.catch_up_s);
    if (fault.knows_elections) {
      row.elections = row.elections.value_or(0) + fault.elections;
    }
    unavailable = unavailable || fault.outage_open;
    if (fault.healing && !fault.catch_up_s && fault.catch_up_unknown.empty()) {
      row.catch_up = "not_reached";
    } else if (fault.healing && (row.catch_up.empty() || row.catch_up == "reached")) {
      row.catch_up = fault.catch_up_s ? "reached" : "unknown";
    }
  }
  const auto last = std::find_if(faults.rbegin(), faults.rend() - 1, [&row](const auto& fault) {
    return !fault.is_after(row.measure_s.value_or(0));
  });
  row.recovery = unavailable ? "unavailable" : last->recovery_s ? "recovered" : "degraded";
  if (row.recovery != "recovered") {
    row.recovery_s.reset();
  }
  if (last->backlog_s && !unavailable) {
    row.backlog = "cleared";
    row.backlog_s =
        std::ranges::max_element(faults, {}, &record::FaultRecord::backlog_s)->backlog_s;
  } else if (row.measurement_version >= std::uint64_t{record::kBacklogRecordedSince}) {
    row.backlog = "remains";
  }
  if (row.catch_up != "reached") {
    row.catch_up_s.reset();
  } else if (std::ranges::any_of(faults, [&](const record::FaultRecord& fault) {
               return fault.catch_up_s && row.measure_s &&
                      fault.at_s + *fault.catch_up_s > *row.measure_s;
             })) {
    row.catch_up = "after_load";
  }
}

void take_outcomes(const std::vector<record::FaultRecord>& faults, SweepRow& row) {
  for (const char* outcome : {"stable", "recovers", "stays_down"}) {
    if (std::ranges::count(faults, outcome, &record::FaultRecord::outcome) > 0) {
      row.fault_outcome = outcome;
    }
  }
  bool is_unknown = false;
  for (const record::FaultRecord& fault : faults) {
    row.disk_reaction = fault.reaction.empty() ? row.disk_reaction : fault.reaction;
    if (fault.joined) {
      row.exposed_s = row.exposed_s.value_or(0) + fault.joined->exposed_s;
    }
    if (const auto& returned = fault.returned) {
      is_unknown = is_unknown || !returned->snapshots;
      row.snapshots = row.snapshots.value_or(0) + returned->snapshots.value_or(0);
      row.catch_up_p99_us = std::max(row.catch_up_p99_us, returned->p99_us);
    }
  }
  if (is_unknown) {
    row.snapshots.reset();
  }
}

void take_failover(const record::RunRecord& record, SweepRow& row) {
  if (!record.groups || record.groups->failovers.empty()) {
    return;
  }
  // One in which every group kept its leader took no time, and one that did not end took longest.
  const auto length_s = [](const record::GroupFailoverRecord& each) {
    return each.kept_leader == each.groups ? 0 : each.all_s.value_or(HUGE_VAL);
  };
  const auto& longest = *std::ranges::max_element(record.groups->failovers, {}, length_s);
  row.failover_groups = longest.groups;
  row.failover_kept_leader = longest.kept_leader;
  row.failover_half_s = longest.half_s;
  row.failover_p99_s = longest.p99_s;
  row.failover_all_s = longest.all_s;
}

void take_failures(const std::vector<record::FailureRecord>& failures, SweepRow& row) {
  constexpr std::size_t kNamedMax = 4;  // Three nodes, and the cluster that they leave down.
  for (std::size_t i = 0; i < std::min(failures.size(), kNamedMax); ++i) {
    row.failure += (i == 0 ? "" : "; ") + failures[i].detail;
  }
  if (failures.size() > kNamedMax) {
    row.failure += fmt::format("; and {} more", failures.size() - kNamedMax);
  }
  const auto explained = std::ranges::find_if(
      failures, [](const record::FailureRecord& each) { return !each.log.empty(); });
  if (explained != failures.end()) {
    row.failure_log = fmt::format("{}", fmt::join(explained->log, kLogSeparator));
  }
}

std::string interruption(const record::RunRecord& record) {
  if (!record.window.interrupted) {
    return "";
  }
  if (record.window.measure_s <= 0) {
    return "during its warm-up";
  }
  const auto planned = parse_duration(record.option("measure"));
  return fmt::format(
      "after {:.1f}{} s", record.window.measure_s,
      planned ? fmt::format(" of {:g}", std::chrono::duration<double>(*planned).count()) : "");
}

}  // namespace

void sweep_columns::derive_safety(SweepRow& row) {
  // A record without a verdict reads as undecided, with no reason.
  if (row.safety != SafetyStatus::kNone &&
      (row.safety != SafetyStatus::kUndecided || !row.safety_detail.empty())) {
    return;
  }
  if (row.missing.value_or(0) > 0) {
    row.safety_detail = fmt::format("acknowledged writes missing: {}", *row.missing);
  } else if (row.rig_reasons.has("acknowledged_missing")) {
    row.safety_detail = "acknowledged writes are missing";
  } else if (row.rig_reasons.has("replicas_differ")) {
    row.safety_detail = "replicas hold different states";
  } else {
    return;
  }
  row.safety = SafetyStatus::kViolated;
}

std::string SweepRow::failure_code() const {
  const std::string code =
      is_violation() ? "safety_violated" : findings.first_with(conclude::Effect::kFailure);
  return code.empty() ? rig_reasons.first_with(conclude::Effect::kFailure) : code;
}

void SweepRow::make_fault_a_condition() {
  if (has_fault_event()) {
    variant += (variant.empty() ? "fault=" : " fault=") + fault;
  }
}

bool SweepRow::has_fault_event() const {
  return !fault.empty() && !variant.ends_with("fault=" + fault);
}

std::string with_version(const std::string& label, const Conditions& conditions) {
  // A version may be written "etcd 3.7.5", "HEAD ab0017f of 2024-10-25" or "0.7.0 (commit 1a2b)".
  std::istringstream words(conditions.version);
  for (std::string word; label.starts_with(conditions.system) && words >> word;) {
    if (word != conditions.system && word.find_first_of("0123456789") != std::string::npos) {
      return label.find(word) != std::string::npos
                 ? label
                 : fmt::format("{} {}{}", conditions.system, word,
                               label.substr(conditions.system.size()));
    }
  }
  return label;
}

std::string disturbance(const SweepRow& row) {
  if (row.rig == RigStatus::kInvalid) {
    return kInvalidRig;
  }
  if (row.is_violation()) {
    return "a safety violation";
  }
  if (row.trial == kSlicesTrial) {
    return "frozen in slices";
  }
  // The fault of a search is part of what it measures.
  const bool is_condition = !row.trial.empty() || (!row.fault.empty() && !row.has_fault_event());
  return row.load == LoadStatus::kFaulted && !is_condition ? "a planned fault" : "";
}

std::set<std::string> reasons_of(const SweepRow& row) {
  std::set<std::string> reasons;
  for (const std::string& code : row.rig_reasons.all()) {
    reasons.emplace(load::words_of(code));
  }
  return reasons;
}

void store_target(const Target& target, SweepRow& row) {
  row.target_p95_ns = target.p95_max_ns;
  row.target_p99_ns = target.p99_max_ns;
  row.target_p99_9_ns = target.p99_9_max_ns;
  row.target_p99_over_p50 = target.p99_over_p50_max;
  row.target_p99_of = target.p99_of_max_ns;
  row.target_given = target.given_names();
}

SweepRow sweep_row(const record::RunRecord& record) {
  SweepRow row{conditions_of(record)};
  const record::Json json = to_json(record);
  for (const Column& column : kColumns) {
    if (column.place != nullptr) {
      const record::Json::json_pointer place(column.place);
      take_value(json.contains(place) ? json.at(place) : record::Json(), column.member, row);
    }
  }
  if (record.mode == "open") {
    row.max_inflight = number(record, "max_inflight");
    if (!record.steps.empty()) {
      const auto rates = parse_rates(record.option("rate"));
      row.rates = rates ? format_rates(*rates) : "recorded";
    }
  } else {
    row.outstanding = number(record, "threads");
  }
  row.dropped = record.books.dropped_total();
  row.unknown = record.books.unknown_total();
  if (const auto size = parse_size(record.option("value_size"));
      size && (row.profile == "uniform" || row.profile == "kv")) {
    row.payload_bytes = *size;
  }
  row.fault = record.option("fault");
  if (record.fault_is_condition) {
    row.make_fault_a_condition();
  }
  row.thin = fmt::format("{}", fmt::join(record.response.thin, " "));
  row.rig_reasons = codes(record.rig.reasons);
  row.steal_percent = measured(record.rig, "steal");
  if (!record.pauses.empty() && record.window.measure_s > 0) {
    row.paused_share =
        std::ranges::max(record.pauses, {}, &record::PausesRecord::paused_ms).paused_ms / 1e3 /
        record.window.measure_s;
  }
  row.load_reasons = codes(record.load.reasons);
  row.findings = codes(record.findings);
  take_failures(record.failures, row);
  take_outcomes(record.faults, row);
  take_failover(record, row);
  row.interrupted = interruption(record);
  take_cluster(record, row);
  row.p99_of = p99_of_parts(record);
  if (record.watch && !record.watch->stalls.empty()) {
    row.watch_stalled =
        std::ranges::max(record.watch->stalls, {}, &record::WatchStallRecord::length_s).during;
  }
  store_target(record.target.value_or(Target()), row);
  take_costs(record, row);
  take_sizing(record, row);
  take_faults(record.faults, row);
  row.outage_ended_by = timeout_ended_outage(record) ? "timeout" : "";
  if (record.workload && record.reads) {  // older records did not count misses
    row.read_misses = record.counts.misses;
  }
  if (record.network) {
    for (const record::LinkRecord& link : record.network->links) {
      row.rtt_us = std::max(row.rtt_us.value_or(0), link.measured_rtt_us);
    }
  }
  derive_safety(row);
  return row;
}

}  // namespace raftperf::analysis
