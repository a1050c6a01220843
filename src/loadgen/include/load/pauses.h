// SPDX-License-Identifier: Apache-2.0
//
// Pauses between ok answers, from which outages and stalls are found. Instants are relative to the
// run's first.
#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "metrics/pause.h"

namespace raftperf::load {

/// Pauses in order. It allocates once: when it is full, it keeps the newest quarter and as many of
/// the longest others.
class PauseList {
 public:
  static constexpr std::size_t kCapacity = 16'384;

  PauseList() { pauses_.reserve(kCapacity); }

  void add(const Pause& pause) noexcept;
  /// REQUIRES: not empty.
  [[nodiscard]] Pause& back() noexcept { return pauses_.back(); }
  [[nodiscard]] const std::vector<Pause>& all() const noexcept { return pauses_; }

 private:
  std::vector<Pause> pauses_;
};

/// The pauses between one worker's ok answers. For the worker's thread, but for the last section.
class AnswerPauses {
 public:
  /// What is known of an answer beside its time.
  struct Answer {
    Duration due{0};
    std::uint64_t in_flight = 0;  ///< The count includes this operation.
    std::uint64_t answered_before = 0;
    bool has_backlog = false;  ///< Operations become due during a pause: an open loop.
  };

  void became_due(Duration at) noexcept {
    if (first_due() <= last()) {
      first_due_.store(at, std::memory_order_relaxed);
    }
  }
  /// An operation ended soon, but not with an answer that counts here: it is no longer waiting.
  void ended_otherwise() noexcept { first_due_.store(Duration{0}, std::memory_order_relaxed); }

  /// An operation ended without an answer that shows service.
  void failed(Duration due, Duration at) noexcept;
  /// An ok answer that shows no service, such as a read from one replica. It ends no pause, but may
  /// have waited in one.
  void answered_without_service(Duration due, Duration at) noexcept;
  /// The arrivals have no rate: a time without any separates the failures before it from what
  /// follows.
  void expect_quiet_spells() noexcept { quiet_min_ = kOutageMin; }

  /// `describe` returns the Answer, and is called only around a pause.
  template <typename Describe>
  void answered(Duration at, const Describe& describe) noexcept {
    if (at - last() >= gate_) [[unlikely]] {
      note(at, describe());
    }
    last_.store(std::max(last(), at), std::memory_order_relaxed);
  }

  /// The pauses inside `window`, in order and cut to it, including the part of the window after the
  /// last answer.
  [[nodiscard]] std::vector<Pause> inside(Window window) const;

  // Readable from any thread.
  [[nodiscard]] Duration last() const noexcept { return last_.load(std::memory_order_relaxed); }
  /// When the first operation after the last answer became due; none if none has.
  [[nodiscard]] std::optional<Duration> waiting_from() const noexcept {
    const Duration due = first_due();
    return due > last() ? std::optional(due) : std::nullopt;
  }

 private:
  [[nodiscard]] Duration first_due() const noexcept {
    return first_due_.load(std::memory_order_relaxed);
  }
  [[nodiscard]] Duration start() const noexcept { return std::max(last(), closed_until_); }
  /// The failures since the last answer as a pause of their own, if nothing was due for a while
  /// between them and `next`.
  [[nodiscard]] std::optional<Pause> failures_before(Duration next) const noexcept;
  void close_failures_before(Duration next) noexcept;
  /// The pause since the last answer, in which an operation has waited since `from`.
  [[nodiscard]] Pause until(Duration end, Duration from) const noexcept;
  void note(Duration at, const Answer& answer) noexcept;
  void follow_backlog(Duration at, const Answer& answer) noexcept;

  std::atomic<Duration> last_{Duration{0}};
  std::atomic<Duration> first_due_{Duration{0}};
  Duration gate_ = kStallMin;  ///< The minimum of its type while a backlog drains.
  PauseList pauses_;
  Duration backlog_until_{0};    ///< What was due before this stands in the backlog.
  Duration backlog_latency_{0};  ///< The latency of the answer that moved `backlog_until_`.
  std::uint64_t backlog_answers_ = 0;
  std::uint64_t delayed_without_service_ = 0;  ///< The count for the current pause.
  Window
      failures_;  ///< The latest series, from the first one's due time. Over if it ends by `start`.
  Duration closed_until_{0};  ///< The end of the last series that became a pause of its own.
  Duration quiet_min_ = Duration::max();
};

/// The times of at least `least` that are in a pause of every worker, in order.
[[nodiscard]] std::vector<Pause> common_pauses(std::span<const std::vector<Pause>> workers,
                                               Duration least);

/// A pause that cuts others to the window and adds nothing to them.
[[nodiscard]] constexpr Pause whole(Window window) noexcept {
  return {.start = window.start,
          .end = window.end,
          .waiting_from = window.end,
          .unserved_from = window.end};
}

}  // namespace raftperf::load
