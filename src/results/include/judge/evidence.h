// SPDX-License-Identifier: Apache-2.0
//
// What the judge knows beside the account. A run fills it in as it goes, and a rule that lacks its
// evidence has nothing to say. Times are seconds since the start of the window.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "judge/account.h"
#include "record/safety.h"

namespace raftperf::judge {

/// How long a system is waited for. `--patience` sets the first, and the others follow it.
struct Limits {
  double restart_s = 60;  ///< The wait for a node to answer, and for service after the last fault.
  double after_load_s = restart_s / 4;  ///< The wait for service after the load.
  /// The wait for a replica that does not advance. A leader may wait 10 s before it tries a
  /// follower again.
  double standstill_s = restart_s / 3;
};

/// What the clients saw in the window.
struct LoadEvidence {
  double length_s = 0;
  bool had_faults = false;
  std::optional<double> no_service_since_s{};  ///< The start of an outage that lasted to the end.
  std::vector<Span> outages{};                 ///< Set only in a run with faults.
  double tries_another_node_s = 0;  ///< The longest that they stay with a node that serves nobody.
};

/// The requests of one load without faults, which may be a step of the warm-up.
struct RequestEvidence {
  double at_s = 0;
  std::uint64_t scheduled = 0;
  std::uint64_t refused = 0;     ///< Requests that got an error.
  std::uint64_t unanswered = 0;  ///< Requests that were dropped, or timed out.
  bool has_served = false;       ///< Any request has succeeded, in this run or before.
  std::string reply{};           ///< The reply to a request that was refused.
  /// Requests that timed out while nothing else was answered. Counted only for a load in time
  /// slices under one leader.
  std::uint64_t ignored = 0;
  std::uint64_t slots = 0;
  std::chrono::nanoseconds timeout{0};
};

/// The latest look at the cluster after the load.
struct Look {
  double at_s = 0;
  bool can_serve = false;  ///< A leader answers, and enough of the others for it to commit.
};

/// Raft groups that had no leader when a wait for them ended.
struct LeaderlessGroups {
  std::uint64_t count = 0;
  std::uint64_t of = 0;
  std::uint64_t first = 0;  ///< The lowest index among them.
  double at_s = 0;
  double waited_s = 0;
  bool is_at_start = false;  ///< Otherwise the wait followed the load.
};

struct Evidence {
  Limits limits{};
  bool may_stop_slowly = false;  ///< The faults can keep a node from handing over at a SIGTERM.

  std::vector<cluster::NodeEnding> exits_at_start{};
  std::string hang_at_start{};  ///< The error of a start at which no node exited.
  /// Set if a cluster that raftperf started served requests, and then failed before the load.
  std::string error_before_load{};

  std::vector<RequestEvidence> requests{};
  LoadEvidence load{};
  std::optional<Look> look{};
  /// The nodes have no status page, so a restart ends when the port opens, and not with an answer.
  bool restarts_end_at_port = false;
  std::set<int> closed{};  ///< Nodes without a supervisor whose port refuses connections.
  std::vector<record::StuckReplica> stuck{};
  double stuck_at_s = 0;
  std::string final_write_error{};
  LeaderlessGroups leaderless{};

  std::vector<cluster::NodeEnding> exits_at_stop{};  ///< After the last SIGTERM.
};

}  // namespace raftperf::judge
