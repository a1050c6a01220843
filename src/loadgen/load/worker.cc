// SPDX-License-Identifier: Apache-2.0
//
// A worker's lifecycle and timing: start, turns, when to wake, drain and totals.
#include "load/worker.h"

#include <algorithm>

#include "base/check.h"
#include "load/balancer.h"

namespace raftperf::load {
namespace {

constexpr Duration kBackPressureRetry = std::chrono::microseconds{20};
// "Not leader" may lie for so long as well, and adds to an outage.
constexpr Duration kAnswersWaitMax = std::chrono::microseconds{250};
// The same where the wait cannot change a timestamp: the shortest interval between leader probes.
constexpr Duration kSeparateAnswersWaitMax = std::chrono::milliseconds{1};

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

}  // namespace

Duration WorkerOptions::range_max() const noexcept {
  return std::max<Duration>(2 * (window.end + drain + timeout), std::chrono::seconds{60});
}

Worker::Worker(const WorkerOptions& options, const ArrivalSchedule* schedule, TimeSource& clock)
    : options_(options),
      clock_(clock),
      workload_(options.workload),
      table_(options.slots, rotating_slots(options)),
      leaders_(options.nodes, options.leader, options.spare_nodes),
      recorder_(options.window, options.range_max(),
                options.workload.read_percent > 0 ? Reads::kApart : Reads::kNone,
                options.workload.mix.verbs()),
      window_(options.window),
      retry_links_(options.slots),
      retry_(retry_links_) {
  options_.drain = std::max(options_.drain, options_.timeout);
  batch_.resize(kBatchMax);
  resumptions_.reserve(kResumptionsMax);
  CHECK_EQ(options.mode == LoadMode::kOpen, schedule != nullptr);
  CHECK(options.workload.mix.empty() || options.hook != nullptr);
  if (schedule != nullptr) {
    cursor_.emplace(*schedule, options.stripe);
    if (schedule->options().recorded) {
      pauses_.expect_quiet_spells();
    }
  }
  if (options.numbering.stream != 0 && options.workload.kind == OperationKind::kCompareAndSet) {
    chains_.emplace(options.workload.key_first + options.stripe.worker, options.stripe.workers,
                    options.slots);
  } else if (options.numbering.stream != 0) {
    numberer_.emplace(options.numbering, options.stripe.worker, options.slots);
  }
  if (options.send_to != SendTo::kLeader || options.reads_on_every_node) {
    balancer_ = std::make_unique<Balancer>(options);
  }
  for (std::uint32_t node = 0; options.send_to == SendTo::kAll && node < options.nodes; ++node) {
    response_by_node_.emplace_back(recorder_.range_max());
  }
}

Worker::~Worker() = default;

void Worker::start(TimePoint start) noexcept {
  start_ = start;
  turn_start_ = start;
}

void Worker::note_pause(TimePoint now, Duration length) noexcept {
  const Duration from = std::max(turn_start_ - start_, window_.start);
  const Duration to = std::min(now - start_, window_.end);
  if (length >= kPause) {
    facts_.paused += std::clamp(to - from, Duration{0}, length);
  }
  if (const Duration began = std::max(now - length - start_, from); began < to) {
    own_pauses_.add({.start = began, .end = to});
  }
}

void Worker::drain(TimePoint now) {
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
  next = std::min(next, table_.next_deadline());
  const TimePoint end = start_ + window_.end;
  next = std::min(next, drain_end_);
  return turn_start_ < end ? std::min(next, end) : next;
}

WorkerTotals Worker::totals() const {
  WorkerTotals totals(recorder_.range_max());
  totals.facts = facts_;
  totals.window = window_;
  totals.slots = table_.capacity();
  totals.completed_in_window = recorder_.completed_in_window();
  totals.completed_in_second_half = recorder_.completed_in_second_half();
  totals.pauses = pauses_.inside(window_);
  totals.own_pauses = own_pauses_.all();
  for (const auto& count : recorder_.completions()) {
    totals.completions.push_back(count.load(std::memory_order_relaxed));
  }
  totals.completions_first = recorder_.completions_first();
  totals.turn_gap.add(recorder_.turn_gap());
  for (const Histogram& response : response_by_node_) {
    totals.response_by_node.push_back(response.to_bytes());
  }
  totals.resumptions = resumptions_;
  totals.writes = numberer_ ? numberer_->sent() : SentWrites();
  totals.chains = chains_ ? chains_->sent() : SentChains();
  return totals;
}

bool Worker::answers_may_wait() const noexcept {
  if (!dated_ || !cursor_ || cursor_->done() || stopped_ || leaders_.leader() == kNoNode ||
      something_waits()) {
    return false;
  }
  const Duration wait = start_ + cursor_->offset() - turn_start_;
  // A history ends operations when they are read, so waiting longer would weaken its check.
  // With a balancer, redirects are routine.
  if (options_.connection_per_slot && options_.hook == nullptr && balancer_ == nullptr &&
      !driver_needs_polls_) {
    return wait <= kSeparateAnswersWaitMax;
  }
  return cursor_->burst() == 1 && wait <= kAnswersWaitMax;
}

}  // namespace raftperf::load
