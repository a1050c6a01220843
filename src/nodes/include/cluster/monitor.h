// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "base/result.h"
#include "cluster/cluster_probe.h"
#include "cluster/election_count.h"
#include "cluster/role_history.h"
#include "drivers/status_probe.h"
#include "events/event_log.h"
#include "net/socket.h"

namespace raftperf::cluster {

/// A time in which a node did not respond to status requests.
struct Silence {
  int node = 0;
  bool was_leader = false;
  bool refused = false;  ///< A request failed at once instead of timing out.
  std::chrono::steady_clock::time_point from{};                  ///< When that request was sent.
  std::optional<std::chrono::steady_clock::time_point> until{};  ///< None: it lasts.
};

/// Watches a cluster while it is measured: asks every node for its state ten times a
/// second, and notes in the event log what changes.
///
/// One thread per node, so that a node that does not answer delays nobody else's news.
/// Every public method is thread-safe.
class Monitor {
 public:
  struct Options {
    /// Not a round number, so that the requests meet every phase of a periodic load.
    std::chrono::milliseconds interval{93};
    std::chrono::milliseconds timeout{500};  ///< After which a node counts as silent.
  };

  /// Starts watching, through the nodes' status endpoints. The log must outlive the
  /// monitor. Unknown protocol: an Error.
  static Result<std::unique_ptr<Monitor>> start(const StatusSource& source,
                                                const std::vector<net::Endpoint>& nodes,
                                                EventLog& log, const Options& options);

  Monitor(const Monitor&) = delete;
  Monitor& operator=(const Monitor&) = delete;
  /// Returns within the time-out of one request.
  ~Monitor();

  /// Also ends a calm interval.
  void set_interval(std::chrono::milliseconds interval);
  /// A longer interval, for as long as the leader is known and responds. The loss of the leader is
  /// noticed that much later, but its successor is not.
  void set_calm_interval(std::chrono::milliseconds interval);
  /// Between these two calls no node is asked, and a request that is under way is ignored.
  void pause();
  void resume();

  [[nodiscard]] LeaderView current_leader() const;

  /// While it lives, `listener` gets the current leader and then every change, on the monitor's
  /// threads. The listener must neither block nor call the monitor. One at a time.
  class Subscription {
   public:
    Subscription(Monitor& monitor, std::function<void(const LeaderView&)> listener);
    Subscription(const Subscription&) = delete;
    Subscription& operator=(const Subscription&) = delete;
    ~Subscription();

   private:
    Monitor& monitor_;
  };

  /// Changes of leader since the first one was seen; leaving and coming back are two. So is
  /// an election that the same node wins again: nobody led meanwhile.
  [[nodiscard]] std::uint64_t leader_changes() const;
  /// Those changes, and the terms between them.
  [[nodiscard]] std::uint64_t elections() const;

  /// The latest of every node.
  [[nodiscard]] std::vector<NodeView> nodes() const;

  /// Their status endpoints.
  [[nodiscard]] Endpoints addresses() const;

  /// Watches one more node, at first as a learner, and returns its index. One thread at a time.
  Result<int> add_node(const net::Endpoint& address);
  /// The node is still asked, but its silence is no event.
  void set_removed(int node);
  /// Takes its entry in the cluster's list, and returns what was known before.
  NodeView set_member(int node, const Member& member);

  /// In the order in which they were noticed. One shorter than the timeout may be missing.
  [[nodiscard]] std::vector<Silence> silences() const;

  [[nodiscard]] std::vector<RoleHistory::Entry> role_history() const;

  /// The leader, as soon as there is one; nothing if the time is over first.
  [[nodiscard]] std::optional<LeaderView> wait_for_leader(std::chrono::milliseconds timeout) const;

 private:
  Monitor(StatusSource source, Endpoints addresses, Probes probes, EventLog& log,
          const Options& options);

  void stop();
  void watch_node(std::size_t node, StatusProbe& probe);
  void note(std::size_t node, std::chrono::steady_clock::time_point asked, const NodeView& fresh,
            const std::string& problem);
  /// REQUIRES, as the next two: mutex_ held.
  void note_contact(std::size_t node, std::chrono::steady_clock::time_point asked,
                    const NodeView& fresh, const std::string& problem);
  /// Null if the node has none that lasts.
  Silence* lasting_silence(std::size_t node);
  void publish(const LeaderView& view);
  /// REQUIRES: mutex_ held.
  [[nodiscard]] std::chrono::milliseconds interval() const;

  Options options_;  // `interval` is GUARDED_BY mutex_
  const StatusSource source_;
  EventLog& log_;
  Probes probes_;  // Each used by its own thread only.

  mutable std::mutex mutex_;
  mutable std::condition_variable changed_;
  std::chrono::milliseconds calm_interval_{0};  // GUARDED_BY mutex_
  bool stopping_ = false;                       // GUARDED_BY mutex_
  // Requests that were sent earlier are ignored. During a pause this is the end of time.
  std::chrono::steady_clock::time_point watches_from_;  // GUARDED_BY mutex_
  Endpoints addresses_;                                 // GUARDED_BY mutex_
  std::vector<NodeView> views_;                         // GUARDED_BY mutex_
  std::vector<Silence> silences_;                       // GUARDED_BY mutex_
  RoleHistory roles_;                                   // GUARDED_BY mutex_
  LeaderView published_;                                // GUARDED_BY mutex_
  ElectionCount changes_;                               // GUARDED_BY mutex_
  std::optional<LeaderView> last_leader_;            // GUARDED_BY mutex_; the latest that was one.
  std::function<void(const LeaderView&)> listener_;  // GUARDED_BY mutex_
  std::vector<std::thread> threads_;
};

}  // namespace raftperf::cluster
