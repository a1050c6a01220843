// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "kubernetes/record/records.h"
#include "metrics/counters.h"
#include "metrics/judgement.h"
#include "metrics/summary.h"
#include "record/cost_record.h"
#include "record/evidence_record.h"
#include "record/fault_record.h"
#include "record/flamegraph_record.h"
#include "record/groups_record.h"
#include "record/stall_record.h"
#include "record/target.h"

namespace raftperf::record {

using Json = nlohmann::ordered_json;  // Who does more than pass it on includes its header.

/// Raised when a field changes its name, place or meaning.
inline constexpr int kRecordVersion = 3;
/// Raised by any change of the program that can move a number.
inline constexpr int kMeasurementVersion = 14;

/// The `placement` of a cluster whose nodes all run on the client's machine.
inline constexpr std::string_view kAllBesideClient = "sharing this machine with the client";

/// The durability class of a server that writes no log.
inline constexpr const char* kNoLog = "no-log";

/// The knob that limits the unanswered requests at a leader (systems/README.md).
inline constexpr const char* kAdmissionKnob = "pending_max";

/// The knob that says how reads are served: "log", "read-index" or "lease".
inline constexpr const char* kReadModeKnob = "read_mode";

/// A resolved option and where its value came from.
struct OptionRecord {
  std::string name;
  std::string value;
  std::string source;  ///< flag, environment, file, system or default.
};

/// A histogram as numbers, in ns. Absent values were not measured.
struct LatencyRecord {
  std::array<std::optional<std::int64_t>, load::kQuantiles.size()> quantiles{};
  std::optional<std::int64_t> max;
  std::optional<double> mean;
  std::uint64_t count = 0;
  std::vector<std::string> thin;  ///< Percentiles with fewer than ten samples beyond them.

  /// REQUIRES: one of load::kQuantiles.
  [[nodiscard]] std::optional<std::int64_t> at(const load::Quantile& quantile) const noexcept {
    return quantiles.at(static_cast<std::size_t>(&quantile - load::kQuantiles.data()));
  }
};

/// The percentiles of a histogram; absent for one that does not apply.
LatencyRecord summarize(const load::Histogram& histogram);

/// The reads or the writes of a run that has both.
struct PartRecord {
  load::Books books;
  LatencyRecord response;
  LatencyRecord service;
};

/// One kind of operation of a mix.
struct VerbRecord {
  std::string verb;
  PartRecord part;
};

struct FindingRecord {
  std::string code;
  double measured = 0;
  double limit = 0;
  std::string unit;
  std::string remedy;
  std::string effect{};  ///< A conclude::Effect; empty for a note, and in older records.
};

template <typename Status>
struct JudgementRecord {
  Status status = Status::kNone;
  std::vector<FindingRecord> reasons;
  std::vector<FindingRecord> notes{};  ///< Findings too small to change the status.
};

/// The longest time of the window in which operations were due and none succeeded, from 100 ms on.
struct OutageRecord {
  double at_s = 0;  ///< Since the start of the window.
  double length_s = 0;
  bool ended_by_timeout = false;  ///< The client's own, so `length_s` is only an upper bound.
};

/// Whether a cluster has got over the load of earlier runs, by the median latencies of a client
/// that was alone: before this run, and before the first.
constexpr bool is_idle(std::int64_t p50_ns, std::int64_t first_p50_ns) {
  constexpr std::int64_t kScatterNs = 500'000;
  return p50_ns <= 2 * first_p50_ns + kScatterNs;
}

struct WindowRecord {
  std::string start_utc;
  double warmup_s = 0;
  double measure_s = 0;
  double drain_s = 0;
  std::optional<double> offered_per_s;  ///< Open loop with a single rate only.
  double achieved_per_s = 0;
  bool interrupted = false;
  std::optional<OutageRecord> outage;
  std::optional<double> busiest_per_s{};  ///< Of recorded arrivals: those of their busiest second.
  std::optional<std::uint64_t> turns{};   ///< Of a run in turns, whose times are all loaded time.
};

/// One of several clients that offered the load together.
struct ClientMachineRecord {
  std::string name;
  double start_error_us = 0;         ///< It began no further from the common start than this.
  RigStatus rig = RigStatus::kNone;  ///< Its own judgement, as `RunRecord::rig`.
  std::vector<std::string> reasons;
};

struct ClientRecord {
  std::uint32_t workers = 0;
  std::string pace;
  double busy_share = 0;
  std::optional<double> cpu_wait_share{};  ///< Older records count these two as busy.
  std::optional<double> overslept_share{};
  double cpu_us_per_operation = 0;
  std::uint32_t connections_asked = 0;
  std::uint32_t connections_at_start = 0;
  std::uint32_t connections_at_end = 0;
  std::optional<double> frames_per_send;
  std::optional<double> frames_per_receive;
  std::uint64_t protocol_errors = 0;
  std::string answers_dated_by;               ///< Empty in records that do not say.
  std::vector<ClientMachineRecord> machines;  ///< Empty where one process was the client.
};

/// This driver against a server that does nothing, just before the run: what no system
/// could be seen to do better than.
struct FloorRecord {
  std::optional<std::int64_t> service_p50_ns;  ///< One outstanding.
  std::optional<double> rate_max_per_s;        ///< As many outstanding as the run allows.
  /// Response of the run's own load, offered to that server for a few seconds. Open loop only.
  std::optional<LatencyRecord> response;
};

struct EventRecord {
  double at_s = 0;  ///< Since the start of the window; negative before.
  std::optional<int> node;
  std::string code;
  std::string detail;
  bool planned = false;
  std::optional<double> length_s{};       ///< None for an instant.
  std::optional<double> uncertainty_s{};  ///< `at_s` may be wrong by this much, either way.
  int fault_id = 0;                       ///< `FaultRecord::id`; 0: the event is not a fault's.
  std::string fault_nature{};
  std::optional<int> exit_status{};
  std::optional<int> signal{};
};

/// How much later than the leader a follower applied the writes of the window.
struct FollowerLagRecord {
  int node = 0;
  double mean_us = 0;
  double resolution_us = 0;  ///< A smaller mean cannot be told from 0.
  double longest_us = 0;     ///< A lower bound, since the nodes are only sampled.
};

struct ClusterRecord {
  std::vector<std::string> nodes;
  std::string version;  ///< Of the library under test; empty for a cluster that was running.
  /// Median latency of a client that was alone, just before the run: measured in a sweep on a
  /// running cluster, which may still be busy with the load of the run before.
  std::optional<std::int64_t> idle_p50_ns;
  std::optional<int> leader_at_start;
  std::optional<int> leader_at_end;
  std::optional<std::uint64_t> term_at_start;
  std::optional<std::uint64_t> term_at_end;
  std::uint64_t leader_changes = 0;
  std::string placement;
  std::vector<std::optional<double>> server_cpu_share;  ///< Of one core, in the window, per node.
  std::vector<EventRecord> events;
  // Known only of nodes that raftperf started.
  std::optional<std::uint64_t> snapshot_entries{};  ///< Between two snapshots, as they were told.
  std::vector<std::string> limitations{};           ///< Those that the description declares.
  std::vector<std::string> joined{};  ///< During the run; their indices follow those of `nodes`.
  /// Those of raftperf's choices for the servers that decide a figure: "idle=backoff: ...".
  std::vector<std::string> deciding_settings{};
  std::vector<FollowerLagRecord> follower_lag{};  ///< Of the followers for which it is known.
  std::string server_checksum{};       ///< Of the files that the nodes run; empty if unknown.
  std::string description_checksum{};  ///< Of all its keys, including the inherited ones.
};

/// What kept the cluster from doing more, or more quickly: load::Bottleneck.
struct BottleneckRecord {
  std::string code;
  std::string detail;
};

/// After the run: does the cluster hold what it acknowledged?
/// Writes that some nodes did not apply as their replies promised.
struct WriteViolationRecord {
  std::string kind;  ///< lost, duplicated, refused, unsent, diverged, reordered or corrupted.
  std::vector<int> nodes{};
  std::uint64_t count = 0;  ///< 0 for the last two, since a hash cannot name the writes.
  std::string numbers{};    ///< The first runs of them: "7, 12 to 15".
  /// Of the first write, since the start of the window. None if the load of the run did not send
  /// it.
  std::optional<double> sent_at_s{};
  std::string nearest_fault{};  ///< "0.05 s before stop-leader (node1)"; empty if there is none.
  std::vector<OperationSpan> spans{};  ///< When the first runs of the writes were sent.
};

struct VerificationRecord {
  VerificationStatus status = VerificationStatus::kNone;
  std::string detail;
  std::optional<std::uint64_t> applied;  ///< Operations the leader applied during the run.
  std::uint64_t acknowledged = 0;        ///< Writes of the whole run, warm-up included.
  std::uint64_t unknown = 0;
  std::optional<std::uint64_t> missing;  ///< Acknowledged and not applied.
  std::uint64_t equal_checksums = 0;     ///< Nodes with the leader's count and checksum.
  bool replicas_differ = false;          ///< Equal write counts with different checksums.
  std::vector<int> differing_nodes{};    ///< Those whose checksum is not that of the majority.
  /// Acknowledged writes that were checked individually, including those of an automatic warm-up.
  /// None if only totals were compared.
  std::optional<std::uint64_t> checked_writes{};
  std::vector<WriteViolationRecord> violations{};
  std::vector<int> lagging_nodes{};  ///< Running, but behind when the wait for them ended.
};

/// What one check of the data compared, and what it found.
struct CheckRecord {
  std::string name;  ///< One of `kCheckNames`.
  /// kNone: the check found no violation, but could not have ruled one out. Another check may.
  SafetyStatus status = SafetyStatus::kNone;
  std::string detail{};
  std::uint64_t writes = 0;  ///< Acknowledged writes whose loss it rules out.
  std::uint64_t values = 0;  ///< Writes whose contents it compared with what was sent.
  std::vector<int> nodes{};  ///< The replicas whose own copy it compared.
  bool is_sample = false;    ///< Its writes were made after the measured load.
  bool has_failed = false;   ///< It should have been able to decide, and was not.
};

/// Whether the cluster kept its acknowledged writes, independent of the measurement's validity.
struct SafetyRecord {
  SafetyStatus status = SafetyStatus::kUndecided;
  std::string detail;
  std::vector<CheckRecord> checks{};
  std::string not_checked{};  ///< What an `ok` does not cover; empty if it covers everything.
};

/// The verdict of `--workload check-perf`.
struct CheckPerfRecord {
  std::string size;
  bool passed = false;
  std::string detail;  ///< The figures that fail, or else all.
};

/// The operations and keys in effect, whether chosen or implied.
struct WorkloadRecord {
  std::string operation;
  std::uint32_t read_percent = 0;
  std::optional<std::uint64_t> keys;  ///< None for operations without keys.
  /// uniform, zipfian, sequential, per-client, per-write, history, or empty.
  std::string key_distribution;
  std::optional<std::uint32_t> key_size;
  std::uint32_t value_size = 0;
  std::uint64_t preloaded = 0;
  std::string send_to;
  std::uint64_t state_bytes = 0;
  std::optional<KubernetesRecord> kubernetes{};
  /// The nodes' `kReadModeKnob`; empty if the load has no reads, or the mode is not known.
  std::string read_mode{};
};

/// The result of `--check linearizable`.
struct LinearizabilityRecord {
  SafetyStatus status = SafetyStatus::kUndecided;
  std::uint64_t operations = 0;
  std::uint64_t keys = 0;
  double check_s = 0;
  std::vector<std::string> witness;  ///< The operations that prove a violation, one per line.
  std::string visualization;         ///< A file in the run's directory; empty if there is none.
  std::string stale_read{};          ///< The violation in words, if it is one of a read alone.
  double stale_read_at_s = 0;
  std::vector<OperationSpan> spans{};  ///< The operations of `witness`.
};

/// The closed-loop phase of `--warmup auto`.
struct AutoWarmupRecord {
  std::string status;  ///< settled, or unsettled if the time limit ended it.
  double length_s = 0;
  std::uint64_t operations = 0;
  std::vector<double> achieved_per_s;                       ///< One value per interval.
  std::vector<std::optional<double>> cpu_us_per_operation;  ///< Of all nodes, per interval.
  std::vector<double> compiler_share{};                     ///< Of that CPU time.
  std::vector<std::string> unmet{};  ///< `load::unmet_conditions` at its end.
};

/// One part of a load that changes.
struct StepRecord {
  double at_s = 0;  ///< Since the start of the window.
  double length_s = 0;
  double from_per_s = 0;  ///< The rate at its start, and at its end: a ramp's differ.
  double to_per_s = 0;
  double achieved_per_s = 0;
  load::Books books;
  LatencyRecord response;
  JudgementRecord<LoadStatus> load;
  std::optional<JudgementRecord<RigStatus>>
      rig{};  ///< None in records that did not judge each step.

  [[nodiscard]] double highest_per_s() const noexcept { return std::max(from_per_s, to_per_s); }
};

/// One run: the only artefact that analysis and report read. docs/RECORD_FORMAT.md.
struct RunRecord {
  int measurement_version = kMeasurementVersion;
  std::string raftperf_version;
  std::string system;
  std::string driver;
  std::string mode;
  std::string profile;
  std::string durability;
  std::optional<std::uint32_t> request_bytes;
  std::vector<OptionRecord> options;
  std::optional<analysis::Target> target;  ///< None in older records.
  WindowRecord window;
  load::Books books;
  load::Books warmup_books;
  load::Counts counts;
  std::uint64_t late_replies = 0;
  LatencyRecord response;  ///< What the run is judged and compared by.
  LatencyRecord service;
  LatencyRecord lag;
  LatencyRecord burst_lag;
  LatencyRecord held;
  LatencyRecord read_delay;
  LatencyRecord turn_gap;
  /// Every operation that was not ok counted as infinitely slow; absent is infinite.
  std::array<std::optional<std::int64_t>, load::kQuantiles.size()> if_lost_were_infinite{};
  std::optional<PartRecord> reads;   ///< None in a run without reads.
  std::optional<PartRecord> writes;  ///< Likewise: then all operations are writes.
  std::vector<VerbRecord> verbs;     ///< Only of a mix, which has neither of the two above.
  std::optional<WatchRecord> watch;
  LatencyRecord watch_lag;
  std::optional<LeaseRecord> leases;
  std::optional<CheckPerfRecord> check_perf;
  std::vector<StepRecord> steps;  ///< None where the load stays the same.
  std::optional<double> little_ratio;
  std::optional<double> in_flight_mean;
  FloorRecord floor;
  ClientRecord client;
  JudgementRecord<RigStatus> rig;
  JudgementRecord<LoadStatus> load;
  std::vector<FindingRecord> findings;  ///< Those that decide neither of the two verdicts.
  std::optional<load::Change> change;
  std::optional<BottleneckRecord> bottleneck;  ///< None where it is not known.
  std::optional<StallsRecord> stalls;          ///< None in older records.
  std::vector<PausesRecord> pauses;            ///< Of each machine that was watched.
  ClusterRecord cluster;
  VerificationRecord verification;
  SafetyRecord safety;
  std::optional<AutoWarmupRecord> auto_warmup;  ///< None with a fixed warm-up.
  std::optional<WorkloadRecord> workload;       ///< None in older records.
  std::optional<LinearizabilityRecord> linearizability;
  std::vector<FaultRecord> faults;           ///< In time order.
  std::vector<FailureRecord> failures;       ///< In time order.
  std::vector<EvidenceRecord> evidence{};    ///< Empty unless the run failed.
  std::optional<LatencyRecord> undisturbed;  ///< With faults: the response apart from them.
  /// All faults were planned for the whole window, so its latency compares with that of its like.
  bool fault_is_condition = false;
  std::vector<FlamegraphRecord> flamegraphs;
  std::optional<NetworkRecord> network;
  std::optional<SyncTimeRecord> sync_time{};
  std::optional<GroupsRecord> groups{};     ///< None with one group.
  std::vector<NodeCostRecord> cost;         ///< By node.
  std::shared_ptr<const Json> environment;  ///< An object, for people; null: not captured.

  /// The value of an option, by its key; empty if the record has none.
  [[nodiscard]] std::string option(std::string_view name) const;

  /// Fills everything that the load generator itself knows.
  void take(const load::Summary& summary, const load::RigJudgement& rig_judgement,
            const load::LoadJudgement& load_judgement);
};

Json to_json(const RunRecord& record);

/// Reads what `to_json` wrote. A missing or mistyped field is an error that names it; a
/// newer record_version is refused.
Result<RunRecord> from_json(const Json& json);

}  // namespace raftperf::record
