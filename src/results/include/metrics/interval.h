// SPDX-License-Identifier: Apache-2.0
//
// The counters and histograms of one second of a run.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>

#include "metrics/counters.h"
#include "metrics/histogram.h"
#include "metrics/verb.h"
#include "metrics/window.h"

namespace raftperf::load {

/// The histograms of one stretch of the schedule. In a closed loop lag and burst_lag stay
/// empty: there the intended start is the first attempt.
struct Histograms {
  explicit Histograms(Duration range_max)
      : response(range_max),
        service(range_max),
        lag(range_max),
        burst_lag(range_max),
        held(range_max),
        read_delay(range_max) {}

  Histogram response;    ///< Arrival - intended start, of ok operations.
  Histogram service;     ///< Arrival - the moment before the driver was given it, of the same.
  Histogram lag;         ///< First attempt - intended start: the load generator's own lateness.
  Histogram burst_lag;   ///< The lag of each burst's first operation.
  Histogram held;        ///< From the first attempt until then: driver or leader not ready.
  Histogram read_delay;  ///< From the arrival until the worker had it, of dated ok answers.

  void add(const Histograms& other) noexcept;
  void reset() noexcept;
  [[nodiscard]] std::uint64_t overflow() const noexcept;
};

/// What became of operations, and how long they took.
struct Tally {
  explicit Tally(Duration range_max) : histograms(range_max) {}

  Books books;
  Counts counts;
  Histograms histograms;

  void add(const Tally& other) noexcept;
  void reset() noexcept;
};

/// The two parts of a load that reads as well.
struct ReadsAndWrites {
  explicit ReadsAndWrites(Duration range_max) : reads(range_max), writes(range_max) {}

  Tally reads;
  Tally writes;

  void add(const ReadsAndWrites& other) noexcept;
};

/// Whether a load has reads that are told from its writes.
enum class Reads : std::uint8_t { kNone, kApart };

/// One second of the schedule, booked by intended start: all its operations. Intervals are
/// numbered from the start of the window, so that none straddles the end of the warm-up.
struct Interval : Tally {
  explicit Interval(Duration range_max, Reads reads = Reads::kNone,
                    std::span<const Verb> verbs = {})
      : Tally(range_max) {
    for (const Verb verb : verbs) {
      by_verb.try_emplace(verb, range_max);
    }
    if (reads == Reads::kApart) {
      parts.emplace(range_max);
    }
  }

  std::int64_t index = 0;  ///< Negative in the warm-up.
  Phase phase = Phase::kWarmup;
  std::uint64_t unsettled = 0;  ///< Operations booked here whose end is still open.
  /// None without reads. Else a worker books here alone, and the merger adds the parts up.
  std::optional<ReadsAndWrites> parts;
  std::map<Verb, Tally> by_verb;  ///< The same for a mix, which has no `parts`.

  /// Where a worker books an operation.
  [[nodiscard]] Tally& tally_of(bool is_read) noexcept {
    return !parts ? *this : is_read ? parts->reads : parts->writes;
  }
  /// The same second, as another worker or client booked it.
  void join(const Interval& other) noexcept;
  void reset(std::int64_t new_index) noexcept;
};

/// The interval that an instant of the schedule falls into.
[[nodiscard]] constexpr std::int64_t interval_index(Duration offset, Window window) noexcept {
  const auto since = (offset - window.start).count();
  const auto length = kIntervalLength.count();
  return since >= 0 ? since / length : -((-since + length - 1) / length);
}

/// The stretch of the schedule that an interval covers.
[[nodiscard]] constexpr Window interval_bounds(std::int64_t index, Window window) noexcept {
  const Duration start = window.start + index * kIntervalLength;
  return {.start = start, .end = start + kIntervalLength};
}

}  // namespace raftperf::load
