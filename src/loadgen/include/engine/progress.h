// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>

#include "load/latency_recorder.h"

namespace raftperf::run {

/// One second of the run, once all that was due in it has ended.
struct SecondReport {
  const load::Interval& interval;        ///< By intended start.
  std::uint64_t ok_by_completion = 0;    ///< By completion time.
  std::optional<double> in_flight_mean;  ///< Sampled in that second.
  int leader = load::kNoNode;            ///< As last told within it.
  std::uint64_t term = 0;
};

/// The last second, for people.
struct Progress {
  load::Duration elapsed{0};  ///< Since the run began.
  load::Phase phase = load::Phase::kWarmup;
  double qps = 0;
  double offered_per_s = 0;          ///< In the same second as p50 and p99.
  std::optional<double> latency_us;  ///< Mean of what completed; none if nothing did.
  /// Of the response, in the last second all of whose operations have ended.
  std::optional<load::Duration> p50;
  std::optional<load::Duration> p99;
  load::Books books;  ///< Since the run began, as are the next.
  load::Counts counts;
  std::uint64_t in_flight = 0;
  int leader = load::kNoNode;
  std::uint64_t term = 0;
  load::Duration left{0};  ///< Until the window ends.

  /// Takes the next second all of whose operations have ended.
  void add(const load::Interval& interval, load::Window window);
  /// Dropped, rejected or of unknown outcome.
  [[nodiscard]] std::uint64_t failed() const noexcept { return books.scheduled - books.ok; }
};

}  // namespace raftperf::run
