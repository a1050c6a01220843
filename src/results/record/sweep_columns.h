// SPDX-License-Identifier: Apache-2.0
//
// Maps each column of a sweep table to its member of SweepRow and its place in run.json.
#pragma once

#include <array>
#include <variant>

#include "record/sweep_row.h"

namespace raftperf::analysis::sweep_columns {

struct Micros {  ///< A latency: ns in the row, us in the file.
  std::optional<std::int64_t> SweepRow::*member;
};
struct Word {  ///< A verdict: an enum in the row, its spelling in the file.
  Spellings words;
  std::string_view (*get)(const SweepRow& row);
  void (*set)(SweepRow& row, std::string_view word);
};
template <typename Status, Status SweepRow::*member>
inline constexpr Word kWord{spellings(Status{}),
                            [](const SweepRow& row) { return to_string(row.*member); },
                            [](SweepRow& row, std::string_view word) {
                              row.*member = parse_verdict<Status>(word).value_or(Status::kNone);
                            }};

struct Listing {  ///< Several values in the row, one cell in the file.
  std::string (*get)(const SweepRow& row);
  void (*set)(SweepRow& row, std::string_view cell);
};
template <conclude::Codes SweepRow::*member>
inline constexpr Listing kCodes{
    [](const SweepRow& row) { return (row.*member).cell(); },
    [](SweepRow& row, std::string_view cell) { row.*member = conclude::Codes(cell); }};
template <record::PartLatencies SweepRow::*member>
inline constexpr Listing kByPart{[](const SweepRow& row) { return record::to_text(row.*member); },
                                 [](SweepRow& row, std::string_view cell) {
                                   row.*member = record::stored_part_latencies(cell);
                                 }};
template <record::SlowerShares SweepRow::*member>
inline constexpr Listing kByLatency{
    [](const SweepRow& row) { return record::shares_text(row.*member); },
    [](SweepRow& row, std::string_view cell) { row.*member = record::stored_shares(cell); }};

using Member = std::variant<std::string SweepRow::*, Listing, std::optional<double> SweepRow::*,
                            std::optional<std::uint64_t> SweepRow::*, Micros, Word>;

struct Column {
  std::string_view name;
  Member member;
  const char* place = nullptr;  ///< The value's place in run.json; null: `sweep_row` works it out.
};

// The first eight are those of the published sweep and have to be there.
inline constexpr std::size_t kRequired = 8;
inline constexpr std::array kColumns{
    Column{"system", &SweepRow::system},
    Column{"offered_per_s", &SweepRow::offered_per_s, "/window/offered_per_s"},
    Column{"achieved_per_s", &SweepRow::achieved_per_s, "/window/achieved_per_s"},
    Column{"p50_us", Micros{&SweepRow::p50_ns}, "/response_ns/p50"},
    Column{"p99_us", Micros{&SweepRow::p99_ns}, "/response_ns/p99"},
    Column{"dropped", &SweepRow::dropped},
    Column{"measure_s", &SweepRow::measure_s, "/window/measure_s"},
    Column{"burst", &SweepRow::burst},
    Column{"rates", &SweepRow::rates},
    Column{"mode", &SweepRow::mode, "/mode"},
    Column{"outstanding", &SweepRow::outstanding},
    Column{"repeat", &SweepRow::repeat},
    Column{"direction", &SweepRow::direction},
    Column{"profile", &SweepRow::profile},
    Column{"durability", &SweepRow::durability},
    Column{"variant", &SweepRow::variant},
    Column{"max_inflight", &SweepRow::max_inflight},
    Column{"request_bytes", &SweepRow::request_bytes, "/request_bytes"},
    Column{"payload_bytes", &SweepRow::payload_bytes},
    Column{"nodes", &SweepRow::nodes},
    Column{"cluster", &SweepRow::cluster},
    Column{"version", &SweepRow::version},
    Column{"machine", &SweepRow::machine},
    Column{"build", &SweepRow::build},
    Column{"scheduled", &SweepRow::scheduled, "/books/scheduled"},
    Column{"ok", &SweepRow::ok, "/books/ok"},
    Column{"rejected", &SweepRow::rejected, "/books/rejected"},
    Column{"unknown", &SweepRow::unknown},
    Column{"dropped_inflight_cap", &SweepRow::dropped_inflight_cap, "/books/dropped/inflight_cap"},
    Column{"dropped_rig_late", &SweepRow::dropped_rig_late, "/books/dropped/rig_late"},
    Column{"dropped_no_leader", &SweepRow::dropped_no_leader, "/books/dropped/no_leader"},
    Column{"dropped_not_accepted", &SweepRow::dropped_not_accepted, "/books/dropped/not_accepted"},
    Column{"p90_us", Micros{&SweepRow::p90_ns}, "/response_ns/p90"},
    Column{"p95_us", Micros{&SweepRow::p95_ns}, "/response_ns/p95"},
    Column{"p99_9_us", Micros{&SweepRow::p99_9_ns}, "/response_ns/p99_9"},
    Column{"p99_99_us", Micros{&SweepRow::p99_99_ns}, "/response_ns/p99_99"},
    Column{"max_us", Micros{&SweepRow::max_ns}, "/response_ns/max"},
    Column{"thin", &SweepRow::thin},
    Column{"service_p50_us", Micros{&SweepRow::service_p50_ns}, "/service_ns/p50"},
    Column{"service_p99_us", Micros{&SweepRow::service_p99_ns}, "/service_ns/p99"},
    Column{"lag_p50_us", Micros{&SweepRow::lag_p50_ns}, "/lag_ns/p50"},
    Column{"lag_p99_us", Micros{&SweepRow::lag_p99_ns}, "/lag_ns/p99"},
    Column{"lag_max_us", Micros{&SweepRow::lag_max_ns}, "/lag_ns/max"},
    Column{"read_delay_p50_us", Micros{&SweepRow::read_delay_p50_ns}, "/read_delay_ns/p50"},
    Column{"read_delay_p99_us", Micros{&SweepRow::read_delay_p99_ns}, "/read_delay_ns/p99"},
    Column{"floor_p50_us", Micros{&SweepRow::floor_p50_ns}, "/floor/service_p50_ns"},
    Column{"floor_p95_us", Micros{&SweepRow::floor_p95_ns}, "/floor/response_ns/p95"},
    Column{"floor_p99_us", Micros{&SweepRow::floor_p99_ns}, "/floor/response_ns/p99"},
    Column{"floor_p99_9_us", Micros{&SweepRow::floor_p99_9_ns}, "/floor/response_ns/p99_9"},
    Column{"reads_scheduled", &SweepRow::reads_scheduled, "/reads/books/scheduled"},
    Column{"reads_ok", &SweepRow::reads_ok, "/reads/books/ok"},
    Column{"reads_p50_us", Micros{&SweepRow::reads_p50_ns}, "/reads/response_ns/p50"},
    Column{"reads_p99_us", Micros{&SweepRow::reads_p99_ns}, "/reads/response_ns/p99"},
    Column{"writes_scheduled", &SweepRow::writes_scheduled, "/writes/books/scheduled"},
    Column{"writes_ok", &SweepRow::writes_ok, "/writes/books/ok"},
    Column{"writes_p50_us", Micros{&SweepRow::writes_p50_ns}, "/writes/response_ns/p50"},
    Column{"writes_p99_us", Micros{&SweepRow::writes_p99_ns}, "/writes/response_ns/p99"},
    Column{"leader_cpu_us", &SweepRow::leader_cpu_us},
    Column{"follower_cpu_us", &SweepRow::follower_cpu_us},
    Column{"client_cpu_us", &SweepRow::client_cpu_us},
    Column{"in_flight_mean", &SweepRow::in_flight_mean, "/in_flight_mean"},
    Column{"little_ratio", &SweepRow::little_ratio, "/little_ratio"},
    Column{"rig", kWord<RigStatus, &SweepRow::rig>, "/rig/status"},
    Column{"rig_reasons", kCodes<&SweepRow::rig_reasons>},
    Column{"load", kWord<LoadStatus, &SweepRow::load>, "/load/status"},
    Column{"load_reasons", kCodes<&SweepRow::load_reasons>},
    Column{"bottleneck", &SweepRow::bottleneck, "/bottleneck/detail"},
    Column{"leader_changes", &SweepRow::leader_changes, "/cluster/leader_changes"},
    Column{"idle_p50_us", Micros{&SweepRow::idle_p50_ns}, "/cluster/idle_p50_ns"},
    Column{"fault", &SweepRow::fault},
    Column{"outage_s", &SweepRow::outage_s, "/window/outage/length_s"},
    Column{"missing", &SweepRow::missing, "/verification/missing"},
    Column{"placement", &SweepRow::placement},
    Column{"start_utc", &SweepRow::start_utc, "/window/start_utc"},
    Column{"measurement_version", &SweepRow::measurement_version},
    Column{"folder", &SweepRow::folder},
    Column{"safety", kWord<SafetyStatus, &SweepRow::safety>, "/safety/status"},
    Column{"safety_detail", &SweepRow::safety_detail, "/safety/detail"},
    Column{"bottleneck_code", &SweepRow::bottleneck_code, "/bottleneck/code"},
    Column{"auto_warmup", &SweepRow::auto_warmup, "/auto_warmup/status"},
    Column{"trial", &SweepRow::trial},
    Column{"read_misses", &SweepRow::read_misses},
    Column{"rtt_us", &SweepRow::rtt_us},
    Column{"faults_unconfirmed", &SweepRow::faults_unconfirmed},
    Column{"fault_outage_s", &SweepRow::fault_outage_s},
    Column{"recovery", &SweepRow::recovery},
    Column{"recovery_s", &SweepRow::recovery_s},
    Column{"elections", &SweepRow::elections},
    Column{"catch_up_s", &SweepRow::catch_up_s},
    Column{"leader_disk_bytes", &SweepRow::leader_disk_bytes},
    Column{"follower_disk_bytes", &SweepRow::follower_disk_bytes},
    Column{"leader_network_bytes", &SweepRow::leader_network_bytes},
    Column{"follower_network_bytes", &SweepRow::follower_network_bytes},
    Column{"leader_packets", &SweepRow::leader_packets},
    Column{"follower_packets", &SweepRow::follower_packets},
    Column{"leader_entries_per_sync", &SweepRow::leader_entries_per_sync},
    Column{"follower_entries_per_sync", &SweepRow::follower_entries_per_sync},
    Column{"leader_sync_us", &SweepRow::leader_sync_us},
    Column{"follower_sync_us", &SweepRow::follower_sync_us},
    Column{"leader_resident_bytes", &SweepRow::leader_resident_bytes},
    Column{"follower_resident_bytes", &SweepRow::follower_resident_bytes},
    Column{"resident_growth_bytes", &SweepRow::resident_growth_bytes},
    Column{"compactions", &SweepRow::compactions},
    Column{"defragmentations", &SweepRow::defragmentations},
    Column{"fastest_member_p99_us", Micros{&SweepRow::fastest_member_p99_ns}},
    Column{"slowest_member_p99_us", Micros{&SweepRow::slowest_member_p99_ns}},
    Column{"target_p95_us", Micros{&SweepRow::target_p95_ns}},
    Column{"target_p99_us", Micros{&SweepRow::target_p99_ns}},
    Column{"target_p99_9_us", Micros{&SweepRow::target_p99_9_ns}},
    Column{"target_p99_over_p50", &SweepRow::target_p99_over_p50},
    Column{"stall_period_s", &SweepRow::stall_period_s, "/stalls/period_s"},
    Column{"findings", kCodes<&SweepRow::findings>},
    Column{"failure", &SweepRow::failure},
    Column{"failure_log", &SweepRow::failure_log},
    Column{"interrupted", &SweepRow::interrupted},
    Column{"catch_up", &SweepRow::catch_up},
    Column{"outage_ended_by", &SweepRow::outage_ended_by},
    Column{"fault_outcome", &SweepRow::fault_outcome},
    Column{"snapshots", &SweepRow::snapshots},
    Column{"catch_up_p99_us", &SweepRow::catch_up_p99_us},
    Column{"tail_excess", &SweepRow::tail_excess},
    Column{"steal_percent", &SweepRow::steal_percent},
    Column{"protocol", &SweepRow::protocol, "/driver"},
    Column{"snapshot_entries", &SweepRow::snapshot_entries, "/cluster/snapshot_entries"},
    Column{"limitations", &SweepRow::limitations},
    Column{"trial_pass", &SweepRow::pass},
    Column{"trial_excess", &SweepRow::excess},
    Column{"slower_than", kByLatency<&SweepRow::slower_than>},
    Column{"p99_of", kByPart<&SweepRow::p99_of>},
    Column{"target_p99_of", kByPart<&SweepRow::target_p99_of>},
    Column{"watch_stalled", &SweepRow::watch_stalled},
    Column{"state_bytes", &SweepRow::state_bytes, "/workload/state_bytes"},
    Column{"kubernetes_nodes", &SweepRow::kubernetes_nodes, "/workload/kubernetes/nodes"},
    Column{"per_node_per_s", &SweepRow::per_node_per_s, "/workload/kubernetes/per_node_per_s"},
    Column{"assumptions", &SweepRow::assumptions, "/workload/kubernetes/assumptions"},
    Column{"stalled_share", &SweepRow::stalled_share, "/stalls/time_share"},
    Column{"member_cores", &SweepRow::member_cores},
    Column{"member_peak_bytes", &SweepRow::member_peak_bytes},
    Column{"member_disk_bytes_per_s", &SweepRow::member_disk_bytes_per_s},
    Column{"database_bytes", &SweepRow::database_bytes},
    Column{"quota_bytes", &SweepRow::quota_bytes},
    Column{"sync_p99_us", &SweepRow::sync_p99_us},
    Column{"commit_p99_us", &SweepRow::commit_p99_us},
    Column{"target_given", &SweepRow::target_given},
    Column{"paused_share", &SweepRow::paused_share},
    Column{"backlog", &SweepRow::backlog},
    Column{"backlog_s", &SweepRow::backlog_s},
    Column{"stall_cause", &SweepRow::stall_cause, "/stalls/causes/0/cause"},
    Column{"turns", &SweepRow::turns, "/window/turns"},
    Column{"baseline", &SweepRow::baseline},
    Column{"deciding_settings", &SweepRow::deciding_settings},
    Column{"follower_lag_us", &SweepRow::follower_lag_us},
    Column{"resting_cores", &SweepRow::resting_cores},
    Column{"runtime", &SweepRow::runtime},
    Column{"command", &SweepRow::command},
    Column{"disk_reaction", &SweepRow::disk_reaction},
    Column{"topology", &SweepRow::topology},
    Column{"node_machines", &SweepRow::node_machines},
    Column{"server_checksum", &SweepRow::server},
    Column{"description_checksum", &SweepRow::description},
    Column{"knobs", &SweepRow::knobs},
    Column{"drift_check", &SweepRow::drift_check},
    Column{"exposed_s", &SweepRow::exposed_s},
    Column{"not_checked", &SweepRow::not_checked, "/safety/not_checked"},
    Column{"read_mode", &SweepRow::read_mode, "/workload/read_mode"},
    Column{"groups", &SweepRow::groups, "/groups/count"},
    Column{"active_groups", &SweepRow::active_groups, "/groups/active"},
    Column{"groups_election_s", &SweepRow::groups_election_s, "/groups/election_s"},
    Column{"groups_room", &SweepRow::groups_room, "/groups/room"},
    Column{"groups_scarcest", &SweepRow::groups_scarcest, "/groups/scarcest"},
    Column{"groups_without_leader", &SweepRow::groups_without_leader, "/groups/without_leader"},
    Column{"node_memory_bytes", &SweepRow::node_memory_bytes, "/groups/memory_bytes"},
    Column{"node_cores", &SweepRow::node_cores, "/groups/cores"},
    Column{"node_threads", &SweepRow::node_threads, "/groups/threads"},
    Column{"node_descriptors", &SweepRow::node_descriptors, "/groups/descriptors"},
    Column{"node_packets_per_s", &SweepRow::node_packets_per_s, "/groups/packets_per_s"},
    Column{"node_entries_per_sync", &SweepRow::node_entries_per_sync, "/groups/entries_per_sync"},
    Column{"node_machine_busy_share", &SweepRow::node_machine_busy_share,
           "/groups/machine_busy_share"},
    Column{"failover_groups", &SweepRow::failover_groups},
    Column{"failover_kept_leader", &SweepRow::failover_kept_leader},
    Column{"failover_half_s", &SweepRow::failover_half_s},
    Column{"failover_p99_s", &SweepRow::failover_p99_s},
    Column{"failover_all_s", &SweepRow::failover_all_s},
    // New columns go here.
    Column{"busy_cores", &SweepRow::busy_cores},
    Column{"sliced_per_s", &SweepRow::sliced_per_s},
    Column{"sliced_busy_cores", &SweepRow::sliced_busy_cores},
};
/// Only stored tables of release 0.5 have values in the last three.
inline constexpr std::size_t kWritten = kColumns.size() - 3;

/// Recognises a violation in a row that predates the `safety` column.
void derive_safety(SweepRow& row);

}  // namespace raftperf::analysis::sweep_columns
