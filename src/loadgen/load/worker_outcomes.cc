// SPDX-License-Identifier: Apache-2.0
//
// How a worker's operations end: responses, redirects and timeouts.
#include <algorithm>
#include <utility>

#include "load/balancer.h"
#include "load/completion_sink.h"
#include "load/operation_hook.h"
#include "load/worker.h"

namespace raftperf::load {
namespace {

// A former leader that is still connected to the cluster responds sooner than this.
constexpr Duration kStrandedAfter = std::chrono::milliseconds{100};
constexpr Duration kReviewEvery = std::chrono::milliseconds{10};
// Responses may wait this long on purpose, and a busy turn can take as long.
constexpr Duration kArrivalErrorMin = std::chrono::microseconds{250};
// A backlog can meet the end of several connections in a row. A server that refuses an operation
// more often than this is shedding load.
constexpr std::uint8_t kResendsMax = 32;
// A read may be repeated although it was served. A write is repeated once: RFC 9110, 9.2.2.
constexpr std::uint8_t kUnprovenResendsOfRead = 5;

Unknown unknown_by(Reason reason) noexcept {
  switch (reason) {
    case Reason::kTimeout:
      return Unknown::kTimeout;
    case Reason::kLost:
    case Reason::kUnprocessed:
      return Unknown::kConnectionLost;
    default:
      return Unknown::kAmbiguousReply;
  }
}

}  // namespace

[[gnu::flatten]] void Worker::complete(const Completion& completion,
                                       const Arrival& arrival) noexcept {
  turn_busy_ = true;
  dated_ = arrival.dated();
  const TimePoint now = arrival.read();
  const std::uint32_t index = table_.find_sent(completion.id);
  if (index == kNoSlot) {
    ++facts_.late_replies;
    if (completion.outcome == Outcome::kOk) {
      leaders_.answered_late(now);
    }
    return;
  }
  Slot& slot = table_[index];
  switch (completion.outcome) {
    [[likely]] case Outcome::kOk : end_ok(index, completion, arrival);
    return;
    case Outcome::kUnknown:
      // Not where operations are checked individually, since it could be applied twice.
      if (completion.reason == Reason::kUnprocessed && !options_.hook && !numberer_ &&
          (slot.is_read ? slot.resends < kUnprovenResendsOfRead : !slot.is_unproven)) {
        ++slot.tally->counts.resent_unproven;
        slot.is_unproven = true;
        resend(index, now);
        return;
      }
      if (completion.reason == Reason::kAmbiguous) {
        leaders_.failed(slot.node, now);
      }
      end_unknown(index, unknown_by(completion.reason), now);
      return;
    case Outcome::kRejected:
      if (completion.reason == Reason::kUnprocessed) {
        resend(index, now);
        return;
      }
      if (completion.reason != Reason::kNotLeader) {
        if (completion.reason == Reason::kApplyFailed) {
          leaders_.answered(slot.node, now);  // it came out of the log
        } else {
          leaders_.failed(slot.node, now);
        }
        end_rejected(index, completion.reason, now);
        return;
      }
      redirect(index, completion.leader_hint, now);
      return;
  }
}

[[gnu::noinline]] void Worker::redirect(std::uint32_t index, int hint, TimePoint now) noexcept {
  Slot& slot = table_[index];
  ++slot.tally->counts.redirects;
  if (options_.send_to == SendTo::kGiven) {
    end_rejected(index, Reason::kNotLeader, now);
    return;
  }
  if (slot.balanced) {
    balancer_->redirected(slot.node, now);
    end_balancing(slot);
  }
  leaders_.rejected(slot.node, hint, now);
  slot.resends = 0;
  slot.state = Slot::State::kWaiting;
  retry_.push_back(index);
}

[[gnu::noinline]] void Worker::resend(std::uint32_t index, TimePoint now) noexcept {
  Slot& slot = table_[index];
  if (slot.resends == kResendsMax) {
    end_rejected(index, Reason::kUnprocessed, now);
    return;
  }
  ++slot.resends;
  ++slot.tally->counts.resent;
  end_balancing(slot);
  slot.state = Slot::State::kWaiting;
  retry_.push_back(index);
}

// A crash closes connections as a reload does, but leaves nobody to take the request again.
void Worker::link_down(std::uint32_t node, TimePoint now) noexcept {
  leaders_.link_down(node, now);
  for (std::uint32_t next = retry_.front(); next != kNoSlot;) {
    const std::uint32_t index = std::exchange(next, retry_.next(next));
    if (const Slot& slot = table_[index]; slot.is_unproven && slot.node == node) {
      retry_.remove(index);
      end_unknown(index, Unknown::kConnectionLost, now);
    }
  }
}

int Worker::node_of(OperationId id) const noexcept {
  const std::uint32_t index = table_.find_sent(id);
  return index == kNoSlot ? kNoNode : static_cast<int>(table_[index].node);
}

TimePoint Worker::due_time_of(OperationId id) const noexcept {
  return table_[table_.find_sent(id)].intended_start;
}

void Worker::expire(TimePoint now) {
  for (std::uint32_t slot = table_.sent().front(); slot != kNoSlot && table_[slot].deadline <= now;
       slot = table_.sent().front()) {
    if (table_[slot].state == Slot::State::kSent) {
      time_out(slot, now);
    } else {
      end_waiting(slot, now);
    }
  }
  for (std::uint32_t slot = table_.unsent().front();
       slot != kNoSlot && table_[slot].deadline <= now; slot = table_.unsent().front()) {
    end_waiting(slot, now);
  }
}

[[gnu::noinline]] void Worker::time_out(std::uint32_t index, TimePoint now) {
  const int leader = leaders_.leader();
  const bool had_no_slot = table_.full() && table_.unsent().empty() &&
                           now - table_[table_.sent().back()].handed_over >= kOutageMin;
  const TimePoint sent = table_[index].handed_over;
  facts_.silent_timeouts += last_arrival_ <= sent + (now - sent) / 2 ? 1U : 0U;
  leaders_.timed_out(table_[index].node, sent, now);
  if (had_no_slot || (options_.send_to == SendTo::kLeader && leaders_.leader() != leader)) {
    unblocked_at_ = now;
  }
  end_unknown(index, Unknown::kTimeout, now);
}

// An isolated leader keeps its connections and never responds. If its requests kept their slots
// until the timeout, the new leader would get no load, and the outage would be our own.
void Worker::give_up_stranded(TimePoint now) {
  const int leader = leaders_.leader();
  const auto is_elsewhere = [leader](const Slot& slot) {
    return slot.state == Slot::State::kSent && !slot.balanced &&
           static_cast<int>(slot.node) != leader;
  };
  const SlotList& sent = table_.sent();
  std::uint32_t elsewhere = 0;
  std::uint32_t stranded = 0;
  for (std::uint32_t index = sent.front(); index != kNoSlot; index = sent.next(index)) {
    if (is_elsewhere(table_[index])) {
      ++elsewhere;
      stranded += now - table_[index].handed_over >= kStrandedAfter ? 1U : 0U;
    }
  }
  // Fewer leave room for the load, and may still get a definite response.
  review_at_ = 2 * elsewhere >= table_.capacity() ? now + kReviewEvery : kNever;
  if (leader == kNoNode || 2 * stranded < table_.capacity()) {
    return;
  }
  for (std::uint32_t next = sent.front(); next != kNoSlot;) {
    const std::uint32_t index = std::exchange(next, sent.next(next));
    if (is_elsewhere(table_[index])) {
      end_unknown(index, Unknown::kTimeout, now);
    }
  }
}

void Worker::end_ok(std::uint32_t index, const Completion& completion,
                    const Arrival& arrival) noexcept {
  Slot& slot = table_[index];
  Tally& tally = *slot.tally;
  ++tally.books.ok;
  if (slot.is_read) {
    tally.counts.misses += completion.missing ? 1U : 0U;
    if (options_.workload.read_percent == 100) {
      served_at_.store(slot.handed_over, std::memory_order_relaxed);
    }
  } else {
    served_at_.store(slot.handed_over, std::memory_order_relaxed);
    tally.counts.mismatches += completion.reason == Reason::kMismatch ? 1U : 0U;
    slot.last_known = completion.value;
    if (chains_ && completion.reason == Reason::kMismatch) [[unlikely]] {
      chains_->mismatched(index, workload_.value(slot.k), completion.value,
                          arrival.read() - start_);
    } else if (chains_) {
      chains_->swapped(index, workload_.value(slot.k));
    }
  }
  TimePoint came = arrival.time();
  if (came < slot.handed_over) [[unlikely]] {
    ++facts_.bad_stamps;
    came = slot.handed_over;
  }
  // A client of a closed loop waits until it has the answer: what it waits for is no shorter
  // because the load generator was late. That it was is judged by the read delay.
  const Duration response = (cursor_ ? came : arrival.read()) - slot.intended_start;
  tally.histograms.response.record(response);
  tally.histograms.service.record(came - slot.handed_over);
  if (arrival.dated()) {
    tally.histograms.read_delay.record(arrival.read() - came);
    if (std::exchange(last_stamp_, came) == came && came - unwatched_since_ > kArrivalErrorMin)
        [[unlikely]] {
      note_shared_stamp(slot, came);
    }
  }
  recorder_.completed_at(came - start_);
  if (balancer_ != nullptr && !note_balanced(slot, response)) {
    pauses_.answered_without_service(slot.intended_start - start_, came - start_);
  } else {
    leaders_.answered(slot.node, arrival.read());
    pauses_.answered(came - start_, [&] {
      return AnswerPauses::Answer{.due = slot.intended_start - start_,
                                  .in_flight = table_.size(),
                                  .answered_before = facts_.acknowledged,
                                  .has_backlog = cursor_.has_value()};
    });
    if (leaders_.leader() != serving_ || unblocked_at_ != kNever) [[unlikely]] {
      note_resumption(slot, came);
    }
  }
  latency_sum_ns_ += static_cast<std::uint64_t>(response.count());
  ++facts_.acknowledged;
  if (options_.hook != nullptr) {
    options_.hook->ended(completion, slot.handed_over, arrival.read());
  }
  release(index, arrival.read());
}

[[gnu::noinline]] void Worker::note_resumption(const Slot& slot, TimePoint came) noexcept {
  const TimePoint unblocked = std::exchange(unblocked_at_, kNever);
  // A response that takes longer has waited for the cluster, for an election say.
  const Duration at_once = std::max(kOutageMin, options_.timeout / 10);
  Resumption resumption{
      .at = came - start_,
      .from = serving_,
      .to = serving_,
      .after_timeout = slot.handed_over >= unblocked && came - unblocked < at_once};
  if (options_.send_to != SendTo::kLeader) {
    serving_ = leaders_.leader();  // Every node has load, so it does not move.
  } else if (static_cast<int>(slot.node) == leaders_.leader()) {
    resumption.to = serving_ = leaders_.leader();
  }
  const bool moved = resumption.from != kNoNode && resumption.from != resumption.to;
  if ((moved || resumption.after_timeout) && resumptions_.size() < kResumptionsMax) {
    resumptions_.push_back(resumption);
  }
}

[[gnu::noinline]] bool Worker::note_balanced(const Slot& slot, Duration response) noexcept {
  if (slot.node < response_by_node_.size() && slot.interval->phase == Phase::kMeasurement) {
    response_by_node_[slot.node].record(response);
  }
  return balancer_->shows_service(slot);
}

// TCP keeps only the newest timestamp of unread data. Of the responses that share it, all but one
// may have arrived at any time since the worker last watched the connection.
[[gnu::noinline]] void Worker::note_shared_stamp(const Slot& slot, TimePoint stamp) noexcept {
  const Duration error = stamp - std::max(unwatched_since_, slot.handed_over);
  if (error > kArrivalErrorMin && slot.interval->phase == Phase::kMeasurement) {
    ++facts_.uncertain_arrivals;
    facts_.arrival_error_max = std::max(facts_.arrival_error_max, error);
  }
}

void Worker::end_rejected(std::uint32_t index, Reason reason, TimePoint now) noexcept {
  Tally& tally = *table_[index].tally;
  ++tally.books.rejected;
  ++tally.counts.rejected_by[static_cast<std::size_t>(reason)];
  release_failed(index, Outcome::kRejected, reason, now);
}

void Worker::end_unknown(std::uint32_t index, Unknown kind, TimePoint now) noexcept {
  ++table_[index].tally->books.unknown[static_cast<std::size_t>(kind)];
  release_failed(index, Outcome::kUnknown, Reason::kAmbiguous, now);
}

void Worker::end_dropped(std::uint32_t index, Drop drop, TimePoint now) noexcept {
  ++table_[index].tally->books.dropped[static_cast<std::size_t>(drop)];
  release_failed(index, Outcome::kRejected, Reason::kBusy, now);
}

void Worker::end_waiting(std::uint32_t index, TimePoint now) noexcept {
  if (table_[index].sent_once) {
    retry_.remove(index);
    end_rejected(index, table_[index].resends > 0 ? Reason::kUnprocessed : Reason::kNotLeader, now);
  } else {
    if (leaders_.leader() != kNoNode) {  // Else the drop itself says what it waited for.
      book_wait(table_[index], now);
    }
    end_dropped(index, leaders_.leader() == kNoNode ? Drop::kNoLeader : Drop::kNotAccepted, now);
  }
}

[[gnu::noinline]] void Worker::release_failed(std::uint32_t index, Outcome outcome, Reason reason,
                                              TimePoint now) noexcept {
  pauses_.failed(table_[index].intended_start - start_, now - start_);
  if (now - table_[index].intended_start < kStallMin || (cursor_ && table_.size() == 1)) {
    pauses_.ended_otherwise();
  }
  if (numberer_) {
    numberer_->failed(index, table_[index].k, outcome, reason);
  }
  // A write that was sent again may have been applied the first time, however it ends.
  if (chains_ && (outcome == Outcome::kUnknown || reason == Reason::kApplyFailed ||
                  table_[index].is_unproven)) {
    chains_->left_open(index, workload_.value(table_[index].k));
  }
  if (options_.hook != nullptr) {
    const Slot& slot = table_[index];
    options_.hook->ended(
        {.id = OperationId(index, slot.generation), .outcome = outcome, .reason = reason},
        slot.handed_over, now);
  }
  release(index, now);
}

void Worker::release(std::uint32_t index, TimePoint now) noexcept {
  Slot& slot = table_[index];
  end_balancing(slot);
  const Duration from = slot.intended_start - start_;
  Duration to = now - start_;
  if (to > window_.end) [[unlikely]] {
    // The client's own lateness counts in full, also where it lasts beyond the window.
    to = std::min(to,
                  from < window_.end ? std::max(window_.end, slot.first_attempt - start_) : from);
  }
  facts_.under_way += std::max(to - std::max(from, window_.start), Duration{0});
  recorder_.settle(*slot.interval);
  table_.release(index);
}

void Worker::end_balancing(Slot& slot) noexcept {
  if (slot.balanced) {
    slot.balanced = false;
    balancer_->release(slot.node);
  }
}

}  // namespace raftperf::load
