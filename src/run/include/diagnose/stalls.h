// SPDX-License-Identifier: Apache-2.0
//
// Finds a run's stalls in the client's own data. Times are seconds since the start of the window.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "diagnose/spans.h"
#include "metrics/judgement.h"
#include "metrics/summary.h"

namespace raftperf::diagnose {

struct Stall {
  double from_s = 0;
  double to_s = 0;
  std::uint64_t operations = 0;
  /// Ok responses since the start of the window; none for a pause of the client alone.
  std::optional<double> answered_before{};
  /// Not the system's: the load generator or a whole machine did not run for most of it.
  bool is_foreign = false;
  const load::WatchedMachine* machine = nullptr;  ///< The machine that did not run, if any.

  [[nodiscard]] double length_s() const noexcept { return to_s - from_s; }
};

/// The shortest wait that is a stall, where operations usually take this long.
load::Duration stall_threshold(load::Duration usual);

/// Returns the stalls in order; they do not overlap, and they refer to `machines`. If the run has a
/// `change` of level that is no backlog, a wait is compared with the latency on its own side of the
/// change.
std::vector<Stall> find_stalls(const load::Summary& summary,
                               std::span<const load::WatchedMachine> machines,
                               const std::optional<load::Change>& change = std::nullopt);

/// The spans of `pauses`, in seconds since the start of the window.
Spans spans_of(std::span<const load::Pause> pauses, load::Window window);

struct TailEffect {
  double share = 0;  ///< The delayed share of the operations at or above p99.
  std::optional<load::Duration> p99_without;
};

/// An estimate that takes the delayed operations for the slowest. Nothing without a p99.
std::optional<TailEffect> tail_effect(const load::Summary& summary,
                                      const std::vector<Stall>& stalls);

/// An estimate of a percentile of `response` without the operations that `stalls` delayed. These
/// arrived evenly in an open loop, and all waited to the end in a closed one.
/// REQUIRES: `response` is not empty.
load::Duration latency_without(const std::vector<Stall>& stalls, const load::Histogram& response,
                               const load::Quantile& quantile, load::LoadMode mode);

inline double seconds_of(load::Duration time) {
  return std::chrono::duration<double>(time).count();
}

}  // namespace raftperf::diagnose
