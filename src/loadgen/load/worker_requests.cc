// SPDX-License-Identifier: Apache-2.0
//
// The request side of a worker: admits due operations and offers them to the driver.
#include <algorithm>
#include <utility>

#include "base/check.h"
#include "load/balancer.h"
#include "load/operation_hook.h"
#include "load/worker.h"

namespace raftperf::load {
namespace {

// How many due operations one turn admits or drops, so that catching up after a pause
// does not keep the worker from reading answers.
constexpr std::size_t kAdmitMax = 1024;
constexpr Duration kRigLate = std::chrono::milliseconds{1};

}  // namespace

// Flattened, like the other entry points of every operation; rare work is marked noinline.
[[gnu::flatten]] std::span<const Operation> Worker::due(TimePoint now) {
  if (now >= table_.next_deadline()) [[unlikely]] {
    expire(now);
  }
  if (now >= review_at_) [[unlikely]] {
    give_up_stranded(now);
  }
  handed_over_ = now;  // unless something is admitted, which reads the clock once more
  if (cursor_) {
    admit_scheduled(now);
  } else {
    admit_chains(now);
  }
  return offer(now);
}

void Worker::admit_scheduled(TimePoint now) {
  for (std::size_t i = 0; i < kAdmitMax && !cursor_->done() && !stopped_; ++i) {
    if (start_ + cursor_->offset() > now) {
      return;
    }
    if (!facts_.unanswered_at_window_start && cursor_->phase() == Phase::kMeasurement) {
      note_window_start(now);
    }
    const TimePoint stamp = options_.send_stamp == SendStamp::kOperation ? clock_.now() : now;
    handed_over_ = stamp;
    admit(cursor_->k(), cursor_->offset(), cursor_->first_of_burst(), stamp);
    cursor_->advance();
  }
}

void Worker::admit_chains(TimePoint now) {
  if (now < start_ || schedule_over(now)) {
    return;
  }
  for (std::size_t i = 0; i < kBatchMax && !table_.full(); ++i) {
    const TimePoint stamp = options_.send_stamp == SendStamp::kOperation ? clock_.now() : now;
    const Duration offset = stamp - start_;
    if (offset >= window_.end || chain_operations_ >= chain_operations_max_) {
      return;
    }
    handed_over_ = stamp;
    if (!facts_.unanswered_at_window_start && window_.contains(offset)) {
      note_window_start(stamp);
    }
    const std::uint64_t k = chain_operations_++ * options_.stripe.workers + options_.stripe.worker;
    admit(k, offset, true, stamp);
  }
}

[[gnu::noinline]] void Worker::note_window_start(TimePoint now) noexcept {
  facts_.unanswered_at_window_start = table_.size();
  // What became due in this very turn is about to be sent: that is no backlog.
  std::uint32_t unsent = 0;
  for (std::uint32_t slot = table_.unsent().front();
       slot != kNoSlot && now - table_[slot].intended_start > kRigLate;
       slot = table_.unsent().next(slot)) {
    ++unsent;
  }
  facts_.unsent_at_window_start = unsent;
}

void Worker::admit(std::uint64_t k, Duration offset, bool first_of_burst, TimePoint now) {
  turn_busy_ = true;
  Interval& interval = recorder_.interval_at(offset);
  bool is_read = workload_.is_read(k);
  Tally& tally =
      interval.by_verb.empty() ? interval.tally_of(is_read) : tally_in_mix(interval, k, is_read);
  ++tally.books.scheduled;
  facts_.due_in_second_half += offset >= recorder_.middle() ? 1U : 0U;
  pauses_.became_due(offset);
  const TimePoint intended = start_ + offset;
  if (table_.full()) {
    ++tally.counts.at_cap;
    ++tally.books.dropped[static_cast<std::size_t>(drop_at_cap(intended, now))];
    return;
  }
  const bool no_leader = leaders_.leader() == kNoNode;
  // With the drop policy one operation still waits: it is the probe for a leader.
  if (no_leader && options_.no_leader == NoLeaderPolicy::kDrop && table_.size() > 0) {
    ++tally.books.dropped[static_cast<std::size_t>(Drop::kNoLeader)];
    return;
  }
  const std::uint32_t index = table_.take();
  Slot& slot = table_[index];
  slot.intended_start = intended;
  slot.first_attempt = now;
  slot.deadline = now + options_.timeout;
  slot.k = k;
  slot.is_read = is_read;
  slot.interval = &interval;
  slot.tally = &tally;
  ++interval.unsettled;
  if (cursor_) {
    tally.histograms.lag.record(now - intended);
    if (first_of_burst) {
      tally.histograms.burst_lag.record(now - intended);
    }
  }
}

[[gnu::noinline]] Tally& Worker::tally_in_mix(Interval& interval, std::uint64_t k,
                                              bool& is_read) const {
  const Verb verb = options_.workload.mix.share_of(k).verb;
  is_read = load::is_read(verb);
  return interval.by_verb.at(verb);
}

[[gnu::noinline]] Drop Worker::drop_at_cap(TimePoint intended, TimePoint now) const noexcept {
  if (leaders_.leader() == kNoNode) {
    return Drop::kNoLeader;
  }
  // If the last slot was taken before this operation was due, punctuality would not have helped.
  const std::uint32_t newest = (table_.unsent().empty() ? table_.sent() : table_.unsent()).back();
  const bool had_room = table_[newest].first_attempt > intended;
  // Nor would it if the cluster has held the slots for far longer than the client was late.
  const std::uint32_t oldest = (table_.sent().empty() ? table_.unsent() : table_.sent()).front();
  const Duration held = now - table_[oldest].first_attempt;
  return had_room && now - intended > std::max(kRigLate, held / 10) ? Drop::kRigLate
                                                                    : Drop::kInflightCap;
}

std::span<const Operation> Worker::offer(TimePoint now) {
  batch_size_ = 0;
  batch_sent_ = 0;
  back_pressure_ = false;
  if (!something_waits()) {
    return {};
  }
  std::size_t limit = kBatchMax;
  int node = leaders_.leader();
  if (node == kNoNode) {
    note_wait(Wait::kLeader, now);
    node = leaders_.take_probe(now);
    limit = 1;
  }
  if (balancer_ != nullptr) {
    offer_balanced(node, node == kNoNode ? 0 : limit, now);
    return {batch_.data(), batch_size_};
  }
  if (node == kNoNode) {
    return {};
  }
  ++batch_number_;
  const auto offer_from = [&](const SlotList& list) {
    for (std::uint32_t slot = list.front(); slot != kNoSlot && batch_size_ < limit;
         slot = list.next(slot)) {
      put_in_batch(slot, node);
    }
  };
  offer_from(retry_);
  offer_from(table_.unsent());
  turn_busy_ = true;
  return {batch_.data(), batch_size_};
}

[[gnu::noinline]] void Worker::offer_balanced(int leader, std::size_t leader_limit, TimePoint now) {
  ++batch_number_;
  for (const SlotList* list : {&std::as_const(retry_), &table_.unsent()}) {
    for (std::uint32_t index = list->front(); index != kNoSlot && batch_size_ < kBatchMax;
         index = list->next(index)) {
      Slot& slot = table_[index];
      const bool was_redirected = slot.sent_once && slot.resends == 0;
      const bool any_node = !was_redirected && (options_.send_to != SendTo::kLeader ||
                                                (slot.is_read && leaders_.leader() != kNoNode));
      const int node = any_node ? balancer_->take(leaders_, now) : kNoNode;
      slot.balanced = node != kNoNode;
      if (!slot.balanced && leader_limit == 0) {
        break;
      }
      if (!slot.is_read) {
        balancer_->write_offered();
      }
      leader_limit -= slot.balanced ? 0U : 1U;
      put_in_batch(index, slot.balanced ? node : leader);
      turn_busy_ = true;
    }
  }
}

void Worker::put_in_batch(std::uint32_t index, int node) {
  Slot& slot = table_[index];
  slot.state = Slot::State::kOffered;
  slot.node = static_cast<std::uint32_t>(node);
  ++slot.generation;
  const std::uint64_t global_slot =
      std::uint64_t{index} * options_.stripe.workers + options_.stripe.worker;
  Operation& operation = batch_[batch_size_++];
  workload_.fill(operation, slot.k, global_slot, slot.last_known);
  operation.id = OperationId(index, slot.generation);
  operation.node = slot.node;
  operation.lane = cursor_ ? batch_number_ : index;
  if (numberer_ && !slot.is_read) {
    numberer_->identify(operation, slot.k, handed_over_ - start_);
  }
  if (options_.hook != nullptr) {
    prepare_by_hook(operation, slot);
  }
}

[[gnu::noinline]] void Worker::prepare_by_hook(Operation& operation, const Slot& slot) {
  if (!options_.workload.mix.empty()) {
    workload_.mix_into(operation, slot.k);
  }
  options_.hook->scheduled(operation.id.slot(), slot.intended_start, slot.interval->index,
                           handed_over_);
  options_.hook->prepare(operation);
}

[[gnu::flatten]] void Worker::accepted_so_far(std::size_t count, TimePoint now) {
  CHECK(count <= batch_size_ - batch_sent_);
  for (; count > 0; --count) {
    mark_sent(batch_[batch_sent_++].id.slot());
  }
  handed_over_ = now;
}

[[gnu::flatten]] void Worker::accepted(std::size_t count) {
  accepted_so_far(count, handed_over_);
  back_pressure_ = batch_sent_ < batch_size_;
  if (back_pressure_) [[unlikely]] {
    take_back_rest();
  }
}

[[gnu::noinline]] void Worker::take_back_rest() noexcept {
  const Wait said = std::exchange(driver_wait_, Wait::kSendBuffer);
  note_wait(leaders_.leader() == kNoNode ? Wait::kLeader : said, handed_over_);
  for (std::size_t i = batch_sent_; i < batch_size_; ++i) {
    table_[batch_[i].id.slot()].state = Slot::State::kWaiting;
    end_balancing(table_[batch_[i].id.slot()]);
  }
  if (balancer_ != nullptr) {
    balancer_->blocked(batch_[batch_sent_].node);
  }
}

[[gnu::noinline]] void Worker::book_wait(const Slot& slot, TimePoint now) noexcept {
  slot.tally->counts.waited_ns[static_cast<std::size_t>(wait_)] +=
      static_cast<std::uint64_t>((now - slot.first_attempt).count());
}

void Worker::mark_sent(std::uint32_t index) noexcept {
  Slot& slot = table_[index];
  slot.state = Slot::State::kSent;
  ++slot.tally->counts.attempts;
  if (slot.sent_once) {
    retry_.remove(index);
    return;
  }
  // Not the moment after: a server on the same machine may take the core away from the client
  // and answer before the driver's send has returned.
  slot.handed_over = handed_over_;
  slot.resends = 0;
  slot.is_unproven = false;
  if (waited_at_ >= slot.first_attempt) [[unlikely]] {
    book_wait(slot, handed_over_);
  }
  ++slot.tally->books.sent;
  slot.tally->histograms.held.record(handed_over_ - slot.first_attempt);
  table_.mark_sent(index, handed_over_ + options_.timeout);
}

}  // namespace raftperf::load
