// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "base/check.h"
#include "load/latency_recorder.h"
#include "load/leader_tracker.h"
#include "load/operation.h"
#include "load/time.h"
#include "workload/arrival_schedule.h"

namespace raftperf::load {

inline constexpr std::uint32_t kNoSlot = 0xFFFFFFFF;

/// One operation between its due instant and its end, and what its slot remembers.
struct Slot {
  enum class State : std::uint8_t {
    kFree,
    kWaiting,  ///< Due, not (or, after a rejection, no longer) with the driver.
    kOffered,  ///< In the batch that the driver is being asked to take.
    kSent,     ///< With the driver; an answer is awaited.
  };

  TimePoint intended_start;
  TimePoint first_attempt;  ///< When the load generator first handled it.
  TimePoint handed_over;    ///< The moment before the driver was given what it took first.
  TimePoint deadline;       ///< Counts from `handed_over`, before that from `first_attempt`.
  std::uint64_t k = 0;
  std::uint64_t generation = 0;  ///< Raised with every attempt: an old answer finds no slot.
  std::uint64_t last_known = 0;  ///< The last known value of the slot's key; outlives operations.
  Interval* interval = nullptr;  ///< The second that it is due in.
  Tally* tally = nullptr;        ///< Of that one, where it is booked.
  std::uint32_t node = 0;        ///< Where the present attempt went.
  State state = State::kFree;
  bool sent_once = false;
};

struct SlotLink {
  std::uint32_t next = kNoSlot;
  std::uint32_t previous = kNoSlot;
};

/// Doubly linked list of slots, threaded through an array of links that lists can share
/// as long as no slot is in two of them; O(1) everywhere.
class SlotList {
 public:
  /// `links` must outlive the list and not move.
  explicit SlotList(std::vector<SlotLink>& links) noexcept : links_(links.data()) {}

  [[nodiscard]] bool empty() const noexcept { return head_ == kNoSlot; }
  [[nodiscard]] std::uint32_t front() const noexcept { return head_; }
  [[nodiscard]] std::uint32_t next(std::uint32_t slot) const noexcept { return links_[slot].next; }

  void push_back(std::uint32_t slot) noexcept {
    links_[slot] = {.next = kNoSlot, .previous = tail_};
    (tail_ == kNoSlot ? head_ : links_[tail_].next) = slot;
    tail_ = slot;
  }

  void remove(std::uint32_t slot) noexcept {
    const SlotLink link = links_[slot];
    (link.previous == kNoSlot ? head_ : links_[link.previous].next) = link.next;
    (link.next == kNoSlot ? tail_ : links_[link.next].previous) = link.previous;
  }

 private:
  SlotLink* links_;
  std::uint32_t head_ = kNoSlot;
  std::uint32_t tail_ = kNoSlot;
};

/// A fixed number of preallocated slots: the unanswered operations of one worker.
/// Its size is the in-flight cap. Two lists order the slots by deadline, since a
/// deadline is a constant time after the first attempt or after the first send.
/// The path of every operation is inline: it is a large part of what the load generator costs.
class InFlightTable {
 public:
  /// REQUIRES: 1 <= slots <= OperationId::kSlotsMax.
  explicit InFlightTable(std::uint32_t slots)
      : slots_(slots), links_(slots), unsent_(links_), sent_(links_) {
    CHECK(slots >= 1);
    CHECK(slots <= OperationId::kSlotsMax);
    free_.reserve(slots);
    for (std::uint32_t slot = slots; slot > 0; --slot) {
      free_.push_back(slot - 1);
    }
  }
  InFlightTable(const InFlightTable&) = delete;
  InFlightTable& operator=(const InFlightTable&) = delete;

  [[nodiscard]] bool full() const noexcept { return free_.empty(); }
  [[nodiscard]] std::uint32_t size() const noexcept {
    return capacity() - static_cast<std::uint32_t>(free_.size());
  }
  [[nodiscard]] std::uint32_t capacity() const noexcept {
    return static_cast<std::uint32_t>(slots_.size());
  }

  /// Takes the free slot that was freed last and puts it among the unsent. In a closed
  /// loop a free slot is a chain whose last answer has come, so any of them will do.
  /// REQUIRES: !full().
  std::uint32_t take() noexcept {
    const std::uint32_t slot = free_.back();
    free_.pop_back();
    slots_[slot].state = Slot::State::kWaiting;
    slots_[slot].sent_once = false;
    unsent_.push_back(slot);
    return slot;
  }

  /// The first actual send: from now on the deadline is `deadline`. REQUIRES: unsent.
  void mark_sent(std::uint32_t slot, TimePoint deadline) noexcept {
    slots_[slot].sent_once = true;
    slots_[slot].deadline = deadline;
    unsent_.remove(slot);
    sent_.push_back(slot);
  }

  void release(std::uint32_t slot) noexcept {
    Slot& released = slots_[slot];
    (released.sent_once ? sent_ : unsent_).remove(slot);
    released.state = Slot::State::kFree;
    ++released.generation;
    free_.push_back(slot);
  }

  /// The slot of a sent attempt, or kNoSlot if that attempt is over.
  [[nodiscard]] std::uint32_t find_sent(OperationId id) const noexcept {
    const std::uint32_t slot = id.slot();
    const bool sent = slot < slots_.size() && slots_[slot].state == Slot::State::kSent &&
                      OperationId(slot, slots_[slot].generation) == id;
    return sent ? slot : kNoSlot;
  }

  /// Due and never sent, and sent and unanswered: each in the order of its deadlines.
  [[nodiscard]] const SlotList& unsent() const noexcept { return unsent_; }
  [[nodiscard]] const SlotList& sent() const noexcept { return sent_; }

  [[nodiscard]] Slot& operator[](std::uint32_t slot) noexcept { return slots_[slot]; }
  [[nodiscard]] const Slot& operator[](std::uint32_t slot) const noexcept { return slots_[slot]; }

 private:
  std::vector<Slot> slots_;
  std::vector<std::uint32_t> free_;
  std::vector<SlotLink> links_;
  SlotList unsent_;
  SlotList sent_;
};

enum class LoadMode : std::uint8_t {
  kClosed,  ///< A reply triggers the next operation of its chain.
  kOpen,    ///< The schedule does; replies change nothing about it.
};

enum class NoLeaderPolicy : std::uint8_t {
  kHold,  ///< A due operation takes a slot and waits, its clock running.
  kDrop,  ///< It is dropped at once, which hides the outage from the latencies.
};

enum class SendStamp : std::uint8_t {
  kOperation,  ///< One clock read for the first attempt of each operation.
  kBatch,      ///< One for all that are handed to the driver together.
};

struct WorkerOptions {
  LoadMode mode = LoadMode::kOpen;
  Stripe stripe;
  std::uint32_t slots = 1;  ///< This worker's share of MAX_INFLIGHT, or of the chains.
  Window window;
  WorkloadOptions workload;
  Duration timeout = std::chrono::seconds{5};  ///< From the first actual send.
  Duration drain = std::chrono::seconds{5};    ///< Never below `timeout`.
  NoLeaderPolicy no_leader = NoLeaderPolicy::kHold;
  SendStamp send_stamp = SendStamp::kOperation;
  std::uint32_t nodes = 1;
  int leader = kNoNode;  ///< Who leads at the start, if it is known.

  /// The longest latency that can occur when nothing goes wrong, doubled, since a client
  /// that is stopped for a while must still find its values recorded.
  [[nodiscard]] Duration range_max() const noexcept;
};

class Arrival;  // completion_sink.h
struct WorkerTotals;

/// What one worker decides, without its thread, its driver and its clock: which
/// operations are due, which of them go out, how each ended. run/turn.h joins it with a
/// driver; on simulated time a scenario test does. All methods are for one thread but
/// those of the last section.
///
/// A turn: `begin_turn`, poll the driver (which completes through CompletionSink),
/// `take_reconnect`, `due` -> driver -> `accepted`, `end_turn`.
class Worker final {
 public:
  /// `schedule` is null in a closed loop; it must outlive the worker, as the clock must.
  Worker(const WorkerOptions& options, const ArrivalSchedule* schedule, TimeSource& clock);

  /// Everything is relative to `start` from now on.
  void start(TimePoint start) noexcept;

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
    leaders_.told(node, term, now);
  }

  /// When there is something to do next, if no answer comes before.
  [[nodiscard]] TimePoint next_wake() const noexcept;
  /// Whether answers may lie until `next_wake`. An open loop that soon sends again anyway need not
  /// wake up for them, where their latency does not depend on when they are read. Not in bursts:
  /// answers of one burst come one after the other on one connection, and what is read together
  /// has one date.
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
  void link_down(std::uint32_t node, TimePoint now) noexcept { leaders_.link_down(node, now); }
  void link_degraded(std::uint32_t node, TimePoint now) noexcept {
    leaders_.link_degraded(node, now);
  }
  void bad_stamp() noexcept { ++facts_.bad_stamps; }
  [[nodiscard]] TimeSource& clock() noexcept { return clock_; }
  [[nodiscard]] TimePoint last_arrival() const noexcept { return last_arrival_; }
  void arrived(TimePoint now) noexcept { last_arrival_ = now; }

  /// What is known beside books and histograms. Whole once `finished`.
  struct Facts {
    std::uint64_t late_replies = 0;  ///< Answers after the operation's deadline.
    std::uint64_t bad_stamps = 0;    ///< Arrivals a driver dated before the send or after now.
    std::optional<std::uint32_t> unanswered_at_window_start;
    /// Due for more than 1 ms and not sent.
    std::optional<std::uint32_t> unsent_at_window_start;
    std::uint64_t acknowledged = 0;  ///< Ok in the whole run, warm-up included.
    Duration busy{0};                ///< Time of turns that had something to do, inside the window.
    Duration looped{0};              ///< Time of all turns inside the window, waits included.
    Duration paused{0};              ///< Time inside the window in which it did not run at all.
    /// The time for which operations waited or were under way, those of all added up; only
    /// what lies inside the window.
    Duration under_way{0};
    std::uint64_t due_in_second_half = 0;  ///< Of the window.
  };
  [[nodiscard]] const Facts& facts() const noexcept { return facts_; }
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
  /// Sum of the reported latency of all completed operations, in ns.
  [[nodiscard]] std::uint64_t latency_sum_ns() const noexcept {
    return published_latency_ns_.load(std::memory_order_relaxed);
  }

 private:
  void admit_scheduled(TimePoint now);
  void admit_chains(TimePoint now);
  void admit(std::uint64_t k, Duration offset, bool first_of_burst, TimePoint now);
  [[nodiscard]] Drop drop_at_cap(TimePoint intended, TimePoint now) const noexcept;
  void note_window_start(TimePoint now) noexcept;
  void note_pause(TimePoint now, Duration length) noexcept;
  std::span<const Operation> offer(TimePoint now);
  void put_in_batch(std::uint32_t slot, int node);
  void mark_sent(std::uint32_t slot) noexcept;
  void expire(TimePoint now);
  void finish_if_over(TimePoint now);
  [[nodiscard]] bool schedule_over(TimePoint now) const noexcept;
  [[nodiscard]] bool something_waits() const noexcept {
    return !retry_.empty() || !table_.unsent().empty();
  }

  // The four ways an operation can end, and when. Each frees its slot.
  void end_ok(std::uint32_t slot, const Completion& completion, const Arrival& arrival) noexcept;
  void end_rejected(std::uint32_t slot, Reason reason, TimePoint now) noexcept;
  void end_unknown(std::uint32_t slot, Unknown kind, TimePoint now) noexcept;
  void end_dropped(std::uint32_t slot, Drop drop, TimePoint now) noexcept;
  void end_waiting(std::uint32_t slot, TimePoint now) noexcept;
  void release(std::uint32_t slot, TimePoint now) noexcept;

  WorkerOptions options_;
  TimeSource& clock_;
  Workload workload_;
  InFlightTable table_;
  LeaderTracker leaders_;
  LatencyRecorder recorder_;
  std::optional<ScheduleCursor> cursor_;  ///< None in a closed loop.
  Window window_;

  std::vector<SlotLink> retry_links_;
  SlotList retry_;  ///< Rejected and to be sent again; go before the table's unsent.
  std::vector<Operation> batch_;
  std::size_t batch_sent_ = 0;  ///< Those of it that the driver has taken.
  TimePoint handed_over_;       ///< The moment before the driver is offered what is left of it.
  std::uint32_t batch_number_ = 0;
  bool dated_ = false;          ///< The latest answer was: see Arrival.
  bool back_pressure_ = false;  ///< The driver did not take all of the last batch.
  bool turn_busy_ = false;
  bool stopped_ = false;
  bool finished_ = false;

  TimePoint start_;
  std::uint64_t chain_operations_ = 0;  ///< Operations begun in a closed loop.
  TimePoint drain_end_ = kNever;
  TimePoint last_arrival_;
  TimePoint turn_start_;
  Facts facts_;
  std::uint64_t latency_sum_ns_ = 0;

  std::atomic<std::uint32_t> published_in_flight_{0};
  std::atomic<std::uint64_t> published_ok_{0};
  std::atomic<std::uint64_t> published_latency_ns_{0};
};

/// What a finished worker knows beside its intervals.
struct WorkerTotals {
  explicit WorkerTotals(Duration range_max) : turn_gap(range_max) {}

  Worker::Facts facts;
  Window window;
  std::uint32_t slots = 0;
  std::uint64_t completed_in_window = 0;
  std::uint64_t completed_in_second_half = 0;
  std::vector<Window> pauses;              ///< Between ok answers, see AnswerPauses.
  std::vector<std::uint64_t> completions;  ///< Ok answers in each second, from this one on.
  std::int64_t completions_first = 0;
  Histogram turn_gap;
};

}  // namespace raftperf::load
