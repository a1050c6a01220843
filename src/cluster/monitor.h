// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <memory>
#include <mutex>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include "base/result.h"
#include "drivers/status_probe.h"
#include "net/socket.h"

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
};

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
              std::optional<EventOrigin> origin = std::nullopt);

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
};

/// Who leads, as seen from outside.
struct LeaderView {
  int leader = -1;         ///< A node's index; -1 if nobody is known to lead.
  std::uint64_t term = 0;  ///< Its term, or the highest seen if nobody leads.

  friend bool operator==(const LeaderView&, const LeaderView&) = default;
};

/// What is known of one node.
struct NodeView {
  enum class Contact : std::uint8_t {
    kUnknown,  ///< Not asked yet.
    kAnswers,
    kSilent,  ///< No answer in time: frozen, overloaded or cut off.
    kGone,    ///< Nobody serves at its address.
  };

  Contact contact = Contact::kUnknown;
  std::optional<NodeStatus> last;  ///< Its latest answer, however old.
};

/// Who leads a cluster of these nodes.
///
/// Several may claim to: the highest term is right. A leader that has fallen silent
/// still counts, as it does for a client, until more than half of the nodes are in a
/// later term; one that is gone does not. Where no leader answers, the one that the
/// others name counts.
LeaderView decide_leader(std::span<const NodeView> nodes);

/// Whether the nodes serve clients as far as they tell: one leads, or all accept connections
/// and none tells its state.
bool is_in_service(std::span<const NodeView> nodes);

/// The leader that a node names, by its own index in its cluster, if all nodes answer and none
/// is that one: the list of nodes is not the whole cluster.
std::optional<int> leader_outside(std::span<const NodeView> nodes);

/// Asks all nodes of a cluster, wherever they run, one after the other: for `status`,
/// `transfer-leader` and the wait for readiness. One thread; blocks.
class ClusterProbe {
 public:
  using Timeout = std::chrono::milliseconds;

  /// Of the nodes' status endpoints. An unknown protocol is an Error. Does not connect.
  static Result<ClusterProbe> create(std::string_view protocol,
                                     const std::vector<net::Endpoint>& nodes);

  /// One view per node; `timeout` is for each.
  std::vector<NodeView> look(Timeout timeout);

  /// Why the last look at a node found no answer.
  [[nodiscard]] const std::string& problem(int node) const;

  /// Commits one small write through the leader, with `timeout` for each request.
  Result<void> write(Timeout timeout);

  /// Moves the leader to `node`, and returns once it leads. Done at once if it does.
  Result<void> transfer_leader(int node, Timeout timeout);

 private:
  explicit ClusterProbe(Probes probes) : probes_(std::move(probes)), problems_(probes_.size()) {}

  Probes probes_;
  std::vector<std::string> problems_;
};

/// Watches a cluster while it is measured: asks every node for its state ten times a
/// second, and notes in the event log what changes.
///
/// One thread per node, so that a node that does not answer delays nobody else's news.
/// Every public method is thread-safe.
class Monitor {
 public:
  struct Options {
    std::chrono::milliseconds interval{100};
    std::chrono::milliseconds timeout{500};  ///< After which a node counts as silent.
  };

  /// Starts watching, through the nodes' status endpoints. The log must outlive the
  /// monitor. Unknown protocol: an Error.
  static Result<std::unique_ptr<Monitor>> start(std::string_view protocol,
                                                const std::vector<net::Endpoint>& nodes,
                                                EventLog& log, const Options& options);

  Monitor(const Monitor&) = delete;
  Monitor& operator=(const Monitor&) = delete;
  /// Returns within the time-out of one request.
  ~Monitor();

  [[nodiscard]] LeaderView current_leader() const;

  /// Changes of leader since the first one was seen; leaving and coming back are two. So is
  /// an election that the same node wins again: nobody led meanwhile.
  [[nodiscard]] std::uint64_t leader_changes() const;

  /// The latest of every node.
  [[nodiscard]] std::vector<NodeView> nodes() const;

  /// The leader, as soon as there is one; nothing if the time is over first.
  [[nodiscard]] std::optional<LeaderView> wait_for_leader(std::chrono::milliseconds timeout) const;

 private:
  Monitor(Probes probes, EventLog& log, const Options& options);

  void stop();
  void watch_node(std::size_t node);
  void note(std::size_t node, const NodeView& fresh, const std::string& problem);
  /// REQUIRES: mutex_ held.
  void publish(const LeaderView& view);

  const Options options_;
  EventLog& log_;
  Probes probes_;  // Each used by its own thread only.

  mutable std::mutex mutex_;
  mutable std::condition_variable changed_;
  bool stopping_ = false;                  // GUARDED_BY mutex_
  std::vector<NodeView> views_;            // GUARDED_BY mutex_
  LeaderView published_;                   // GUARDED_BY mutex_
  std::uint64_t changes_ = 0;              // GUARDED_BY mutex_
  std::optional<LeaderView> last_leader_;  // GUARDED_BY mutex_; the latest that was one.
  std::vector<std::thread> threads_;
};

}  // namespace raftperf::cluster
