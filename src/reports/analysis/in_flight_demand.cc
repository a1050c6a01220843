// SPDX-License-Identifier: Apache-2.0
#include "analysis/in_flight_demand.h"

#include <algorithm>

namespace raftperf::analysis {
namespace {

// A median this close to the lowest one means that the server has no queue to speak of.
constexpr double kUnqueued = 1.5;

double in_seconds(const std::optional<std::int64_t>& ns) {
  return static_cast<double>(ns.value_or(0)) / 1e9;
}

}  // namespace

InFlightDemand::InFlightDemand(std::span<const SweepRow> rows, const Target& target)
    : target_(target) {
  for (const SweepRow& row : rows) {
    if (const double p50_s = in_seconds(row.p50_ns); p50_s > 0) {
      unqueued_s_ = unqueued_s_ > 0 ? std::min(unqueued_s_, p50_s) : p50_s;
    }
  }
}

double InFlightDemand::slots(double rate_per_s, double measure_s) const {
  const double latency_s =
      std::max({unqueued_s_, in_seconds(target_.p95_max_ns), in_seconds(target_.p99_max_ns),
                in_seconds(target_.p99_9_max_ns)});
  // Little's law with a factor of 2 to spare, and room for the longest stall that the percentile
  // forgives.
  const double forgiven = target_.p99_9_max_ns                        ? 0.001
                          : target_.p95_max_ns && !target_.p99_max_ns ? 0.05
                                                                      : 0.01;
  return rate_per_s * (2 * latency_s + forgiven * measure_s);
}

bool InFlightDemand::held_back(const Trial& trial) const {
  const SweepRow& row = *trial.row;
  if (trial.outcome != Trial::Outcome::kFailed || row.dropped_inflight_cap.value_or(0) == 0 ||
      !row.max_inflight || !row.p50_ns ||
      static_cast<double>(*row.max_inflight) >=
          slots(trial.rate_per_s, row.measure_s.value_or(0))) {
    return false;
  }
  return tail_of(row).beyond(target_).empty() ||
         (trial.saturated() && in_seconds(row.p50_ns) <= kUnqueued * unqueued_s_);
}

}  // namespace raftperf::analysis
