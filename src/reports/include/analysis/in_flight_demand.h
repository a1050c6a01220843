// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <span>

#include "analysis/trial.h"

namespace raftperf::analysis {

/// How many requests a search must allow in flight, so that its own limit never decides a trial.
class InFlightDemand {
 public:
  /// `rows` are the system's trials so far; they show its latency without a queue.
  InFlightDemand(std::span<const SweepRow> rows, const Target& target);

  /// A system that fills this many slots misses the target, and has reached its throughput.
  [[nodiscard]] double slots(double rate_per_s, double measure_s) const;

  /// By Little's law, a closed loop with fewer clients cannot reach this throughput.
  [[nodiscard]] double least_clients(double throughput_per_s) const {
    return throughput_per_s * unqueued_s_;
  }

  /// Whether the trial dropped operations at a lower limit, and might have passed or achieved more
  /// without it.
  [[nodiscard]] bool held_back(const Trial& trial) const;

 private:
  Target target_;
  double unqueued_s_ = 0;
};

}  // namespace raftperf::analysis
