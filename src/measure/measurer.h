// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <memory>
#include <span>
#include <vector>

#include "measure/session.h"
#include "plan/place.h"

namespace raftperf::run {

struct SlicedPlan {
  std::size_t cluster = 0;
  Plan plan;
};

struct SlicedResult {
  /// Its counts and checks hold. Its latencies include the freezes, and mean nothing.
  SessionResult session;
  load::Duration ran{0};  ///< Of the window, the time for which its cluster was not frozen.
};

/// Turns a plan into a record. Experiments depend on this interface only, so that their tests can
/// simulate it. Nodes that it started stop with it at the latest. One thread.
class Measurer {
 public:
  Measurer() = default;
  virtual ~Measurer() = default;
  Measurer(const Measurer&) = delete;
  Measurer& operator=(const Measurer&) = delete;

  /// Brings the cluster up unless it runs, measures it, has the record here, and stops what was
  /// started, on whichever machines. Blocks; the signals shorten it, and what was measured until
  /// then is recorded.
  virtual SessionResult measure(const Plan& plan, const SessionCallbacks& callbacks) = 0;

  /// Stops the nodes that a plan with `reuses_nodes` left running, if there are any.
  virtual void release() = 0;

  /// Makes the other calls apply to this cluster, so that several can exist. At first it is 0.
  virtual void select(std::size_t cluster) = 0;

  /// Freezes those nodes, so that they take no CPU time. The next measurement thaws them, and waits
  /// for a stable leader. REQUIRES: they run on this machine, in its own network.
  [[nodiscard]] virtual Result<void> freeze() = 0;

  /// Measures all plans at once, while their clusters take turns in slices of some milliseconds.
  /// Returns a result for each. None is frozen afterwards, and one with an error is stopped.
  /// REQUIRES: closed loops with the same warm-up and window, on nodes as for `freeze`.
  virtual std::vector<SlicedResult> measure_in_slices(std::span<const SlicedPlan> plans) = 0;
};

/// The measurer of real clusters. Both arguments must outlive it.
std::unique_ptr<Measurer> make_measurer(const Place& place, Signals& signals);

}  // namespace raftperf::run
