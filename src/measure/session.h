// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "cluster/cluster.h"
#include "config/system_descriptor.h"
#include "engine/distributed/clients.h"
#include "engine/run.h"
#include "measure/measured_cluster.h"
#include "measure/surroundings.h"
#include "measure/warm_up.h"
#include "record/run_record.h"

namespace raftperf::run {

/// A run with everything around it: a cluster, a record, a verdict.
struct SessionOptions {
  RunPlan plan;
  std::string system;           ///< Its name in the record.
  std::string protocol;         ///< Of the clients.
  std::string status_protocol;  ///< SystemDescriptor::status_protocol.
  int status_port_offset = 0;   ///< SystemDescriptor::status_port_offset.
  std::string profile;
  std::string durability;
  std::filesystem::path plugin_dir;
  /// The stub that speaks this protocol, for the driver's floor; empty: not measured.
  std::filesystem::path stub_program;
  std::vector<std::string> stub_arguments;
  /// Starts the nodes for this run, and notes in the log what a record should know of that. None:
  /// those of `plan.driver.nodes` run already, or the driver needs no cluster.
  std::function<Result<cluster::RunningNodes>(cluster::EventLog&)> start_nodes;
  cluster::RunningNodes running;   ///< What is known of nodes that run already.
  std::string version;             ///< Of the library under test; "" if it is not known.
  std::uint64_t servers_here = 0;  ///< Nodes that share this machine with the client.
  std::optional<int> leader_wanted;
  /// For runs one after the other on a cluster that runs already: `ClusterRecord::idle_p50_ns` of
  /// the first of them, or 0 for this one. None: the run begins at once.
  std::optional<load::Duration> idle_p50;
  std::optional<ClientHosts> client_hosts;  ///< None: this process is the only client.
  std::optional<Fault> fault;               ///< REQUIRES: keepers of the nodes.
  bool is_external = false;                 ///< raftperf did not start this cluster.
  std::string key_root = "raftperf";        ///< REQUIRES: passes `check_key_root`.
  bool verify = true;
  bool auto_warmup = false;   ///< Warm the cluster up to a steady state before the run.
  bool reuses_nodes = false;  ///< `start_nodes` returns nodes that serve several runs in turn.
  std::optional<std::filesystem::path> out;
  std::optional<std::filesystem::path> hdr_out;
  std::vector<record::OptionRecord> options;
};

/// What a session tells while it runs. The first two come from another thread.
struct SessionCallbacks {
  std::function<void(const SecondReport&)> second = [](const auto&) {};
  std::function<void(const Progress&)> progress = [](const auto&) {};
  cluster::Notice notice = cluster::kNobody;  ///< Something is not as it should be.
  cluster::Notice step = cluster::kNobody;    ///< What is being done.
};

enum class SessionFailure { kUsage, kCluster };

struct SessionError {
  SessionFailure kind;
  std::string message;
};

struct SessionResult {
  std::optional<SessionError> error;  ///< Then nothing was measured.
  record::RunRecord record;
  std::filesystem::path folder;
  std::string trouble;  ///< Why a file in `folder` is missing or cut short; empty: all are whole.
};

/// Checks the place for the results, brings the cluster up, runs, verifies, judges and writes the
/// record, in this order. Who starts nodes stops them afterwards. Blocks; `signals`
/// shortens it at every stage, and what was measured until then is recorded.
SessionResult run_session(const SessionOptions& options, Signals& signals,
                          const SessionCallbacks& callbacks);

}  // namespace raftperf::run
