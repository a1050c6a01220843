// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>

#include "load/worker.h"
#include "workload/time.h"

namespace raftperf::load {

/// When an answer's last byte came in. Only the sink makes one.
class Arrival {
 public:
  /// Latency ends here.
  [[nodiscard]] TimePoint time() const noexcept { return time_; }
  /// When the worker had it.
  [[nodiscard]] TimePoint read() const noexcept { return read_; }
  /// The kernel says when it came. Else the date depends on when the worker looked.
  [[nodiscard]] bool dated() const noexcept { return dated_; }

 private:
  friend class CompletionSink;
  Arrival(TimePoint time, TimePoint read, bool dated) noexcept
      : time_(time), read_(read), dated_(dated) {}

  TimePoint time_;
  TimePoint read_;
  bool dated_;
};

/// Turns the kernel's receive stamps, which are of the wall clock, into monotonic time.
///
/// The kernel corrects the speed of both clocks alike, so their distance stays the same until
/// somebody sets the wall clock. Each conversion looks whether it still is. If it is not, what was
/// received before is wrong by an unknown step, and for a second no stamp is believed.
class KernelStamps {
 public:
  /// `clock` must outlive it.
  explicit KernelStamps(TimeSource& clock) noexcept;

  /// The instant of `stamp`; none if it is 0 or not to be believed. `now` was read just before.
  [[nodiscard]] std::optional<TimePoint> to_monotonic(Duration stamp, TimePoint now) noexcept {
    if (stamp <= Duration{0}) {
      return std::nullopt;
    }
    const Duration step = clock_.wall() - now.time_since_epoch() - distance_;
    if (step < -kPrecision || step > kPrecision) [[unlikely]] {
      calibrate(now);
    }
    const TimePoint at{stamp - distance_};
    if (now < believed_from_ || at > now + kPrecision) [[unlikely]] {
      return std::nullopt;
    }
    return std::min(at, now);
  }

 private:
  // Two reads one after the other take 50 ns; a smaller step does no harm.
  static constexpr Duration kPrecision = std::chrono::microseconds{1};

  struct Reading {
    Duration distance;  ///< Wall clock - monotonic clock.
    Duration error;     ///< It may be off by so much.
  };
  [[nodiscard]] Reading read_both() const noexcept;
  void calibrate(TimePoint now) noexcept;

  TimeSource& clock_;
  Duration distance_;
  TimePoint believed_from_ = TimePoint::min();
};

/// Sees every report as a driver makes it, before the worker books it: for the drivers'
/// conformance suite. Not for a run.
class SinkTap {
 public:
  enum class Link : std::uint8_t { kUp, kDown, kDegraded };

  virtual ~SinkTap() = default;
  virtual void completed(const Completion& completion, const Arrival& arrival) = 0;
  virtual void link(std::uint32_t node, Link link) = 0;
};

/// Where a driver reports answers, on the worker's thread, inside `poll()`. Final on
/// purpose: the arrival is stamped here, so that every driver is timed at the same
/// place. `leader_hint` is what a rejecting node named as leader; the load generator, not the
/// driver, decides whether to follow it.
class CompletionSink final {
 public:
  explicit CompletionSink(Worker& worker, SinkTap* tap = nullptr)
      : worker_(worker), stamps_(worker.clock()), tap_(tap) {
    refusal_.words.reserve(Refusal::kWordsMax);
  }

  /// What was received just now, and nobody dated. Reads the clock once. One arrival may serve all
  /// answers of one receive.
  [[nodiscard]] Arrival arrived() noexcept {
    const TimePoint now = worker_.clock().now();
    worker_.arrived(now);
    return {now, now, false};
  }

  /// What a receive has returned just now, of which the kernel says that its last byte came in at
  /// `stamp`, by the wall clock; 0: it does not say. Reads each clock once.
  [[nodiscard]] Arrival received(Duration stamp) noexcept {
    const TimePoint now = arrived().time();
    const auto time = stamps_.to_monotonic(stamp, now);
    return {time.value_or(now), now, time.has_value()};
  }

  /// For a driver whose client library stamps arrivals in its own runtime, with the
  /// same clock, when the worker lets it look. A stamp in the future is counted and makes the run
  /// INVALID.
  [[nodiscard]] Arrival arrived_at(TimePoint stamp) noexcept {
    const TimePoint now = arrived().time();
    if (stamp > now) {
      worker_.bad_stamp();
      return {now, now, false};
    }
    return {stamp, now, false};
  }

  /// Books how an attempt ended. An id whose operation is over already counts as a
  /// late reply and changes nothing else. `words` are the server's own on why it did not do what
  /// it was asked; not for a redirect. They are copied where a refusal begins, without allocating.
  void complete(const Completion& completion, Arrival arrival,
                std::string_view words = {}) noexcept {
    if (completion.outcome == Outcome::kOk) {
      refusal_.lasts = false;
    } else if (!refusal_.lasts && !words.empty()) {
      // The requests of a tap are not the worker's. Any other that it does not know is over.
      if (const int node = worker_.node_of(completion.id); node != kNoNode || tap_ != nullptr) {
        refusal_.words.assign(words.substr(0, Refusal::kWordsMax));
        refusal_.since = arrival.time();
        refusal_.lasts = true;
        refusal_.node = node;
        refusal_.due = node == kNoNode ? arrival.time() : worker_.due_time_of(completion.id);
      }
    }
    if (tap_ != nullptr) [[unlikely]] {
      tap_->completed(completion, arrival);
    }
    worker_.complete(completion, arrival);
  }

  /// Operations make progress only while the driver is polled: a message may not fit the socket
  /// buffers, or each needs a new connection. From now on responses get no extended wait.
  void needs_polls() noexcept { worker_.driver_needs_polls(); }

  /// Why `submit` is about to take no more. A driver that does not say waits for its send buffer.
  void waits_for(Wait wait) noexcept { worker_.driver_waits_for(wait); }

  /// The latest refusal.
  [[nodiscard]] const Refusal& refusal() const noexcept { return refusal_; }

  /// All connections to a node are there.
  void link_up(std::uint32_t node, Arrival at) noexcept {
    tell_tap(node, SinkTap::Link::kUp);
    worker_.link_up(node, at.time());
  }
  /// A node cannot be sent to: its last connection was lost or could not be made. The
  /// driver completes what was outstanding there as unknown, reason lost.
  void link_down(std::uint32_t node, Arrival at) noexcept {
    tell_tap(node, SinkTap::Link::kDown);
    worker_.link_down(node, at.time());
  }

  /// A node lost a connection and can still be sent to by another.
  void link_degraded(std::uint32_t node, Arrival at) noexcept {
    tell_tap(node, SinkTap::Link::kDegraded);
    worker_.link_degraded(node, at.time());
  }

 private:
  void tell_tap(std::uint32_t node, SinkTap::Link link) noexcept {
    if (tap_ != nullptr) [[unlikely]] {
      tap_->link(node, link);
    }
  }

  Worker& worker_;
  KernelStamps stamps_;
  SinkTap* tap_;
  Refusal refusal_;
};

}  // namespace raftperf::load
