// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <cstdint>
#include <limits>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "load/in_flight_table.h"
#include "load/latency_recorder.h"
#include "load/leader_tracker.h"
#include "load/swap_chains.h"
#include "load/worker_options.h"
#include "load/worker_totals.h"

namespace raftperf::load {

class Arrival;  // completion_sink.h
class Balancer;

/// What one worker decides, without its thread, its driver and its clock: which
/// operations are due, which of them go out, how each ended. engine/turn.h joins it with a
/// driver; on simulated time a scenario test does. All methods are for one thread but
/// those of the last section.
///
/// A turn: `begin_turn`, poll the driver (which completes through CompletionSink),
/// `take_reconnect`, `due` -> driver -> `accepted`, `end_turn`.
class Worker final {
 public:
  /// `schedule` is null in a closed loop; it must outlive the worker, as the clock must.
  Worker(const WorkerOptions& options, const ArrivalSchedule* schedule, TimeSource& clock);
  ~Worker();

  /// Everything is relative to `start` from now on.
  void start(TimePoint start) noexcept;
  /// Continues a closed loop at `now` as if the time `rest` had not passed.
  /// REQUIRES: nothing is in flight.
  void resume(TimePoint now, Duration rest) noexcept {
    start_ += rest;
    turn_start_ = now;
  }

  /// `waited`: how long the worker waited since its last turn for an answer or for
  /// `next_wake`, on purpose, able to be woken. What is left is the turn gap.
  void begin_turn(TimePoint now, Duration waited);
  /// Operations for the driver, in order; empty if there is none. Each must be
  /// accounted for by `accepted` before the next call.
  std::span<const Operation> due(TimePoint now);
  /// The driver took the next `count` of what `due` returned. It is offered the rest at once,
  /// and `now` is the moment before that.
  void accepted_so_far(std::size_t count, TimePoint now);
  /// The driver took `count` more, and no others.
  void accepted(std::size_t count);
  void end_turn(TimePoint now);

  /// A node to connect to again now, or kNoNode.
  int take_reconnect(TimePoint now) noexcept { return leaders_.take_reconnect(now); }
  /// Someone who watches the cluster knows the leader of `term`.
  void told_leader(int node, std::uint64_t term, TimePoint now) noexcept {
    const int before = leaders_.leader();
    leaders_.told(node, term, now);
    unblocked_at_ = leaders_.leader() == before ? unblocked_at_ : kNever;
    review_at_ = now;
  }
  /// The same source knows whether a node is a member that serves clients.
  void told_member(std::uint32_t node, bool serves, TimePoint now) noexcept {
    leaders_.set_member(node, serves, now);
  }
  /// A closed loop starts no more than `count` operations in all, until the limit is raised.
  void limit_operations(std::uint64_t count) noexcept { chain_operations_max_ = count; }

  /// When there is something to do next, if no answer comes before.
  [[nodiscard]] TimePoint next_wake() const noexcept;
  /// Whether answers may lie until `next_wake`. An open loop that soon sends again anyway need not
  /// wake up for them, where their latency does not depend on when they are read. Not for bursts
  /// on shared connections, since responses that are read together have one timestamp.
  [[nodiscard]] bool answers_may_wait() const noexcept;
  /// Everything scheduled has been handled, and answered or given up.
  [[nodiscard]] bool finished() const noexcept { return finished_; }

  /// Schedules nothing more (the user interrupted); the window ends here.
  void stop(TimePoint now) noexcept;
  /// Ends the drain at once. What is unanswered is unknown.
  void abandon(TimePoint now);

  // The driver's reports, through CompletionSink.
  void complete(const Completion& completion, const Arrival& arrival) noexcept;
  void link_up(std::uint32_t node, TimePoint now) noexcept { leaders_.link_up(node, now); }
  void link_down(std::uint32_t node, TimePoint now) noexcept;
  void link_degraded(std::uint32_t node, TimePoint now) noexcept {
    leaders_.link_degraded(node, now);
  }
  void driver_needs_polls() noexcept { driver_needs_polls_ = true; }
  void driver_waits_for(Wait wait) noexcept { driver_wait_ = wait; }
  /// Where an attempt went; kNoNode if it is over.
  [[nodiscard]] int node_of(OperationId id) const noexcept;
  /// REQUIRES: the attempt is not over.
  [[nodiscard]] TimePoint due_time_of(OperationId id) const noexcept;
  void bad_stamp() noexcept { ++facts_.bad_stamps; }
  [[nodiscard]] TimeSource& clock() noexcept { return clock_; }
  [[nodiscard]] TimePoint last_arrival() const noexcept { return last_arrival_; }
  void arrived(TimePoint now) noexcept { last_arrival_ = now; }

  [[nodiscard]] const WorkerFacts& facts() const noexcept { return facts_; }
  /// All that is known beside the intervals. REQUIRES: `finished`.
  [[nodiscard]] WorkerTotals totals() const;
  [[nodiscard]] Window window() const noexcept { return window_; }
  /// Null in a closed loop.
  [[nodiscard]] const ArrivalSchedule* schedule() const noexcept {
    return cursor_ ? &cursor_->schedule() : nullptr;
  }
  [[nodiscard]] const InFlightTable& table() const noexcept { return table_; }
  LatencyRecorder& recorder() noexcept { return recorder_; }
  [[nodiscard]] const LatencyRecorder& recorder() const noexcept { return recorder_; }

  // Readable from any thread: the state as of the worker's last turn.
  [[nodiscard]] std::uint32_t in_flight() const noexcept {
    return published_in_flight_.load(std::memory_order_relaxed);
  }
  [[nodiscard]] std::uint64_t completed() const noexcept {
    return published_ok_.load(std::memory_order_relaxed);
  }
  /// When the latest acknowledged write was sent; of a load without writes, the latest read.
  [[nodiscard]] TimePoint served_at() const noexcept {
    return served_at_.load(std::memory_order_relaxed);
  }
  /// Has the worker's thread call `stop`.
  void ask_to_stop() noexcept { is_asked_to_stop_.store(true, std::memory_order_relaxed); }
  [[nodiscard]] bool is_asked_to_stop() const noexcept {
    return is_asked_to_stop_.load(std::memory_order_relaxed);
  }
  /// Only its last section may be used from another thread.
  [[nodiscard]] const AnswerPauses& pauses() const noexcept { return pauses_; }
  /// Sum of the reported latency of all completed operations, in ns.
  [[nodiscard]] std::uint64_t latency_sum_ns() const noexcept {
    return published_latency_ns_.load(std::memory_order_relaxed);
  }

 private:
  // How many operations one turn hands to the driver: enough for a send to carry many,
  // few enough that answers are read again within microseconds.
  static constexpr std::size_t kBatchMax = 256;
  static constexpr std::size_t kResumptionsMax = 1024;
  // No turn is that long by itself: the worker was stopped, throttled, or had no core.
  static constexpr Duration kPause = std::chrono::milliseconds{10};
  // A shorter gap than that can still be much of a stall.
  static constexpr Duration kNotedGap = std::chrono::milliseconds{2};

  void admit_scheduled(TimePoint now);
  void admit_chains(TimePoint now);
  void admit(std::uint64_t k, Duration offset, bool first_of_burst, TimePoint now);
  Tally& tally_in_mix(Interval& interval, std::uint64_t k, bool& is_read) const;
  [[nodiscard]] Drop drop_at_cap(TimePoint intended, TimePoint now) const noexcept;
  void note_window_start(TimePoint now) noexcept;
  void note_pause(TimePoint now, Duration length) noexcept;
  /// Returns whether the response shows that the cluster is in service.
  bool note_balanced(const Slot& slot, Duration response) noexcept;
  void note_shared_stamp(const Slot& slot, TimePoint stamp) noexcept;
  void note_resumption(const Slot& slot, TimePoint came) noexcept;
  void time_out(std::uint32_t slot, TimePoint now);
  std::span<const Operation> offer(TimePoint now);
  void offer_balanced(int leader, std::size_t leader_limit, TimePoint now);
  void end_balancing(Slot& slot) noexcept;
  void give_up_stranded(TimePoint now);
  void redirect(std::uint32_t slot, int hint, TimePoint now) noexcept;
  void resend(std::uint32_t slot, TimePoint now) noexcept;
  void note_wait(Wait wait, TimePoint now) noexcept {
    wait_ = wait;
    waited_at_ = now;
  }
  void book_wait(const Slot& slot, TimePoint now) noexcept;
  void put_in_batch(std::uint32_t slot, int node);
  void prepare_by_hook(Operation& operation, const Slot& slot);
  void take_back_rest() noexcept;
  void mark_sent(std::uint32_t slot) noexcept;
  void expire(TimePoint now);
  void drain(TimePoint now);
  [[nodiscard]] bool schedule_over(TimePoint now) const noexcept {
    return stopped_ || (cursor_ ? cursor_->done() : now - start_ >= window_.end);
  }
  [[nodiscard]] bool something_waits() const noexcept {
    return !retry_.empty() || !table_.unsent().empty();
  }

  // The four ways an operation can end, and when. Each frees its slot.
  void end_ok(std::uint32_t slot, const Completion& completion, const Arrival& arrival) noexcept;
  void end_rejected(std::uint32_t slot, Reason reason, TimePoint now) noexcept;
  void end_unknown(std::uint32_t slot, Unknown kind, TimePoint now) noexcept;
  void end_dropped(std::uint32_t slot, Drop drop, TimePoint now) noexcept;
  void end_waiting(std::uint32_t slot, TimePoint now) noexcept;
  void release_failed(std::uint32_t slot, Outcome outcome, Reason reason, TimePoint now) noexcept;
  void release(std::uint32_t slot, TimePoint now) noexcept;

  WorkerOptions options_;
  TimeSource& clock_;
  Workload workload_;
  InFlightTable table_;
  LeaderTracker leaders_;
  std::unique_ptr<Balancer> balancer_;  ///< Null if everything goes to the leader.
  std::optional<WriteNumberer> numberer_;
  std::optional<SwapChains> chains_;
  LatencyRecorder recorder_;
  AnswerPauses pauses_;
  std::optional<ScheduleCursor> cursor_;  ///< None in a closed loop.
  Window window_;

  std::vector<SlotLink> retry_links_;
  SlotList retry_;                ///< Rejected and to be sent again; go before the table's unsent.
  std::vector<Operation> batch_;  ///< Room for `kBatchMax`, of which `batch_size_` are offered.
  std::size_t batch_size_ = 0;
  std::size_t batch_sent_ = 0;  ///< Those of it that the driver has taken.
  TimePoint handed_over_;       ///< The moment before the driver is offered what is left of it.
  std::uint32_t batch_number_ = 0;
  bool dated_ = false;          ///< The latest answer was: see Arrival.
  bool back_pressure_ = false;  ///< The driver did not take all of the last batch.
  bool driver_needs_polls_ = false;
  Wait driver_wait_ = Wait::kSendBuffer;    ///< What the driver has said of the present batch.
  Wait wait_ = Wait::kLeader;               ///< The latest reason for which something was not sent,
  TimePoint waited_at_ = TimePoint::min();  ///< and when.
  bool turn_busy_ = false;
  bool stopped_ = false;
  bool finished_ = false;

  TimePoint start_;
  std::uint64_t chain_operations_ = 0;  ///< Operations begun in a closed loop.
  std::uint64_t chain_operations_max_ = std::numeric_limits<std::uint64_t>::max();
  TimePoint review_at_ = kNever;  ///< When to look for requests stranded at a former leader.
  TimePoint drain_end_ = kNever;
  TimePoint last_arrival_;
  TimePoint turn_start_;
  TimePoint unwatched_since_;        ///< The previous poll, plus the intentional wait after it.
  TimePoint last_stamp_;             ///< The kernel timestamp of the latest ok response.
  TimePoint unblocked_at_ = kNever;  ///< By a timeout, since the latest ok response.
  int serving_ = options_.leader;    ///< The leader as of the latest ok response.
  std::vector<Resumption> resumptions_;
  PauseList own_pauses_;
  WorkerFacts facts_;
  std::vector<Histogram> response_by_node_;  ///< In the window; only with SendTo::kAll.
  std::uint64_t latency_sum_ns_ = 0;

  std::atomic<std::uint32_t> published_in_flight_{0};
  std::atomic<std::uint64_t> published_ok_{0};
  std::atomic<std::uint64_t> published_latency_ns_{0};
  std::atomic<TimePoint> served_at_{TimePoint::min()};
  std::atomic<bool> is_asked_to_stop_{false};
};

// Inline, since a spinning worker does little else.
inline void Worker::begin_turn(TimePoint now, Duration waited) {
  unwatched_since_ = turn_start_ + waited;
  const Duration gap = now - unwatched_since_;
  if (gap >= kNotedGap) [[unlikely]] {
    note_pause(now, gap);
  }
  if (window_.contains(now - start_)) {
    recorder_.turn_gap().record(gap);
    facts_.looped += now - turn_start_;
    if (turn_busy_) {
      facts_.busy += gap;
    }
  }
  turn_start_ = now;
  turn_busy_ = false;
}

inline void Worker::end_turn(TimePoint now) {
  recorder_.hand_over();
  if (schedule_over(now) && !finished_) [[unlikely]] {
    drain(now);
  }
  published_in_flight_.store(table_.size(), std::memory_order_relaxed);
  published_ok_.store(facts_.acknowledged, std::memory_order_relaxed);
  published_latency_ns_.store(latency_sum_ns_, std::memory_order_relaxed);
}

}  // namespace raftperf::load
