// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <future>
#include <list>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "fault/effect.h"

namespace raftperf::fault {

/// Before the load: checks that the cluster can take each fault, and prepares it.
Result<void> prepare_faults(const Schedule& schedule, const Controls& controls);

/// Carries out a schedule, each fault on a thread of its own: at its time, or as soon after it as a
/// suitable target exists. One more thread begins each episode. From the first fault on, the
/// cluster's events count as planned.
class Injector {
 public:
  using Clock = std::chrono::steady_clock;

  struct Outcome {
    std::vector<Step> steps;          ///< In time order.
    std::vector<std::string> missed;  ///< The reason for each fault that had no effect.
  };

  /// What `controls` refers to must outlive it. REQUIRES: `prepare_faults` succeeded.
  Injector(const Schedule& schedule, Controls controls);
  Injector(const Injector&) = delete;
  Injector& operator=(const Injector&) = delete;
  /// Also restarts the killed nodes of a persistent cluster.
  ~Injector();

  /// The schedule's time runs from now. Does not block.
  void window_started();
  /// The cluster has acknowledged a write that was sent at that time.
  void served(Clock::time_point sent) { served_at_ = std::max(served_at_.load(), sent); }
  /// Whether the last episode is over, or the cluster has not recovered from one.
  [[nodiscard]] bool ends_load() const { return ends_load_; }

  /// Once the load is over: cancels pending faults, removes active ones except the kill of a single
  /// node, and gives returning nodes a bounded time to catch up. `waiting` is called once with the
  /// text of a fault whose removal is slow.
  Outcome settle(const cluster::Interrupted& interrupted,
                 const std::function<void(const std::string&)>& waiting = {});

 private:
  /// The state of a fault's current step. A series returns from kHealed to kPending for its next
  /// node.
  ///
  ///   kPending -> kActive -> kHealed | kFailedToHeal
  ///                       -> kFailedToStart
  enum class State : std::uint8_t {
    kPending,        ///< The step has not begun. At the end of the run: it was missed.
    kActive,         ///< `effect` holds its targets. At the end: a kill that is meant to last.
    kHealed,         ///< The fault was removed, or there was nothing to remove.
    kFailedToStart,  ///< It had no effect, or none that could be confirmed.
    kFailedToHeal,   ///< The cluster may still have the fault.
  };

  /// Apart from `state` and the creation of `effect`, used by its thread alone until that is
  /// joined.
  struct Entry {
    Fault fault;
    std::unique_ptr<Effect> effect;  ///< The latest effect.
    State state = State::kPending;   // Changed with mutex_ held, by `become`.
    /// What it waits for while it is pending, or why it failed.
    std::string reason = "the run ended first";
    std::vector<Step> steps;
    std::vector<int> visited;                  ///< The nodes that the fault has targeted so far.
    bool gave_up = false;                      ///< The wait for its latest node was abandoned.
    std::unique_ptr<SnapshotWatch> snapshots;  ///< Watches the latest effect's nodes.
    std::optional<int> subject;                ///< The node to which its trigger happened.
    /// The repetition before this one. Its other members may be read once it is `finished`.
    Entry* previous = nullptr;
    std::atomic<bool> next_is_due = false;
    std::atomic<bool> is_undone = false;  ///< It was removed, although its nodes may not be back.
    std::atomic<bool> finished = false;
    std::future<void> done;
  };

  // injector_episodes.cc
  void conduct_episodes();
  /// Both are false if no further episode can follow.
  bool await_healing(int episode);
  bool is_changing_members(const Entry& entry);
  bool await_recovery(const Fault& of_episode);
  /// The highest operation count of any node; 0 if none reports one.
  [[nodiscard]] std::uint64_t applied_operations() const;
  void report_stall(const Fault& of_episode, Clock::duration length);
  [[nodiscard]] bool do_nodes_answer(Clock::time_point since) const;
  /// False if the load, or the rest of the fault's episode, ends first.
  bool await_trigger(Entry& entry, Clock::time_point begun);
  /// The time at which a fault stops waiting for a target. REQUIRES: its episode has begun.
  [[nodiscard]] Clock::time_point last_chance_of(const Fault& fault, Clock::time_point begun) const;

  // injector.cc
  void become(Entry& entry, State state, std::string reason = "");
  /// Adds what an entry whose thread has ended leaves behind.
  void report(const Entry& entry, Outcome& outcome) const;
  [[nodiscard]] std::size_t injections_of(const Entry& entry) const;
  void run(Entry& entry);
  /// Waits until a repetition is due and the one before it is over. False if the load ends first.
  bool await_previous(Entry& entry, Clock::time_point due);
  /// Injects the fault once, and removes it. True if its nodes are back.
  bool inject_once(Entry& entry, Clock::time_point due, Clock::time_point last_chance);
  /// Chooses the targets and marks the fault active; false if there are none yet.
  bool claim(Entry& entry);
  /// Whether an active fault keeps `fault` from targeting the node. REQUIRES: mutex_ held.
  [[nodiscard]] bool is_taken(int node, const Fault& fault) const;
  /// Empty without a monitor.
  [[nodiscard]] std::vector<cluster::NodeView> node_views() const;
  /// The number of nodes, including those that have joined and have supervisors.
  [[nodiscard]] std::size_t node_count() const;
  /// Both are true if the nodes are back.
  bool heal(Entry& entry);
  bool await_catch_up(Entry& entry, const std::vector<cluster::NodeView>& before,
                      Step& healing) const;
  /// Waits for nodes that report no status. True once they accept connections.
  [[nodiscard]] bool await_ports(const Entry& entry, const Step& healing) const;
  /// Whether one of the healed nodes has exited by itself since, and so cannot catch up.
  [[nodiscard]] bool has_exited(const Step& healing) const;
  /// Whether the next repetition of the fault is waiting.
  [[nodiscard]] static bool is_overtaken(const Entry& entry);
  /// False if the load ends first.
  bool wait_until(Clock::time_point time);

  Controls controls_;  ///< Constant after construction.
  std::mutex mutex_;
  std::condition_variable changed_;
  std::vector<Clock::time_point> episode_starts_;           // GUARDED_BY mutex_
  bool load_over_ = false;                                  // GUARDED_BY mutex_
  std::optional<cluster::EventLog::PlannedScope> planned_;  // GUARDED_BY mutex_
  std::atomic<bool> giving_up_ = false;
  std::atomic<bool> interrupted_ = false;
  std::atomic<Clock::time_point> served_at_ = Clock::time_point::min();
  std::atomic<bool> ends_load_ = false;
  std::list<Entry> entries_;
  std::future<void> conductor_;
  bool has_stalled_ = false;  ///< After an episode. Set by `conductor_`.
  std::string why_no_episode_ = "the run ended first; raise --measure";  ///< Set by `conductor_`.
};

}  // namespace raftperf::fault
