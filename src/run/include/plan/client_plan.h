// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <vector>

#include "cluster/cluster.h"
#include "distributed/clients.h"
#include "drivers/status_source.h"
#include "fault/fault_plan.h"
#include "kubernetes/plan/objects_plan.h"
#include "record/run_record.h"

namespace raftperf::run {

/// Unmeasured load at a run's own rate on a warm cluster: it fills connections and queues.
inline constexpr load::Duration kLeadIn = std::chrono::milliseconds{300};

/// `Knob::decides`, and `Knob::adds_at_most`.
struct DecidingSetting {
  std::string effect;
  std::optional<load::Duration> adds_at_most;

  [[nodiscard]] bool can_explain(load::Duration p50) const {
    return !adds_at_most || 2 * *adds_at_most >= p50;
  }
};

/// What the workload's payloads will take on each node, beside `RunPlan::state_bytes`.
struct NodeBytes {
  std::uint64_t state = 0;
  std::uint64_t log = 0;
};

/// The Raft groups of each node. `ClientPlan::status_protocol` has the number of active ones too.
struct GroupsPlan {
  std::uint32_t count = 1;
  std::uint32_t active = 1;
  load::Duration election_timeout = std::chrono::seconds{1};

  /// The least wait for a leader. The slowest of many groups needs several elections.
  [[nodiscard]] load::Duration election_limit() const { return 10 * election_timeout; }
  [[nodiscard]] load::Duration quiescence_limit() const { return 60 * election_timeout; }
};

/// Everything that the client of a measurement needs, with every option resolved. A fleet's client
/// receives all of it.
struct ClientPlan {
  // The workload, and the checks on it.
  RunPlan load;
  ObjectsPlan objects;
  std::string check_perf;  ///< The size of that workload; empty for any other.
  NodeBytes node_bytes{};
  GroupsPlan groups{};

  analysis::Target target;

  // Faults and links.
  fault::FaultPlan faults;

  // The system, and how it is reached.
  std::string system;                     ///< The system's name in the record.
  std::string protocol;                   ///< The protocol that the clients speak.
  cluster::StatusSource status_protocol;  ///< SystemDescriptor::status_protocol.
  int status_port_offset = 0;             ///< SystemDescriptor::status_port_offset.
  cluster::MetricsSource metrics;
  std::map<std::string, std::string> log_patterns;  ///< SystemDescriptor::log_patterns.
  std::map<std::string, std::string> components;    ///< SystemDescriptor::components.
  std::string profile;
  bool reads_may_be_stale = false;             ///< Follows from the profile's `consistency`.
  std::string durability;                      ///< As recorded.
  std::string snapshot_knob;                   ///< SystemDescriptor::Snapshots::interval.
  std::string snapshot_file;                   ///< SystemDescriptor::Snapshots::file.
  std::uint32_t connections_known_to_fit = 0;  ///< SystemDescriptor::in_flight_max.
  std::vector<std::string> limitations;        ///< SystemDescriptor::Limitation::text.
  /// The key is the setting at which the effect occurs: "idle=backoff".
  std::map<std::string, DecidingSetting> deciding_settings;
  std::string window_knob;  ///< The one with `Knob::is_window`; empty if there is none.
  std::filesystem::path plugin_dir;
  /// The stub that speaks this protocol, for the driver's floor; empty: not measured.
  std::filesystem::path stub_program;
  std::vector<std::string> stub_arguments;
  cluster::RunningNodes running;   ///< What is known of nodes that run already.
  std::string version;             ///< The version of the library under test; "" if unknown.
  std::uint64_t servers_here = 0;  ///< Nodes that share this machine with the client.
  std::optional<int> leader_wanted;
  /// The idle latency for consecutive runs on a cluster that runs already:
  /// `ClusterRecord::idle_p50_ns` of the first of them, or 0 if this is the first. None: the run
  /// begins at once.
  std::optional<load::Duration> idle_p50;
  std::optional<ClientHosts> client_hosts;  ///< None: this process is the only client.
  bool is_external = false;                 ///< raftperf did not start this cluster.
  bool can_move_leader = true;
  std::string key_root = "raftperf";  ///< REQUIRES: passes `check_key_root`.
  /// What would check every write, for a run that could not decide. Empty: there is no data.
  std::string way_to_check;
  bool verify = true;
  bool preflight = true;
  bool flamegraph = false;    ///< Only with `Plan::starts_here`.
  bool auto_warmup = false;   ///< Warm the cluster up to a steady state before the run.
  bool reuses_nodes = false;  ///< The started nodes serve several runs in turn.
  /// It is one of many runs, whose summary has no line for the safety of each.
  bool is_in_experiment = false;
  /// A node that has to be killed after SIGTERM is an event, `slow_stop`, instead of a failure.
  bool may_stop_slowly = false;
  bool has_served = false;  ///< The started nodes have been through an earlier run.
  std::optional<std::filesystem::path> out;
  std::optional<std::filesystem::path> hdr_out;
  std::vector<record::OptionRecord> options;
  /// The record's `environment.fleet`; null except on a fleet's client.
  record::Json fleet_facts;
};

}  // namespace raftperf::run
