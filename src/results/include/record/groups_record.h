// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace raftperf::record {

/// What became of the groups that the targets of one fault led.
struct GroupFailoverRecord {
  std::string fault;  ///< As `FaultRecord::fault`.
  double at_s = 0;
  std::vector<int> nodes{};
  std::uint64_t groups = 0;          ///< Those that the nodes led.
  std::uint64_t kept_leader = 0;     ///< A majority named the same leader throughout the fault.
  std::uint64_t without_leader = 0;  ///< They lost it, and had none when the watch ended.
  double watched_s = 0;              ///< From the fault until then.
  // The time until this share of `groups` had a leader again; none if it never did.
  std::optional<double> half_s{};
  std::optional<double> p99_s{};
  std::optional<double> all_s{};
};

/// A run with several Raft groups on the same nodes.
struct GroupsRecord {
  std::uint64_t count = 0;
  std::uint64_t active = 0;
  /// The largest count at which all groups had a leader; below `count` if the start failed.
  std::uint64_t started = 0;
  // These describe the start, and are none if an earlier run of the cluster made it.
  std::optional<std::uint64_t> last_step{};  ///< The groups that were started last, all at once.
  std::optional<double> election_s{};        ///< From their start until all had a leader.
  std::optional<std::uint64_t> room{};       ///< The estimate of the most groups that fit.
  std::string scarcest{};                ///< What limits `room`: memory, shm, disk or descriptors.
  std::vector<std::uint64_t> leaders{};  ///< The groups that each node led before the load.
  // After the load.
  std::optional<std::uint64_t> changed_leader{};
  std::optional<std::uint64_t> without_leader{};
  std::vector<GroupFailoverRecord> failovers{};
  // The means over the nodes; none unless all ran throughout.
  std::optional<double> memory_bytes{};
  std::optional<double> cores{};
  std::optional<double> threads{};
  std::optional<double> descriptors{};
  std::optional<double> packets_per_s{};       ///< Sent and received.
  std::optional<double> entries_per_sync{};    ///< Only with a sync time.
  std::optional<double> machine_busy_share{};  ///< The used share of the busiest machine's cores.
};

}  // namespace raftperf::record
