// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

#include "base/check.h"
#include "load/latency_recorder.h"
#include "workload/operation.h"
#include "workload/time.h"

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
  bool is_read = false;
  bool balanced = false;     ///< The Balancer chose `node`, whoever leads.
  std::uint8_t resends = 0;  ///< Unprocessed attempts in a row; valid once `sent_once`.
  bool is_unproven = false;  ///< One of them may have been applied after all.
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
  [[nodiscard]] std::uint32_t back() const noexcept { return tail_; }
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
  /// The first `rotating` slots are used in turn, and the others only while these are taken.
  /// REQUIRES: 1 <= slots <= OperationId::kSlotsMax, rotating <= slots.
  explicit InFlightTable(std::uint32_t slots, std::uint32_t rotating = 0)
      : slots_(slots),
        links_(slots),
        unsent_(links_),
        sent_(links_),
        rotation_(links_),
        capacity_(slots),
        rotating_(rotating) {
    CHECK(slots >= 1);
    CHECK(slots <= OperationId::kSlotsMax);
    free_.resize(slots);
    for (std::uint32_t slot = 0; slot < rotating; ++slot) {
      rotation_.push_back(slot);
    }
    for (std::uint32_t slot = slots; slot > rotating; --slot) {
      free_[free_count_++] = slot - 1;
    }
  }
  InFlightTable(const InFlightTable&) = delete;
  InFlightTable& operator=(const InFlightTable&) = delete;

  [[nodiscard]] bool full() const noexcept { return size_ == capacity_; }
  [[nodiscard]] std::uint32_t size() const noexcept { return size_; }
  [[nodiscard]] std::uint32_t capacity() const noexcept { return capacity_; }

  /// Takes a free slot and puts it among the unsent. In a closed
  /// loop a free slot is a chain whose last answer has come, so any of them will do.
  /// REQUIRES: !full().
  std::uint32_t take() noexcept {
    std::uint32_t slot = rotation_.front();
    if (slot != kNoSlot) {
      rotation_.remove(slot);
    } else {
      slot = free_[--free_count_];
    }
    ++size_;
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
    --size_;
    if (slot < rotating_) {
      rotation_.push_back(slot);
    } else {
      free_[free_count_++] = slot;
    }
  }

  /// The slot of a sent attempt, or kNoSlot if that attempt is over.
  [[nodiscard]] std::uint32_t find_sent(OperationId id) const noexcept {
    const std::uint32_t slot = id.slot();
    const bool sent = slot < capacity_ && slots_[slot].state == Slot::State::kSent &&
                      OperationId(slot, slots_[slot].generation) == id;
    return sent ? slot : kNoSlot;
  }

  /// The earliest deadline of all operations, or kNever.
  [[nodiscard]] TimePoint next_deadline() const noexcept {
    const TimePoint of_sent = sent_.empty() ? kNever : slots_[sent_.front()].deadline;
    return unsent_.empty() ? of_sent : std::min(of_sent, slots_[unsent_.front()].deadline);
  }

  /// Due and never sent, and sent and unanswered: each in the order of its deadlines.
  [[nodiscard]] const SlotList& unsent() const noexcept { return unsent_; }
  [[nodiscard]] const SlotList& sent() const noexcept { return sent_; }

  [[nodiscard]] Slot& operator[](std::uint32_t slot) noexcept { return slots_[slot]; }
  [[nodiscard]] const Slot& operator[](std::uint32_t slot) const noexcept { return slots_[slot]; }

 private:
  std::vector<Slot> slots_;
  std::vector<std::uint32_t> free_;  ///< A stack of `free_count_` slots.
  std::size_t free_count_ = 0;
  std::vector<SlotLink> links_;
  SlotList unsent_;
  SlotList sent_;
  SlotList rotation_;  ///< The free ones among the rotating slots.
  std::uint32_t capacity_;
  std::uint32_t rotating_;
  std::uint32_t size_ = 0;
};

}  // namespace raftperf::load
