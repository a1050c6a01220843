// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace raftperf::record {

/// How a node returned after its fault was removed. Latencies are of whole seconds of the run.
struct ReturnRecord {
  std::optional<std::uint64_t> snapshots{};  ///< Snapshots that it installed; none: unknown.
  std::string snapshots_unknown{};           ///< Why `snapshots` is unknown.
  std::optional<double> p99_us{};            ///< The highest while it caught up.
  std::optional<double> p99_before_us{};     ///< The median before the run's first fault.
};

/// How a new member joined. The step's `catch_up_s` is the time that it took to catch up.
struct JoinRecord {
  double promoted_s = 0;  ///< The time from its addition to its promotion.
  /// The time until then in which one more failure would have cost the quorum.
  double exposed_s = 0;
};

/// What ordinary requests met in some seconds of the window.
struct PhaseRecord {
  std::optional<double> p50_us{};  ///< None: nothing succeeded.
  double failed_share = 0;
  double worst_failed_share = 0;  ///< The highest share in one second.
};

/// The first measurement version that has `FaultRecord::backlog_s`.
inline constexpr int kBacklogRecordedSince = 9;

/// The values of `FaultRecord::reaction`.
inline constexpr std::string_view kStoppedOnDisk = "stopped";
inline constexpr std::string_view kKeptRunning = "kept_running";

/// The `FaultRecord::action` of an operation that found its result in place.
inline constexpr std::string_view kNothingToDo = "unchanged";

/// One injection or removal of a fault, and its effect on the clients.
struct FaultRecord {
  std::string fault;  ///< Its entry of --fault: "isolate-leader@2s+4s".
  bool healing = false;
  double at_s = 0;           ///< Since the start of the window.
  std::vector<int> nodes;    ///< The nodes it targets.
  bool confirmed = false;    ///< It is known to have taken effect.
  std::string evidence;      ///< "412 packets dropped"
  double outage_s = 0;       ///< Longest time without service that it caused; 0: none.
  double unavailable_s = 0;  ///< The sum of those times.
  /// Service had not resumed when the window ended: both times above are lower bounds.
  bool outage_open = false;
  /// The time until p99 was within --p99 again (1 s resolution); none: not within the window.
  std::optional<double> recovery_s;
  std::uint64_t elections = 0;
  std::uint64_t failed = 0;
  std::optional<double> catch_up_s;      ///< Removal only; none: not reached, or unknown.
  std::string catch_up_unknown{};        ///< Why it cannot be observed; empty if it can.
  bool outage_ended_by_timeout = false;  ///< As `OutageRecord::ended_by_timeout`, for the longest.
  bool is_instant = false;      ///< The step neither begins nor ends a fault that is in force.
  bool knows_elections = true;  ///< Otherwise `elections` is 0 because none could be seen.
  /// Injection only, including its removal: stable, recovers or stays_down.
  std::string outcome{};
  std::optional<ReturnRecord> returned{};  ///< Removal only, of a fault that kept a node away.
  /// What the step of a planned operation or of the user's program was: "stopped". Else empty.
  std::string action{};
  /// The exit status of the user's program; none: it did not exit by itself.
  std::optional<int> exit_status{};
  std::string output{};                     ///< The end of what it printed, without credentials.
  std::optional<std::uint64_t> affected{};  ///< Packets dropped or syncs delayed, on all nodes.
  /// The nodes hit by a power loss that had written a snapshot during the load; none: unknown.
  std::optional<std::uint64_t> nodes_with_snapshot{};
  std::optional<JoinRecord> joined{};  ///< Set for the step that added a learner.
  /// The time until new operations no longer queued behind earlier ones; none: not in the window.
  std::optional<double> backlog_s{};
  /// After its outages, the time in which the cluster committed writes but answered none in time.
  double overloaded_s = 0;
  std::string reaction{};  ///< Injection only: what a node did about its failing disk.
  int id = 0;              ///< Shared by the steps and events of one injection; 0 in older records.
  int episode = 0;         ///< The episode's number, from 1; 0 if the fault is in none.
  std::optional<PhaseRecord> before{};  ///< Injection only: before the run's first fault.
  std::optional<PhaseRecord> during{};  ///< Injection only; none if it covers no second's middle.

  /// Whether it came after a window of this length, so that no load measured its effect.
  [[nodiscard]] bool is_after(double window_s) const { return window_s > 0 && at_s >= window_s; }
};

/// A failure of the system under test that nobody planned, or a fault that could not be removed.
struct FailureRecord {
  std::string code;  ///< A finding, such as node_exited or heal_failed.
  std::optional<int> node;
  double at_s = 0;                   ///< Since the start of the window.
  std::string detail;                ///< A clause: "node1 exited with status 1 at 7.2 s".
  std::vector<std::string> log{};    ///< The lines of the node's log that explain it.
  std::optional<int> exit_status{};  ///< The status of a node that exited by itself.
  std::optional<int> signal{};       ///< The signal that killed the node.
  /// Where the output of the process that died lies in the node's log. It is not stored.
  std::optional<std::pair<std::uint64_t, std::uint64_t>> log_range{};
};

struct LinkRecord {
  int from = 0;
  int to = 0;
  double requested_rtt_us = 0;
  double measured_rtt_us = 0;
};

/// The packet relay during the measurement window.
struct RelayRecord {
  double cpu_s = 0;
  double cpu_share = 0;
  std::uint64_t packets = 0;
  std::uint64_t dropped = 0;
  double lateness_p50_us = 0;
  double lateness_p99_us = 0;
};

/// The emulated time of a disk sync, during the load and its warm-up.
struct SyncTimeRecord {
  double requested_us = 0;
  std::optional<double> measured_us;  ///< The mean delay; none without a sync.
  std::uint64_t syncs = 0;            ///< The total over all nodes.
  /// The outcome of the write that was tried before the load; empty if an earlier run of the
  /// cluster tried it.
  std::string first_write{};
  bool has_unseen_syncs = false;               ///< A node has used O_SYNC, O_DSYNC or io_uring.
  std::optional<std::uint64_t> concurrency{};  ///< The most syncs of a node at once; none: any.
};

/// The values of `SyncTimeRecord::first_write`.
inline constexpr std::string_view kWaitedForSync = "waited";
inline constexpr std::string_view kAnsweredBeforeSync = "answered_early";
inline constexpr std::string_view kMadeNoSync = "not_synced";

/// The emulated network between the nodes.
struct NetworkRecord {
  std::string mechanism;  ///< relay, netem, or direct (no delay).
  std::vector<LinkRecord> links;
  std::optional<RelayRecord> relay;
};

}  // namespace raftperf::record
