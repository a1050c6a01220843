// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "events/node_exit.h"

namespace raftperf::cluster {

/// What happened to a cluster or one of its nodes.
enum class EventCode : std::uint8_t {
  kNodeStarted,
  kNodeExited,
  kLeaderChanged,  ///< Another node leads than the last that did.
  kLeaderLost,     ///< Nobody is known to lead.
  kTermChanged,
  kNotReachable,
  kReachable,
  kFaultStop,      ///< SIGSTOP by us.
  kFaultContinue,  ///< SIGCONT by us.
  kFaultKill,      ///< SIGKILL by us.
  kTransfer,       ///< We asked for another leader.
  kNote,           ///< Something a reader of the record should know.
  kFaultInjected,  ///< A network or disk fault; the detail names it.
  kFaultHealed,
  kFaultTerminate,  ///< SIGTERM by us.
  kMemberRemoved,
  kMemberAdded,
  kMemberPromoted,
  kFaultMet,  ///< The node's disk has given it errors, and it has had the time to react.
  // We gave up a step of a fault; the detail says why.
  kHealingAbandoned,
  kRejoinAbandoned,
  kChangeAbandoned,   ///< Of the members.
  kServiceAbandoned,  ///< We no longer wait for it after an episode.
  kWriteTorn,         ///< A part of the node's unsynced data has outlasted a power loss.
  kSyncRetried,       ///< The node repeated a failed sync without writing anew, and then went on.
  kMemberDemoted,     ///< It has left a set of voters, and is still a member.
  kMembersDiffer,     ///< Between the node and its leader.
};

/// What a fault does while it is in force.
enum class FaultNature : std::uint8_t {
  kCondition,  ///< It drops or delays something.
  kFailedSyncs,
  kFullDisk,
  kUnknown,  ///< The user's program.
  kInstant,  ///< Nothing: it is over once it is injected.
};

/// "condition", "failed_syncs", ...
std::string_view to_string(FaultNature nature) noexcept;

/// Ties the events of one injection together.
struct FaultTag {
  int id = 0;  ///< 0: the event is not a fault's.
  FaultNature nature = FaultNature::kCondition;
  std::vector<int> nodes{};
};

/// A removed member may stop, and be seen to, this long before its removal is noticed.
inline constexpr std::chrono::seconds kRemovalNoticedWithin{3};

/// As in the record: "node_started", ...
std::string_view to_string(EventCode code) noexcept;

/// Whether we caused it.
enum class EventOrigin : std::uint8_t { kPlanned, kUnplanned };

/// "planned", "unplanned".
std::string_view to_string(EventOrigin origin) noexcept;

/// One entry of the cluster's history.
struct Event {
  std::chrono::steady_clock::time_point time;  ///< The clock of the measurement.
  std::optional<int> node;
  EventCode code = EventCode::kNote;
  std::string detail;
  EventOrigin origin = EventOrigin::kUnplanned;
  NodeExit exit{};  ///< Of kNodeExited.
  FaultTag fault{};
  /// Of a member that was added, promoted or demoted: the bits of `Votes`.
  std::uint8_t votes = 3;
};

/// What happened to a cluster, in the order in which it was noticed. Thread-safe. Never
/// on the path of an operation.
class EventLog {
 public:
  EventLog() = default;
  EventLog(const EventLog&) = delete;
  EventLog& operator=(const EventLog&) = delete;

  /// Notes an event now. Without an origin it is planned if a PlannedScope is open.
  void record(EventCode code, std::optional<int> node, std::string detail,
              std::optional<EventOrigin> origin = std::nullopt, NodeExit exit = {});
  /// The same for a whole event, whose time and origin it sets.
  void record(Event event, std::optional<EventOrigin> origin = std::nullopt);

  int new_fault_id() { return ++last_fault_id_; }

  [[nodiscard]] std::vector<Event> events() const;

  /// While one lives, changes that are noticed (an exit, a new leader, a silent node)
  /// count as planned. A fault and the recovery from it belong under one scope.
  class PlannedScope {
   public:
    explicit PlannedScope(EventLog& log);
    PlannedScope(const PlannedScope&) = delete;
    PlannedScope& operator=(const PlannedScope&) = delete;
    ~PlannedScope();

   private:
    EventLog& log_;
  };

 private:
  mutable std::mutex mutex_;
  std::vector<Event> events_;  // GUARDED_BY mutex_
  int planned_scopes_ = 0;     // GUARDED_BY mutex_
  std::atomic<int> last_fault_id_ = 0;
};

}  // namespace raftperf::cluster
