// SPDX-License-Identifier: Apache-2.0
#include "load/pauses.h"

#include <functional>
#include <utility>

namespace raftperf::load {
namespace {

Pause overlap_of(const Pause& a, const Pause& b) {
  const Duration start = std::max(a.start, b.start);
  const Duration end = std::min(a.end, b.end);
  const auto earlier = [&](Duration Pause::*from) {
    return std::min(std::max(std::min(a.*from, b.*from), start), end);
  };
  return {.start = start,
          .end = end,
          .waiting_from = earlier(&Pause::waiting_from),
          .answered_before = a.answered_before + b.answered_before,
          .delayed = a.delayed + b.delayed,
          .unserved_from = earlier(&Pause::unserved_from)};
}

std::vector<Pause> common_to(const std::vector<Pause>& a, const std::vector<Pause>& b) {
  std::vector<Pause> both;
  for (std::size_t i = 0, j = 0; i < a.size() && j < b.size();) {
    if (const Pause each = overlap_of(a[i], b[j]); each.length() > Duration{0}) {
      both.push_back(each);
    }
    a[i].end < b[j].end ? ++i : ++j;
  }
  return both;
}

}  // namespace

void PauseList::add(const Pause& pause) noexcept {
  if (pauses_.size() == kCapacity) {
    const auto kept = pauses_.begin() + kCapacity / 4;
    const auto newest = pauses_.end() - kCapacity / 4;
    std::ranges::nth_element(pauses_.begin(), kept, newest, std::greater(), &Pause::length);
    std::ranges::sort(pauses_.begin(), kept, {}, &Pause::start);
    pauses_.erase(kept, newest);
  }
  pauses_.push_back(pause);
}

std::optional<Pause> AnswerPauses::failures_before(Duration next) const noexcept {
  if (failures_.end <= start() || next - failures_.end < quiet_min_) {
    return std::nullopt;
  }
  return until(failures_.end, failures_.end);
}

void AnswerPauses::close_failures_before(Duration next) noexcept {
  if (const auto closed = failures_before(next)) {
    pauses_.add(*closed);
    closed_until_ = closed->end;
  }
}

Pause AnswerPauses::until(Duration end, Duration from) const noexcept {
  return {.start = start(),
          .end = end,
          .waiting_from = from,
          .unserved_from = failures_.end > start() ? std::min(failures_.start, from) : from};
}

void AnswerPauses::failed(Duration due, Duration at) noexcept {
  // An older operation that still waits is unserved too, and `ended_otherwise` forgets it.
  const Duration from = std::min(due, waiting_from().value_or(due));
  close_failures_before(from);
  failures_ = {failures_.end > start() ? std::min(failures_.start, from) : from, at};
}

void AnswerPauses::answered_without_service(Duration due, Duration at) noexcept {
  delayed_without_service_ += at - std::max(due, last()) >= kStallMin ? 1U : 0U;
  failed(due, at);
  ended_otherwise();
}

void AnswerPauses::note(Duration at, const Answer& answer) noexcept {
  const Duration from = std::max(last(), std::min(answer.due, waiting_from().value_or(answer.due)));
  close_failures_before(from);
  const std::uint64_t ended = std::exchange(delayed_without_service_, 0);
  const bool waited = at - from >= kStallMin;
  if (!waited && at - last() < kOutageMin) {
    follow_backlog(at, answer);
    return;
  }
  Pause pause = until(at, from);
  pause.answered_before = answer.answered_before;
  pause.delayed = ended + answer.in_flight;
  pauses_.add(pause);
  gate_ = waited && answer.has_backlog ? Duration::min() : kStallMin;
  backlog_until_ = at;
  backlog_latency_ = at - from;
  backlog_answers_ = ended + 1;
}

// Operations that become due while a backlog drains queue behind it, each round for less time than
// the one before. The backlog is gone when that time stops falling.
void AnswerPauses::follow_backlog(Duration at, const Answer& answer) noexcept {
  if (gate_ != Duration::min()) {
    return;
  }
  if (answer.due < backlog_until_) {
    pauses_.back().delayed = std::max(pauses_.back().delayed, ++backlog_answers_);
  } else if (at - answer.due < backlog_latency_) {
    backlog_until_ = at;
    backlog_latency_ = at - answer.due;
  } else {
    gate_ = kStallMin;
  }
}

std::vector<Pause> AnswerPauses::inside(Window window) const {
  std::vector<Pause> all = pauses_.all();
  const Duration from = waiting_from().value_or(window.end);
  Pause rest = until(window.end, from);
  if (const auto closed = failures_before(from)) {
    all.push_back(*closed);
    rest = {.start = closed->end, .end = window.end, .waiting_from = from, .unserved_from = from};
  }
  all.push_back(rest);
  return common_to(all, {whole(window)});
}

std::vector<Pause> common_pauses(std::span<const std::vector<Pause>> workers, Duration least) {
  if (workers.empty()) {
    return {};
  }
  std::vector<Pause> pauses = workers.front();
  for (const std::vector<Pause>& worker : workers.subspan(1)) {
    pauses = common_to(pauses, worker);
  }
  std::erase_if(pauses, [least](const Pause& pause) { return pause.length() < least; });
  return pauses;
}

}  // namespace raftperf::load
