// SPDX-License-Identifier: Apache-2.0
//
// A kind of fault is a `Kind` and an `Effect` in a file of kinds/, and rows in kinds/table.cc.
// `chaos --random` draws from the same rows.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "events/event_log.h"
#include "fault/schedule.h"

namespace raftperf::fault {

class Effect;
struct Controls;

/// What a kind requires of the cluster. The plan provides it, or refuses the fault.
struct Needs {
  bool leader = true;            ///< The nodes report their leader.
  bool supervisors = true;       ///< raftperf has started the nodes.
  bool durable_log = false;      ///< A node restarts on its data.
  bool volatile_disk = false;    ///< Unsynced data can be discarded.
  bool own_disk = false;         ///< A node's file system can be filled.
  bool synced_path = false;      ///< Class `memory` syncs as class `fsync` does.
  bool packet_filter = false;    ///< Packets between nodes can be dropped.
  bool link_delay = false;       ///< The delay of a link can be changed.
  bool sync_delay = false;       ///< Disk syncs can be delayed, failed or held.
  bool apply_delay = false;      ///< A node can be asked to apply writes more slowly.
  bool leader_transfer = false;  ///< The system can be asked for another leader.
  bool handover = false;         ///< A leader that is told to stop transfers its leadership first.
  bool program = false;          ///< The argument, if there is one, names a program.
  bool membership = false;    ///< Members can be removed and added. One such fault runs at a time.
  bool spare_node = false;    ///< A further node waits to join.
  bool joint_change = false;  ///< One request can set all voters.
  int cluster_size = 0;       ///< The default of --cluster-size, unless it is 0.

  [[nodiscard]] constexpr bool network() const { return packet_filter || link_delay; }
};

/// The cluster when a fault is due.
struct Candidates {
  int leader = -1;  ///< -1: not known.
  int nodes = 0;
  /// Whether no other fault has taken the node, and it has a supervisor or, for a kind that needs
  /// none, responds.
  std::function<bool(int)> is_free;
  int removed = 0;            ///< How many of `nodes` are no longer members.
  std::span<const int> done;  ///< The nodes that a `Target::kEach` fault has already targeted.
};

/// None: the fault has to wait.
using Targets = std::optional<std::vector<int>>;

/// The choice that the fault's `Target` describes. A link is the leader, then the follower.
Targets choose_by_target(const Fault& fault, const Candidates& candidates);

/// A null function has nothing to do.
struct Kind {
  Needs needs{};
  cluster::FaultNature nature = cluster::FaultNature::kCondition;  ///< Applies only if `heals`.
  bool halts = false;  ///< It stops or pauses its targets' processes.
  bool heals = true;   ///< False: it is over once it is injected, and takes no length.
  /// Whether service returns under it is the result, so staying down misses no target.
  bool is_scenario = false;
  bool may_stop_node = false;  ///< Its target decides whether to stop.
  bool awaits_sync = false;    ///< It is triggered by its targets' next sync.
  /// The class of bugs that randomized fault testing misses without this kind, such as "full
  /// disks"; may be empty.
  std::string_view tests{};
  /// Checks the argument and the length, and fills in a default length.
  Result<void> (*parse)(Fault& fault) = nullptr;
  /// Whether it fits a cluster of this size.
  Result<void> (*check)(const Fault& fault, int nodes) = nullptr;
  /// Before the load. An Error refuses the run.
  Result<void> (*prepare)(const Fault& fault, const Controls& controls) = nullptr;
  /// Whether this fault of the kind does without the leader, although `needs` has it.
  bool (*is_leaderless)(const Fault& fault) = nullptr;
  Targets (*choose)(const Fault& fault, const Candidates& candidates) = choose_by_target;
  /// Never null: `make_effect` of its class.
  std::unique_ptr<Effect> (*make)(const Fault& fault, std::vector<int> targets,
                                  const Controls& controls) = nullptr;
};

/// The rounds of `chaos --random` that may have a fault.
enum class Rounds : std::uint8_t {
  kNone,
  kGeneral,
  kStorage,
  kMembers,
};

/// What a fault can be in an episode of those rounds.
enum class Part : std::uint8_t {
  kNone,
  kCondition,  ///< The fault stays in force.
  kEvent,      ///< The fault is injected while the condition is in force.
};

/// A row of the table.
struct Name {
  std::string_view name;
  const Kind* kind;
  Target target;
  std::string_view example{};  ///< An example of the argument; empty if it takes none.
  Rounds rounds = Rounds::kNone;
  Part part = Part::kNone;
  /// Its argument in those rounds, where `{delay}`, `{loss}`, `{voters}` and `{node}` are drawn
  /// each time. Rows with `{node}` are for systems that do not report their leader.
  std::string_view drawn{};
};

std::span<const Name> names();

/// REQUIRES: `fault` comes from `parse_schedule`.
const Name& name_of(const Fault& fault);

/// Whether `kind` is the name, or whole words of it: "power-loss", "leader" or "disk-full-*".
bool is_of_kind(std::string_view name, std::string_view kind);
/// An Error unless a row's name `is_of_kind`.
Result<void> check_kind(std::string_view kind);

/// Whether one of the faults has this need.
bool needs(const Schedule& schedule, bool Needs::*need);

}  // namespace raftperf::fault
