// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <filesystem>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/result.h"
#include "cluster/failed_start.h"
#include "cluster/monitor.h"
#include "cluster/node_control.h"
#include "config/system_descriptor.h"
#include "host/fleet.h"
#include "host/host.h"
#include "host/port_reservation.h"

namespace raftperf::cluster {

/// Where nodes run, and where this machine has what they need.
struct ClusterPlace {
  std::filesystem::path program;   ///< raftperf itself: it keeps the nodes.
  std::filesystem::path build;     ///< Where the tool and its servers are built.
  std::optional<Inventory> fleet;  ///< One machine for each node, and the client's. None: this one.
};

/// How the nodes are to be started.
struct StartOptions {
  int nodes = 3;  ///< On this machine; a fleet has its own number.
  /// On this machine: where the lowest base port goes. None: the system's own, or the next hundred
  /// where one of the ports is taken or reserved.
  std::optional<std::uint16_t> port_base;
  std::string durability;                    ///< A class; "": the system's default.
  std::map<std::string, std::string> knobs;  ///< Values that differ from the default.
  std::chrono::seconds limit{0};             ///< The nodes stop by themselves after that; 0: never.
  /// The nodes end with this process; else they stay until `stop`. To a fleet, programs that are
  /// missing or outdated are pushed, and whoever comes after us stops the nodes if we are killed.
  bool is_for_one_run = false;
  std::chrono::milliseconds ready_timeout{60'000};
  std::chrono::milliseconds stop_grace{5'000};  ///< From SIGTERM to SIGKILL.
  Notice notice = kNobody;
  Notice step = kNobody;       ///< Gets where each node is.
  EventLog* events = nullptr;  ///< Gets what a record should know of the start.
  FaultSupport faults{};
  /// On this machine, for each node: its network namespace and its address there. Empty: loopback.
  std::vector<std::string> namespaces{};
  std::vector<std::string> addresses{};
  /// Further nodes that wait until they are told to join. They share the last node's machine.
  int spares = 0;
  /// The search for free ports begins at `port_base`, which is otherwise binding.
  bool may_move_ports = false;
};

/// The nodes of a cluster that has a majority.
struct RunningNodes {
  std::vector<net::Endpoint> clients;  ///< Where clients connect.
  Json started;                        ///< How the nodes were: durability, knobs, time.
  std::vector<std::string> missing;    ///< One line for each node that does not run.
  Keepers keepers;  ///< Those of the spare nodes follow the others, as in the next.
  std::vector<std::string> peers{};     ///< For `SystemDescriptor::Join::port`; may be empty.
  std::vector<net::Endpoint> spares{};  ///< Where clients will connect.
};

/// What a cluster's nodes tell, and what their machines know of them.
struct ClusterStatus {
  bool in_service = false;  ///< Clients can be served: one node leads, as far as nodes tell.
  /// A list of {node, process, pid, client, answers}, and with the last one true {state, role,
  /// term, applied_index, ...}, else {problem}.
  Json nodes;
  std::vector<std::string> problems{};  ///< One line for each machine out of reach.
};

/// Where the nodes of a system listen on the machines of a fleet.
ClusterLayout layout_of(const Inventory& fleet, const SystemDescriptor& system);

/// One system's cluster, on this machine or on those of a fleet. What runs is known to the machines
/// alone (job.h), so any call finds what an earlier one, or another process, has started. Every
/// call blocks until it is done. One thread.
class Cluster {
 public:
  enum class Purpose : std::uint8_t {
    kStart,  ///< Of all nodes: every machine is needed.
    kUse,    ///< Here an Error if no cluster that stays is up. Machines out of reach are left out.
  };
  static Result<Cluster> open(const SystemDescriptor& system, const ClusterPlace& place,
                              Purpose purpose, Interrupted interrupted);

  /// Starts every node and returns once all answer and a write was committed, seen from the
  /// client's machine. On an error, or interrupted, none of them runs. The first line of the error
  /// is the reason; lines of a node's log may follow.
  Result<RunningNodes> start(const StartOptions& options);

  /// Once after `start` has failed: what the nodes did, if the cause may be theirs.
  std::optional<FailedStart> take_failed_start() {
    return std::exchange(failed_start_, std::nullopt);
  }

  /// Stops every node and removes its data. For each a line, or why it may still run. After
  /// `start`, even a failed one, it stops only the nodes that this object launched.
  std::vector<Result<std::string>> stop();
  [[nodiscard]] const FailedStop& last_stop() const noexcept { return last_stop_; }

  /// Starts one node again on the data that `stop_node`, or its own end, has left.
  Result<void> start_node(int node);
  Result<std::string> stop_node(int node);

  /// `process` of a node is "running", "ended", "gone", "not ours", "never started" or "unknown".
  Result<ClusterStatus> status();

  /// The last lines of each node's log, below its name.
  std::vector<Result<std::string>> logs(int lines);

  /// Moves the leader and returns once it leads there.
  Result<void> transfer_leader(int node);

  /// An Error where fewer than a majority of the nodes run.
  Result<RunningNodes> running();

  /// What the machines of a fleet say of themselves, the client's last. Asked once.
  Result<std::vector<Facts>> facts();

  [[nodiscard]] int nodes() const noexcept { return layout_ ? layout_->nodes() : 0; }
  [[nodiscard]] const Hosts& hosts() const noexcept { return hosts_; }
  [[nodiscard]] Host& client() const noexcept { return *hosts_.back(); }
  [[nodiscard]] const SystemDescriptor& system() const noexcept { return system_; }

 private:
  Cluster(const SystemDescriptor& system, const ClusterPlace& place, Interrupted interrupted,
          Hosts hosts)
      : system_(system),
        place_(place),
        interrupted_(std::move(interrupted)),
        hosts_(std::move(hosts)),
        name_(system.name) {}

  [[nodiscard]] bool is_here() const noexcept { return !place_.fleet; }
  /// Without the spare nodes.
  [[nodiscard]] int members() const noexcept { return nodes() - spares_; }
  [[nodiscard]] std::size_t machine_of(int node) const {
    return static_cast<std::size_t>(std::min(node, members() - 1));
  }
  [[nodiscard]] Host& host_of(int node) const { return *hosts_[is_here() ? 0 : machine_of(node)]; }
  [[nodiscard]] std::string job_of(int node) const { return fmt::format("{}-node{}", name_, node); }

  /// Whether it is the job of a node of this system's cluster that stays.
  [[nodiscard]] bool is_lasting_node(const JobSpec& spec) const {
    return spec.about.is_object() &&
           spec.name == fmt::format("{}-node{}", system_.name, spec.about.value("node", -1));
  }

  Result<void> find_nodes();  ///< Of the cluster that is up here.
  Result<void> prepare(const StartOptions& options);
  Result<void> provision(const StartOptions& options);
  Result<void> check_packet_filters();
  /// Completes the job of a node with its network and what faults need.
  [[nodiscard]] JobSpec with_fault_support(JobSpec spec, int node,
                                           const StartOptions& options) const;
  Result<void> bring_programs(const StartOptions& options);
  Result<std::vector<Json>> describe_jobs(const StartOptions& options);
  /// Where a node keeps its data.
  Result<std::filesystem::path> data_of(int node, DataMedium medium, std::uint64_t run_token,
                                        const StartOptions& options);
  /// Stops what earlier runs have left. If something is in use in our place, it stops nothing and
  /// returns an Error.
  Result<void> make_room(const StartOptions& options);
  /// Whether the job keeps this cluster from starting for as long as it is in use.
  [[nodiscard]] bool is_in_the_way(const JobSpec& spec, const StartOptions& options) const;
  [[nodiscard]] bool is_in_use(const Json& job, const JobSpec& spec) const;
  /// Both on this machine. The second moves `layout_` up by hundreds until its ports are free.
  [[nodiscard]] Result<PortReservation> reserve_given_ports() const;
  Result<PortReservation> reserve_free_ports();
  Result<Json> launch(int node, const Json& spec);
  Result<void> start_jobs(const StartOptions& options, const std::vector<Json>& specs);
  /// For a person, and for the record.
  static void note(const StartOptions& options, std::optional<int> node, const std::string& text);
  Result<void> await_commit(const StartOptions& options);
  Result<void> check_running();
  /// Before the nodes of a failed start are stopped. `is_overdue`: they have had their time.
  std::optional<FailedStart> examine_start(const StartOptions& options, bool is_overdue);
  std::vector<Result<Json>> jobs();  ///< Of each node; null if it has none.
  /// Asks each node's machine about its job; `requests` may be one for all.
  std::vector<Result<Json>> ask_nodes(const std::string& verb, const std::vector<Json>& requests,
                                      const Interrupted& interrupted);
  Result<Json> ask_node(int node, const std::string& verb, Json request,
                        const Interrupted& interrupted);
  Result<Json> ask_about_cluster(const std::string& verb, Json request);

  const SystemDescriptor system_;
  const ClusterPlace place_;
  const Interrupted interrupted_;
  Hosts hosts_;  ///< Of a fleet the nodes, then the client; else this machine.
  std::string name_;
  std::optional<ClusterLayout> layout_;
  int spares_ = 0;                          ///< The last nodes of `layout_`.
  std::optional<std::uint64_t> run_token_;  ///< Of the last `start`.
  /// Each supervisor holds all of it too. A run keeps it until `stop`: its load may outlast them.
  PortReservation ports_;
  std::optional<std::vector<Facts>> facts_;
  std::optional<FailedStart> failed_start_;
  FailedStop last_stop_;
  std::vector<std::string> installed_executables_;  ///< From `Provisioner::prepare`.
};

}  // namespace raftperf::cluster
