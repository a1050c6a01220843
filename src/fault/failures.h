// SPDX-License-Identifier: Apache-2.0
//
// What a cluster's events say about failures that nobody planned.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/cluster_probe.h"
#include "host/event_log.h"
#include "record/fault_record.h"

namespace raftperf::fault {

using Instant = std::chrono::steady_clock::time_point;

/// What has become of a node's process.
struct NodeLife {
  enum class State : std::uint8_t {
    kRunning,
    kRestarting,  ///< Restarted after a fault, and has not responded since.
    kKilled,      ///< By a planned fault, or by the user through raftperf.
    kExited,      ///< By itself, or by a signal from outside.
    kRemoved,     ///< From the members, whatever its process did then.
  };

  State state = State::kRunning;
  Instant restarted{};  ///< Of kRestarting.
};

/// One entry per node. `views` is empty where the nodes do not report their status.
std::vector<NodeLife> node_lives(std::span<const cluster::Event> events, std::size_t nodes,
                                 std::span<const cluster::NodeView> views);

/// A `node_exited` or `restart_failed` for each exit that raftperf did not cause, without `log`.
std::vector<record::FailureRecord> find_exits(std::span<const cluster::Event> events,
                                              Instant window_start);

/// Says which node exited because it could not have its port; empty if none did. Such an exit is
/// the environment's failure, and whatever answers on that port is no part of the cluster.
std::string find_port_conflict(std::span<const cluster::Event> events);

/// Whether the failure may leave the cluster impaired. A node that is slow to stop is killed and
/// restarted, as in a planned crash.
inline bool impairs_cluster(const record::FailureRecord& failure) {
  return failure.code != "stop_failed";
}

/// Whether a leader responds, and enough of the other nodes for it to commit.
bool can_serve(std::span<const cluster::NodeView> views);

/// The first node that is down although it was up in this run and no fault has killed it.
std::optional<int> find_lost_node(std::span<const NodeLife> lives,
                                  std::span<const cluster::NodeView> views);

/// A supervisor's "pid 12 was killed by signal 9 (Killed)" as "was killed by SIGKILL".
std::string manner_of_exit(std::string_view detail);

/// "at 7.2 s", or "before the measurement".
std::string time_clause(double at_s);

}  // namespace raftperf::fault
