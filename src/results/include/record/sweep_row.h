// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "findings/codes.h"
#include "record/conditions.h"
#include "record/part_latencies.h"
#include "record/run_record.h"
#include "record/slower_shares.h"

namespace raftperf::analysis {

/// One measured point: a run as a row of a table. What was not measured, or does not apply,
/// is absent (an empty text, an empty cell); it is never 0.
///
/// Latencies are in ns here and in us in a CSV; `p50_ns` and its like are of the response.
/// docs/RECORD_FORMAT.md, "Sweep tables", has every column.
struct SweepRow : Conditions {
  std::optional<double> offered_per_s;  ///< Open loop with a single rate only.
  std::optional<double> achieved_per_s;
  std::optional<std::int64_t> p50_ns;
  std::optional<std::int64_t> p99_ns;
  std::optional<std::uint64_t> dropped;  ///< Never put on the wire, for whatever reason.
  std::optional<double> measure_s;

  /// Of a load that changes: "1000..20000", "1000,2000", or "recorded"; empty for any other.
  std::string rates;
  std::string mode;                          ///< open or closed; empty is open.
  std::optional<std::uint64_t> outstanding;  ///< Closed loop only: chains.
  std::optional<std::uint64_t> repeat;       ///< From 1; set by a sweep.
  std::string direction;                     ///< up or down, where a sweep went that way.

  std::optional<std::uint64_t> max_inflight;  ///< In force, chosen or not.
  std::optional<std::uint64_t> request_bytes;
  std::optional<std::uint64_t> payload_bytes;  ///< Profile uniform only: the same for all systems.

  std::optional<std::uint64_t> scheduled;
  std::optional<std::uint64_t> ok;
  std::optional<std::uint64_t> rejected;
  std::optional<std::uint64_t> unknown;
  std::optional<std::uint64_t> dropped_inflight_cap;
  std::optional<std::uint64_t> dropped_rig_late;
  std::optional<std::uint64_t> dropped_no_leader;
  std::optional<std::uint64_t> dropped_not_accepted;

  std::optional<std::int64_t> p90_ns;
  std::optional<std::int64_t> p95_ns;
  std::optional<std::int64_t> p99_9_ns;
  std::optional<std::int64_t> p99_99_ns;
  std::optional<std::int64_t> max_ns;
  std::string thin;  ///< Percentiles with fewer than ten values beyond them: "p99_9 p99_99".
  std::optional<std::int64_t> service_p50_ns;
  std::optional<std::int64_t> service_p99_ns;
  std::optional<std::int64_t> lag_p50_ns;
  std::optional<std::int64_t> lag_p99_ns;
  std::optional<std::int64_t> lag_max_ns;
  std::optional<std::int64_t> read_delay_p50_ns;
  std::optional<std::int64_t> read_delay_p99_ns;
  std::optional<std::int64_t> floor_p50_ns;  ///< Of the driver, against a server that does nothing.
  /// Of the response of the same load, offered to that server.
  std::optional<std::int64_t> floor_p95_ns;
  std::optional<std::int64_t> floor_p99_ns;
  std::optional<std::int64_t> floor_p99_9_ns;
  // Of a load that reads as well: what all of the above has together.
  std::optional<std::uint64_t> reads_scheduled;
  std::optional<std::uint64_t> reads_ok;
  std::optional<std::int64_t> reads_p50_ns;
  std::optional<std::int64_t> reads_p99_ns;
  std::optional<std::uint64_t> writes_scheduled;
  std::optional<std::uint64_t> writes_ok;
  std::optional<std::int64_t> writes_p50_ns;
  std::optional<std::int64_t> writes_p99_ns;
  // CPU time for each operation that was answered ok.
  std::optional<double> leader_cpu_us;
  std::optional<double> follower_cpu_us;  ///< Mean of the followers.
  std::optional<double> client_cpu_us;    ///< None for a client that polls without a pause.
  std::optional<double> in_flight_mean;
  std::optional<double> little_ratio;

  RigStatus rig = RigStatus::kNone;
  conclude::Codes rig_reasons;
  LoadStatus load = LoadStatus::kNone;
  conclude::Codes load_reasons;
  std::string bottleneck;  ///< In words: what kept the cluster from doing more.
  std::optional<std::uint64_t> leader_changes;
  std::optional<std::int64_t> idle_p50_ns;  ///< As `record::ClusterRecord::idle_p50_ns`.
  std::string fault;                        ///< That was planned: "kill-leader@2s"; empty: none.
  std::optional<double> outage_s;        ///< The longest time without an ok answer; absent: none.
  std::optional<std::uint64_t> missing;  ///< Acknowledged and not applied.
  std::string start_utc;                 ///< Of the measured window.
  std::string folder;                    ///< Of the run's record; set by whoever knows it.

  SafetyStatus safety = SafetyStatus::kNone;
  std::string safety_detail;    ///< The reason for `safety`.
  std::string not_checked;      ///< What a verdict of `ok` does not cover.
  std::string bottleneck_code;  ///< As `load::Bottleneck::code`.
  std::string auto_warmup;      ///< settled or unsettled; empty with a fixed warm-up.
  std::string trial;            ///< The run's purpose in a capacity search; empty outside one.

  std::optional<std::uint64_t> read_misses;
  std::optional<double> rtt_us;  ///< The longest measured round trip of an emulated network.
  // Over all injections and healings: the longest time, or the total count.
  std::optional<std::uint64_t> faults_unconfirmed;
  std::optional<double> fault_outage_s;
  std::string recovery;  ///< State at the end: recovered, degraded or unavailable.
  std::optional<double> recovery_s;
  std::optional<std::uint64_t> elections;
  std::optional<double> catch_up_s;

  // As `record::NodeCostRecord`; a follower's figure is the mean of the followers.
  std::optional<double> leader_disk_bytes;
  std::optional<double> follower_disk_bytes;
  std::optional<double> leader_network_bytes;
  std::optional<double> follower_network_bytes;
  std::optional<double> leader_packets;
  std::optional<double> follower_packets;
  std::optional<double> leader_entries_per_sync;
  std::optional<double> follower_entries_per_sync;
  std::optional<double> leader_sync_us;
  std::optional<double> follower_sync_us;
  std::optional<std::uint64_t> leader_resident_bytes;
  std::optional<std::uint64_t> follower_resident_bytes;
  std::optional<double> resident_growth_bytes;  ///< Of the node that grew most; 0 if all shrank.
  std::optional<std::uint64_t> compactions;     ///< Of all nodes together.
  std::optional<std::uint64_t> defragmentations;
  std::optional<std::int64_t> fastest_member_p99_ns;  ///< With `--send-to all`.
  std::optional<std::int64_t> slowest_member_p99_ns;

  // The latency target. Of older runs, only the trials of a capacity search have one.
  std::optional<std::int64_t> target_p95_ns;
  std::optional<std::int64_t> target_p99_ns;
  std::optional<std::int64_t> target_p99_9_ns;
  std::optional<double> target_p99_over_p50;
  std::optional<double> stall_period_s;

  conclude::Codes findings;  ///< `record::RunRecord::findings`.
  std::string failure;       ///< How the system failed; empty if it did not.
  std::string failure_log;   ///< The log lines that explain it, `kLogSeparator` between them.
  std::string interrupted;   ///< "after 1.4 of 20 s"; empty for a whole run.

  std::string catch_up;         ///< reached, not_reached or unknown; empty without a healing.
  std::string outage_ended_by;  ///< "timeout" if the longest outage is only an upper bound.

  std::string fault_outcome;               ///< The worst `record::FaultRecord::outcome`.
  std::optional<std::uint64_t> snapshots;  ///< Installed by returning nodes; absent: unknown.
  std::optional<double> catch_up_p99_us;   ///< The highest `record::ReturnRecord::p99_us`.

  /// Of a trial: the operations slower than its target's limit, as a multiple of those allowed.
  std::optional<double> tail_excess;
  std::optional<double> steal_percent;  ///< Absent where it is too small for a finding.

  std::string protocol;                           ///< Of the clients.
  std::optional<std::uint64_t> snapshot_entries;  ///< As `record::ClusterRecord::snapshot_entries`.
  std::string limitations;                        ///< `kLogSeparator` between them.

  // Of a trial.
  std::optional<std::uint64_t> pass;  ///< From 1; 0 before and after the passes.
  std::optional<double> excess;       ///< `Trial::excess` for the target of its search.
  record::SlowerShares slower_than;

  record::PartLatencies p99_of{};
  record::PartLatencies target_p99_of{};
  std::string watch_stalled;  ///< `record::WatchStallRecord::during` of the longest stall.
  std::optional<std::uint64_t> state_bytes;
  std::string read_mode;
  // As `record::KubernetesRecord`.
  std::optional<std::uint64_t> kubernetes_nodes;
  std::optional<double> per_node_per_s;
  std::string assumptions;

  /// Of the window, on the machine that was paused for longest. Absent where none was watched.
  std::optional<double> paused_share;
  std::optional<double> stalled_share;  ///< `record::StallsRecord::time_share`.
  // Only release 0.5 measured these three. They are kept, and no figure depends on them.
  std::optional<double> busy_cores;
  std::optional<double> sliced_per_s;
  std::optional<double> sliced_busy_cores;

  // What one orders a machine by: of each figure, that of the worst member.
  std::optional<double> member_cores;
  std::optional<double> member_peak_bytes;
  std::optional<double> member_disk_bytes_per_s;
  std::optional<double> database_bytes;
  std::optional<double> quota_bytes;
  std::optional<double> sync_p99_us;
  std::optional<double> commit_p99_us;

  std::string target_given;  ///< `Target::given_names`.

  std::string backlog;  ///< After the last fault: cleared or remains; empty if it was not recorded.
  std::optional<double> backlog_s;

  std::string stall_cause;  ///< The main `record::cause` of the run's stalls; empty without any.

  std::optional<std::uint64_t> turns;  ///< As `record::WindowRecord::turns`.
  std::string baseline;  ///< In the rows of `ab`: the executable that the other is compared with.

  std::string deciding_settings;          ///< `kLogSeparator` between them.
  std::optional<double> follower_lag_us;  ///< The mean of the slowest follower.

  std::string disk_reaction;        ///< The last `record::FaultRecord::reaction`.
  std::optional<double> exposed_s;  ///< The total of `record::JoinRecord::exposed_s`.

  // As `record::GroupsRecord`; absent with one group.
  std::optional<std::uint64_t> groups;
  std::optional<std::uint64_t> active_groups;
  std::optional<double> groups_election_s;
  std::optional<std::uint64_t> groups_room;
  std::string groups_scarcest;
  std::optional<std::uint64_t> groups_without_leader;
  std::optional<double> node_memory_bytes;
  std::optional<double> node_cores;
  std::optional<double> node_threads;
  std::optional<double> node_descriptors;
  std::optional<double> node_packets_per_s;
  std::optional<double> node_entries_per_sync;
  std::optional<double> node_machine_busy_share;
  // As the `record::GroupFailoverRecord` that took longest.
  std::optional<std::uint64_t> failover_groups;
  std::optional<std::uint64_t> failover_kept_leader;
  std::optional<double> failover_half_s;
  std::optional<double> failover_p99_s;
  std::optional<double> failover_all_s;

  // Only a series knows these, so they are in no record.
  /// The CPU time that the nodes used while they had no load, between the run's turns or since
  /// their previous run, divided by that time.
  std::optional<double> resting_cores;
  std::string runtime;  ///< Of a trial: `kJvmRuntime`, or empty.
  std::string command;  ///< The `run` that checks a rate; that of a `steady` row lacks `--rate`.
  std::optional<std::uint64_t> drift_check;  ///< 1 for the run that repeats a sweep's first point.

  /// Makes the fault part of `variant`, so that the run joins only runs with the same fault.
  void make_fault_a_condition();
  /// Whether it has a fault that is an event in the run, rather than one of its conditions.
  [[nodiscard]] bool has_fault_event() const;
  [[nodiscard]] const Conditions& conditions() const noexcept { return *this; }
  [[nodiscard]] bool is_violation() const noexcept { return safety == SafetyStatus::kViolated; }
  /// Whether the system failed or violated safety. Such a row is never replaced or left out.
  [[nodiscard]] bool is_alarming() const { return !failure_code().empty(); }
  /// Whether it serves only the estimate of the machine's drift, and no figure of its point.
  [[nodiscard]] bool is_only_for_drift() const { return drift_check == 1U && !is_alarming(); }
  /// The finding that makes it so, a violation before any other; empty if there is none.
  [[nodiscard]] std::string failure_code() const;

  friend bool operator==(const SweepRow&, const SweepRow&) = default;
};

/// Puts the version after the system's name in `label`: "libraft 0.15.0, fsync". A label that has
/// the version already stays as it is.
std::string with_version(const std::string& label, const Conditions& conditions);

inline constexpr std::string_view kLogSeparator = " | ";
inline constexpr const char* kInvalidRig = "measurement INVALID";
/// The `trial` of a run of release 0.5 that was frozen under load, and in which the system failed.
inline constexpr const char* kSlicesTrial = "slices";
/// The `trial` of the run that records the exit of a node after its cluster's last load.
inline constexpr const char* kInspectionTrial = "inspection";
inline constexpr const char* kJvmRuntime = "jvm";

/// Why a run says nothing about its cluster: `kInvalidRig`, "a safety violation", "frozen in
/// slices" or "a planned fault"; empty: it does.
std::string disturbance(const SweepRow& row);

/// What speaks against the measurement of a run, in words: "p50 changed during the run".
std::set<std::string> reasons_of(const SweepRow& row);

/// A record as a row; `repeat`, `direction` and `folder` are left to the caller.
SweepRow sweep_row(const record::RunRecord& record);

void store_target(const Target& target, SweepRow& row);

// Rows as CSV (RFC 4180): the eight columns of the published sweep first, in their order,
// then ours. Columns are found by name, so files may be edited, joined and reordered.

/// The header line, with its newline.
std::string sweep_csv_header();

/// One row as a line, with its newline: append it whole and flush it.
std::string sweep_csv_line(const SweepRow& row);

/// A header and all rows. Columns that runs no longer fill are included if a stored row has them.
std::string sweep_csv(const std::vector<SweepRow>& rows);

struct SweepTable {
  std::vector<SweepRow> rows;
  /// The last line had no newline and too few cells, and was skipped.
  bool torn = false;
  std::vector<std::string> skipped;  ///< Other lines that are not runs, one message each.
  /// Columns that the user added, as CSV with a comma before each field.
  std::string extra_header;
  std::vector<std::string> extra_cells;  ///< Likewise, one per row.
};

/// Reads a whole file in any of the forms in docs/RECORD_FORMAT.md. An error names the line and the
/// problem, or the kind of file if it is not a table.
Result<SweepTable> read_sweep_csv(std::string_view text);

}  // namespace raftperf::analysis
