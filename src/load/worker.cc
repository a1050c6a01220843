// SPDX-License-Identifier: Apache-2.0
#include "load/worker.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "load/balancer.h"
#include "load/completion_sink.h"
#include "load/operation_hook.h"

namespace raftperf::load {
namespace {

// How many operations one turn hands to the driver: enough for a send to carry many,
// few enough that answers are read again within microseconds.
constexpr std::size_t kBatchMax = 256;
// How many due operations one turn admits or drops, so that catching up after a pause
// does not keep the worker from reading answers.
constexpr std::size_t kAdmitMax = 1024;
constexpr Duration kRigLate = std::chrono::milliseconds{1};
constexpr Duration kBackPressureRetry = std::chrono::microseconds{20};
// "Not leader" may lie for so long as well, and adds to an outage.
constexpr Duration kAnswersWaitMax = std::chrono::microseconds{250};
// No turn is that long by itself: the worker was stopped, throttled, or had no core.
constexpr Duration kPause = std::chrono::milliseconds{10};
// A former leader that is still connected to the cluster responds sooner than this.
constexpr Duration kStrandedAfter = std::chrono::milliseconds{100};
constexpr Duration kReviewEvery = std::chrono::milliseconds{10};

/// Where the key is the slot, reusing the latest free slot would give a fast system fewer keys.
std::uint32_t rotating_slots(const WorkerOptions& options) noexcept {
  if (options.mode == LoadMode::kClosed || !options.workload.has_keys() ||
      options.workload.keys > 0) {
    return 0;
  }
  const Stripe stripe = options.stripe;
  return std::min(options.slots,
                  (kOpenLoopChains + stripe.workers - 1 - stripe.worker) / stripe.workers);
}

Unknown unknown_by(Reason reason) noexcept {
  switch (reason) {
    case Reason::kTimeout:
      return Unknown::kTimeout;
    case Reason::kLost:
      return Unknown::kConnectionLost;
    default:
      return Unknown::kAmbiguousReply;
  }
}

}  // namespace

Duration WorkerOptions::range_max() const noexcept {
  return std::max<Duration>(2 * (window.end + drain + timeout), std::chrono::seconds{60});
}

Worker::Worker(const WorkerOptions& options, const ArrivalSchedule* schedule, TimeSource& clock)
    : options_(options),
      clock_(clock),
      workload_(options.workload),
      table_(options.slots, rotating_slots(options)),
      leaders_(options.nodes, options.leader),
      recorder_(options.window, options.range_max(),
                options.workload.read_percent > 0 ? Reads::kApart : Reads::kNone),
      window_(options.window),
      retry_links_(options.slots),
      retry_(retry_links_) {
  options_.drain = std::max(options_.drain, options_.timeout);
  batch_.reserve(kBatchMax);
  CHECK_EQ(options.mode == LoadMode::kOpen, schedule != nullptr);
  if (schedule != nullptr) {
    cursor_.emplace(*schedule, options.stripe);
  }
  if (options.send_to != SendTo::kLeader || options.reads_on_every_node) {
    balancer_ = std::make_unique<Balancer>(options);
  }
}

Worker::~Worker() = default;

void Worker::start(TimePoint start) noexcept {
  start_ = start;
  turn_start_ = start;
}

void Worker::begin_turn(TimePoint now, Duration waited) {
  const Duration gap = now - turn_start_ - waited;
  if (gap >= kPause) [[unlikely]] {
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

std::span<const Operation> Worker::due(TimePoint now) {
  expire(now);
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

void Worker::note_window_start(TimePoint now) noexcept {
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

void Worker::note_pause(TimePoint now, Duration length) noexcept {
  const Duration from = std::max(turn_start_ - start_, window_.start);
  const Duration to = std::min(now - start_, window_.end);
  facts_.paused += std::clamp(to - from, Duration{0}, length);
}

void Worker::admit(std::uint64_t k, Duration offset, bool first_of_burst, TimePoint now) {
  turn_busy_ = true;
  Interval& interval = recorder_.interval_at(offset);
  const bool is_read = workload_.is_read(k);
  Tally& tally = interval.tally_of(is_read);
  ++tally.books.scheduled;
  facts_.due_in_second_half += offset >= options_.window.middle() ? 1U : 0U;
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

Drop Worker::drop_at_cap(TimePoint intended, TimePoint now) const noexcept {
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
  batch_.clear();
  batch_sent_ = 0;
  back_pressure_ = false;
  if (!something_waits()) {
    return {};
  }
  std::size_t limit = kBatchMax;
  int node = leaders_.leader();
  if (node == kNoNode) {
    node = leaders_.take_probe(now);
    limit = 1;
  }
  if (balancer_ != nullptr) {
    offer_balanced(node, node == kNoNode ? 0 : limit, now);
    return batch_;
  }
  if (node == kNoNode) {
    return {};
  }
  ++batch_number_;
  for (const SlotList* list : {&std::as_const(retry_), &table_.unsent()}) {
    for (std::uint32_t slot = list->front(); slot != kNoSlot && batch_.size() < limit;
         slot = list->next(slot)) {
      put_in_batch(slot, node);
    }
  }
  turn_busy_ = true;
  return batch_;
}

void Worker::offer_balanced(int leader, std::size_t leader_limit, TimePoint now) {
  ++batch_number_;
  for (const SlotList* list : {&std::as_const(retry_), &table_.unsent()}) {
    for (std::uint32_t index = list->front(); index != kNoSlot && batch_.size() < kBatchMax;
         index = list->next(index)) {
      Slot& slot = table_[index];
      const bool any_node = !slot.sent_once && (options_.send_to != SendTo::kLeader ||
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

inline void Worker::end_balancing(Slot& slot) noexcept {
  if (slot.balanced) {
    slot.balanced = false;
    balancer_->release(slot.node);
  }
}

void Worker::put_in_batch(std::uint32_t index, int node) {
  Slot& slot = table_[index];
  slot.state = Slot::State::kOffered;
  slot.node = static_cast<std::uint32_t>(node);
  ++slot.generation;
  const std::uint64_t global_slot =
      std::uint64_t{index} * options_.stripe.workers + options_.stripe.worker;
  Operation operation = workload_.operation(slot.k, global_slot, slot.last_known);
  operation.id = OperationId(index, slot.generation);
  operation.node = slot.node;
  operation.lane = cursor_ ? batch_number_ : index;
  batch_.push_back(operation);
  if (options_.hook != nullptr) {
    options_.hook->prepare(batch_.back());
  }
}

void Worker::accepted_so_far(std::size_t count, TimePoint now) {
  CHECK(count <= batch_.size() - batch_sent_);
  for (; count > 0; --count) {
    mark_sent(batch_[batch_sent_++].id.slot());
  }
  handed_over_ = now;
}

void Worker::accepted(std::size_t count) {
  accepted_so_far(count, handed_over_);
  back_pressure_ = batch_sent_ < batch_.size();
  for (std::size_t i = batch_sent_; i < batch_.size(); ++i) {
    table_[batch_[i].id.slot()].state = Slot::State::kWaiting;
    end_balancing(table_[batch_[i].id.slot()]);
  }
  if (back_pressure_ && balancer_ != nullptr) {
    balancer_->blocked(batch_[batch_sent_].node);
  }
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
  ++slot.tally->books.sent;
  slot.tally->histograms.held.record(handed_over_ - slot.first_attempt);
  table_.mark_sent(index, handed_over_ + options_.timeout);
}

void Worker::end_turn(TimePoint now) {
  recorder_.hand_over();
  finish_if_over(now);
  published_in_flight_.store(table_.size(), std::memory_order_relaxed);
  published_ok_.store(facts_.acknowledged, std::memory_order_relaxed);
  published_latency_ns_.store(latency_sum_ns_, std::memory_order_relaxed);
}

void Worker::expire(TimePoint now) {
  for (std::uint32_t slot = table_.sent().front(); slot != kNoSlot && table_[slot].deadline <= now;
       slot = table_.sent().front()) {
    if (table_[slot].state == Slot::State::kSent) {
      leaders_.timed_out(table_[slot].node, table_[slot].handed_over, now);
      end_unknown(slot, Unknown::kTimeout, now);
    } else {
      end_waiting(slot, now);
    }
  }
  for (std::uint32_t slot = table_.unsent().front();
       slot != kNoSlot && table_[slot].deadline <= now; slot = table_.unsent().front()) {
    end_waiting(slot, now);
  }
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

bool Worker::schedule_over(TimePoint now) const noexcept {
  return stopped_ || (cursor_ ? cursor_->done() : now - start_ >= window_.end);
}

void Worker::finish_if_over(TimePoint now) {
  if (finished_ || !schedule_over(now)) {
    return;
  }
  if (drain_end_ == kNever) {
    drain_end_ = std::max(now, start_ + window_.end) + options_.drain;
  }
  // An open loop's window lasts to its end even when the last answer came before.
  const bool window_over = now - start_ >= window_.end;
  if (table_.size() == 0 && window_over) {
    finished_ = true;
    recorder_.finish();
  } else if (now >= drain_end_) {
    abandon(now);
  }
}

void Worker::stop(TimePoint now) noexcept {
  stopped_ = true;
  window_.end = std::clamp(now - start_, Duration{0}, window_.end);
  recorder_.shorten_window(window_.end);
}

void Worker::abandon(TimePoint now) {
  stop(now);
  for (std::uint32_t slot = table_.sent().front(); slot != kNoSlot; slot = table_.sent().front()) {
    if (table_[slot].state == Slot::State::kSent) {
      end_unknown(slot, Unknown::kUnanswered, now);
    } else {
      end_waiting(slot, now);
    }
  }
  while (!table_.unsent().empty()) {
    end_waiting(table_.unsent().front(), now);
  }
  finished_ = true;
  recorder_.finish();
}

TimePoint Worker::next_wake() const noexcept {
  const bool waits = something_waits();
  TimePoint next = leaders_.next_event(waits);
  if (waits && leaders_.leader() != kNoNode) {
    // More than a batch is due, or the driver takes no more for now.
    next = std::min(next, back_pressure_ ? turn_start_ + kBackPressureRetry : turn_start_);
  }
  if (cursor_ && !cursor_->done() && !stopped_) {
    next = std::min(next, start_ + cursor_->offset());
  }
  if (!cursor_ && !table_.full() && !schedule_over(turn_start_) &&
      chain_operations_ < chain_operations_max_) {
    next = std::min(next, std::max(turn_start_, start_));
  }
  for (const std::uint32_t slot : {table_.sent().front(), table_.unsent().front()}) {
    if (slot != kNoSlot) {
      next = std::min(next, table_[slot].deadline);
    }
  }
  const TimePoint end = start_ + window_.end;
  return std::min({next, drain_end_, turn_start_ < end ? end : kNever});
}

WorkerTotals Worker::totals() const {
  WorkerTotals totals(recorder_.range_max());
  totals.facts = facts_;
  totals.window = window_;
  totals.slots = table_.capacity();
  totals.completed_in_window = recorder_.completed_in_window();
  totals.completed_in_second_half = recorder_.completed_in_second_half();
  totals.pauses = recorder_.pauses().inside(window_);
  for (const auto& count : recorder_.completions()) {
    totals.completions.push_back(count.load(std::memory_order_relaxed));
  }
  totals.completions_first = recorder_.completions_first();
  totals.turn_gap.add(recorder_.turn_gap());
  return totals;
}

bool Worker::answers_may_wait() const noexcept {
  return dated_ && cursor_ && !cursor_->done() && !stopped_ && cursor_->burst() == 1 &&
         leaders_.leader() != kNoNode && !something_waits() &&
         start_ + cursor_->offset() - turn_start_ <= kAnswersWaitMax;
}

void Worker::complete(const Completion& completion, const Arrival& arrival) noexcept {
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
    case Outcome::kOk:
      end_ok(index, completion, arrival);
      return;
    case Outcome::kUnknown:
      end_unknown(index, unknown_by(completion.reason), now);
      return;
    case Outcome::kRejected:
      if (completion.reason != Reason::kNotLeader) {
        if (completion.reason == Reason::kApplyFailed) {
          leaders_.answered(slot.node, now);  // it came out of the log
        }
        end_rejected(index, completion.reason, now);
        return;
      }
      redirect(index, completion.leader_hint, now);
      return;
  }
}

void Worker::redirect(std::uint32_t index, int hint, TimePoint now) noexcept {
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
  slot.state = Slot::State::kWaiting;
  retry_.push_back(index);
}

void Worker::end_ok(std::uint32_t index, const Completion& completion,
                    const Arrival& arrival) noexcept {
  Slot& slot = table_[index];
  Tally& tally = *slot.tally;
  ++tally.books.ok;
  if (slot.is_read) {
    tally.counts.misses += completion.missing ? 1U : 0U;
  } else {
    tally.counts.mismatches += completion.reason == Reason::kMismatch ? 1U : 0U;
    slot.last_known = completion.value;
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
  }
  if (balancer_ != nullptr && !balancer_->shows_service(slot)) {
    recorder_.count_completion(came - start_);
  } else {
    leaders_.answered(slot.node, arrival.read());
    recorder_.completed_at(came - start_);
  }
  latency_sum_ns_ += static_cast<std::uint64_t>(response.count());
  ++facts_.acknowledged;
  if (options_.hook != nullptr) {
    options_.hook->ended(completion, slot.handed_over, arrival.read());
  }
  release(index, arrival.read());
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
    end_rejected(index, Reason::kNotLeader, now);
  } else {
    end_dropped(index, leaders_.leader() == kNoNode ? Drop::kNoLeader : Drop::kNotAccepted, now);
  }
}

void Worker::release_failed(std::uint32_t index, Outcome outcome, Reason reason,
                            TimePoint now) noexcept {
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
  const Duration from = std::max(slot.intended_start - start_, window_.start);
  // The client's own lateness counts in full, also where it lasts beyond the window.
  const Duration end = std::max(window_.end, slot.first_attempt - start_);
  if (slot.intended_start - start_ < window_.end) {
    facts_.under_way += std::max(std::min(now - start_, end) - from, Duration{0});
  }
  recorder_.settle(*table_[index].interval);
  table_.release(index);
}

}  // namespace raftperf::load
